import type { Violation } from '../../checks/verdict.ts'
import type { Session } from '../../explore/session/session.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import {
  type Ask,
  type Change,
  type Choice,
  type Lesson,
  type LessonStep,
  propertyLabel,
  type Tell,
} from '../../explore/session/lesson.ts'
import { lessons } from '../../runner/project/lessons.ts'

/** Tracks a learner's progress through a lesson. It takes keys and returns text, independently of the terminal. */
export class Teaching {
  private readonly lesson: Lesson
  private readonly session: Session
  private place = -1
  /** The lesson's branch. The learner may be viewing another. */
  private branch = 0
  /** Feedback on the last answer. The question stays open until the answer is correct. */
  private reply = ''
  private isAnswered = false
  /** The index of the last answer. */
  private given = 0
  /** Whether the learner has dismissed the last page. */
  private isLeft = false
  /** A selected change whose run has not been simulated yet. */
  private chosen: Choice | undefined
  /** Shown above the page until the next key. */
  private notice: readonly string[] = []
  /** The names of the lesson's own branches, by index. */
  readonly branchNames = new Map([[0, 'original run']])
  /** The event that playback advances to while `isPlaying` is true. */
  target = 0
  isPlaying = false

  constructor(lesson: Lesson, session: Session) {
    this.lesson = lesson
    this.session = session
    this.next()
  }

  get isOver(): boolean {
    return this.place >= this.lesson.steps.length
  }

  /** The last page stays until a key is pressed. */
  get hasStory(): boolean {
    return !this.isLeft
  }

  get story(): readonly string[] {
    return [...this.notice, ...this.page]
  }

  private get page(): readonly string[] {
    const { step } = this
    if (step === undefined) {
      const { summary, reference } = this.lesson
      const reading = reference === undefined ? [] : [`Read: ${reference}.`]
      return [
        summary,
        ...reading,
        'Lesson complete. Press ? to see how to experiment with this run.',
        ...nameNextLesson(this.lesson),
      ]
    }
    if ('tell' in step) return [this.reply === '' ? step.tell : this.reply]
    const choices = optionsOf(step).map(({ text }, index) => `${index + 1}  ${text}`)
    return [
      'ask' in step ? step.ask : step.change,
      ...(this.isAnswered ? [choices[this.given]!] : choices),
      ...(this.reply === '' ? [] : [this.reply]),
    ]
  }

  /** The event at which playback must stop to avoid revealing the next answer. Undefined if there is no limit. */
  get playsTo(): number | undefined {
    return this.isOver || this.session.current !== this.branch ? undefined : this.target
  }

  /** The status text shown until the next page is reached. */
  get progress(): string {
    if (this.chosen === undefined) return '... press any key to skip ahead'
    return `Restarting the run with this change: ${this.chosen.text} ...`
  }

  /** The lesson's key hints. Undefined once the learner has left the lesson. */
  get keys(): string | undefined {
    if (this.isLeft) return undefined
    if (this.isOnOtherBranch) return 'Enter back to the lesson'
    if (this.solution !== undefined) return 'Enter show a solution'
    return this.isOpen ? `1-${optionsOf(this.step as Ask | Change).length} answer` : 'Enter continue'
  }

  /** The key that advances the lesson, for auto-play. */
  get rightKey(): string {
    const { step } = this
    if (step === undefined || !this.isOpen) return 'enter'
    const isRight =
      'ask' in step
        ? step.answers.map((answer) => answer.isRight === true)
        : (step as Change).choices.map(({ helps }) => helps)
    return String(isRight.indexOf(true) + 1)
  }

  private get isOnOtherBranch(): boolean {
    return !this.isOver && this.session.current !== this.branch
  }

  private get openTask(): Tell['task'] {
    const { step } = this
    return step !== undefined && 'tell' in step && !this.isAnswered ? step.task : undefined
  }

  /** The keys that solve the current task, if Enter would reveal them now. */
  get solution(): readonly string[] | undefined {
    return this.isOnOtherBranch ? undefined : this.openTask?.solution
  }

  /** Returns to where the task began, and presses the keys of its solution. */
  revealSolution(press: (key: string) => void): void {
    const solution = this.solution!
    this.session.goTo(this.target)
    for (const key of solution) press(key)
    if (!this.isAnswered)
      throw new Error(`a task's solution in "${this.lesson.title}" violates no property: ${solution.join(' ')}`)
    this.notice = [`One solution: press ${solution.join(', then ')}.`]
  }

  /** Called when the learner has created a branch. Returns advice, or undefined if the branch solves the task. */
  reviewBranch(): string | undefined {
    const { openTask, session } = this
    if (openTask === undefined) return 'Press n or space to see what follows, or Enter to go back to the lesson.'
    const [violation] = session.playback.result.violations
    if (violation === undefined) return 'This branch still passes. Add another fault, or press Enter to start over.'
    this.isAnswered = true
    this.branch = session.current
    this.reply = `Now the run fails: ${this.describe(violation)}. ${openTask.why}`
    this.playTo(violation.atEvent ?? session.playback.length)
    return undefined
  }

  private describe(violation: Violation): string {
    const label = propertyLabel(this.lesson.propertyLabels, violation.property)
    return label === undefined ? describeViolation(violation) : `it violates "${label}"`
  }

  /** Returns true if the lesson handled the key. */
  press(key: string): boolean {
    const { step } = this
    this.notice = []
    if (key === 'enter' && this.isOnOtherBranch) {
      this.session.show(this.branch)
      this.session.goTo(this.target)
      this.notice = ["Back in the lesson's run, without your changes. Tab returns to your branch."]
      return true
    }
    if (step === undefined) {
      // Swallow one extra Enter, so that paging past the end does not change the run.
      const isLastPage = !this.isLeft
      this.isLeft = true
      return isLastPage && key === 'enter'
    }
    if (!this.isOpen) {
      if (key !== 'enter') return false
      this.next()
      return true
    }
    const chosen = optionsOf(step as Ask | Change)[Number(key) - 1]
    if (chosen === undefined) return key === 'enter'
    this.given = Number(key) - 1
    if ('variant' in chosen) {
      this.chosen = chosen
      this.isPlaying = true
    } else this.answer(chosen.isRight === true, chosen.why)
    return true
  }

  /** Simulates the selected change, which may take seconds. Returns false if there is none. */
  runChosen(): boolean {
    const { chosen } = this
    if (chosen === undefined) return false
    this.chosen = undefined
    this.tryOut(chosen)
    return true
  }

  private get step(): LessonStep | undefined {
    return this.lesson.steps[this.place]
  }

  /** Whether a question is waiting for its answer. */
  get isOpen(): boolean {
    return this.step !== undefined && !('tell' in this.step) && !this.isAnswered
  }

  private answer(isRight: boolean, why: string): void {
    this.isAnswered = isRight
    this.reply = `${isRight ? 'Right.' : 'No, try again.'} ${why}`
  }

  /** The simulation result, not the lesson text, decides whether a change helps. */
  private tryOut({ variant, until, why }: Choice): void {
    this.begin(variant, `with change ${this.given + 1}`)
    const { result, length } = this.session.playback
    const [breach] = result.violations
    this.isAnswered = breach === undefined
    const shown = this.isAnswered && until !== undefined ? this.eventAfter(0, until, why) : breach?.atEvent
    this.playTo(shown ?? length)
    this.reply = `${breach === undefined ? 'The run passes' : `The run still fails: ${this.describe(breach)}`}. ${why}`
  }

  private begin(variant: string, name = variant): void {
    const { plan } = this.lesson
    this.session.begin({ ...plan, settings: { ...plan.settings, bug: variant } })
    this.branch = this.session.current
    this.branchNames.set(this.branch, name)
    this.target = 0
  }

  private next(): void {
    this.place++
    this.reply = ''
    this.isAnswered = false
    const { step } = this
    if (step === undefined || !('tell' in step)) return
    if (step.variant !== undefined) this.begin(step.variant, step.task === undefined ? undefined : 'task')
    if (step.until === undefined) return
    const { until, tell } = step
    this.playTo(until === 'the end' ? this.session.playback.length : this.eventAfter(this.target, until, tell))
  }

  private eventAfter(number: number, until: (event: TraceEvent) => boolean, told: string): number {
    const looking = this.session.playback.find(number, 1, until)
    let found = looking.next()
    while (found.done !== true) found = looking.next()
    if (found.value === undefined)
      throw new Error(`the run of "${this.lesson.title}" has no event that matches this step: ${told}`)
    return found.value
  }

  private playTo(event: number): void {
    this.target = event
    this.isPlaying = true
  }
}

/** For history violations, a shape such as "stale read" helps a learner more than the summary does. */
function describeViolation({ operations, shape, summary }: Violation): string {
  return operations.length > 0 ? (shape ?? summary) : summary
}

function optionsOf(step: Ask | Change): Ask['answers'] | Change['choices'] {
  return 'ask' in step ? step.answers : step.choices
}

function nameNextLesson(lesson: Lesson): readonly string[] {
  const [number] = [...lessons].find(([, { title }]) => title === lesson.title) ?? []
  if (number === undefined) return []
  const next = lessons.get(number + 1)
  return [
    next === undefined
      ? 'Next: build a system yourself, with npx petrel lab'
      : `Next: ${next.title}, with npx petrel learn ${number + 1}`,
  ]
}
