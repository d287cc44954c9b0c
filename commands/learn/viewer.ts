import type { Playback } from '../../explore/playback/playback.ts'
import type { RunPlan } from '../../explore/result.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { type Branch, type Decision, Session } from '../../explore/session/session.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { readableEvent, redactorOf } from '../../reports/activity/readable.ts'
import { breachWords } from '../../reports/screen/breach-words.ts'
import { namedLine } from '../../reports/screen/named-events.ts'
import { propertiesAt } from '../../reports/screen/properties.ts'
import { comingAt, drawScreen, eventLine, type Size } from '../../reports/screen/screen.ts'
import { inputWords } from '../../reports/text/data.ts'
import { interventionWords } from '../../reports/text/fork-words.ts'
import type { Style } from '../../reports/text/style.ts'
import { type Telling, tellingOfHistory } from '../../reports/trace/row-words.ts'
import { decisionsFor, eventShowing, NOT_APPLICABLE } from './decisions.ts'
import { FORMATS, type Keeper } from './keeper.ts'
import { helpFor, keysFor } from './keys.ts'
import { operationQuestion } from './operation-question.ts'
import { Prompt, type Question } from './prompt.ts'
import { Teaching } from './teaching.ts'

/** The maximum number of animation steps to the lesson's next event. */
const PLAY_STEPS = 40
/** Time budgets per tick for background work and for prefetching. Input is blocked meanwhile. */
const WORK_MS = 40
const PREPARE_MS = 15
/** Re-running more events than this takes a noticeable time. */
const LONG_RUN = 20_000

/** A slow task that runs in steps after its status message has been drawn. */
interface Work {
  readonly words: string
  /** Runs one step and returns true when finished. */
  readonly turn: () => boolean
  /** Whether the task must finish even if a key is pressed. */
  readonly isForKeeps?: boolean
}

/** The interactive viewer. It takes keys and returns lines, independently of the terminal. */
export class Viewer {
  readonly session: Session
  readonly teaching: Teaching | undefined
  private readonly title: string
  private readonly keeper: Keeper
  private readonly lesson: Lesson | undefined
  private foldHeartbeats: boolean
  node = 0
  coming = 0
  private isPlaying = false
  private showsHelp = false
  /** The search text. The n and p keys stop at events that contain it. */
  private filter = ''
  private isTyping = false
  private messageLines: readonly string[] = []
  private prompt: Prompt | undefined
  private work: Work | undefined
  /** Cached, because building one scans all operations and every step needs it. */
  private readonly tellings = new WeakMap<Playback, Telling>()

  constructor(title: string, keeper: Keeper, plan: RunPlan, lesson?: Lesson) {
    this.title = title
    this.keeper = keeper
    this.lesson = lesson
    this.foldHeartbeats = lesson !== undefined && lesson.foldHeartbeats !== false
    this.session = new Session(keeper.scenario, plan)
    this.teaching = lesson === undefined ? undefined : new Teaching(lesson, this.session)
  }

  /** Returns false if the key quits the viewer. */
  press(key: string): boolean {
    const isText = this.isTyping || this.prompt?.isTyping === true
    const ends = key === 'ctrl-c' || (key === 'q' && !isText)
    if (this.work !== undefined) {
      while (this.work?.isForKeeps === true) this.runStep(this.work)
      if (key === 'escape') this.work = undefined
      return !ends
    }
    if (ends) return false
    if (this.prompt !== undefined) this.answer(this.prompt, key)
    else if (this.isTyping) this.type(key)
    else {
      this.messageLines = []
      if (this.showsHelp) this.showsHelp = false
      else if (this.isOnTheWay) while (this.isOnTheWay) this.tick()
      else if (key === 'enter' && this.teaching?.solution !== undefined) this.solve(this.teaching)
      else if (this.teaching?.press(key) !== true) this.act(key)
    }
    return true
  }

  /** Advances playback and background work. Returns true if the screen needs redrawing. */
  tick(): boolean {
    const { session, teaching, work } = this
    if (work !== undefined) return within(WORK_MS, () => this.runStep(work))
    within(PREPARE_MS, () => session.playback.prepare(session.event))
    if (teaching !== undefined && this.isOnTheWay) {
      if (teaching.runChosen()) return true
      const { target } = teaching
      session.goTo(Math.min(target, session.event + Math.ceil(target / PLAY_STEPS)))
      if (session.event >= target) teaching.isPlaying = false
      return true
    }
    if (!this.isPlaying) return false
    const end = teaching?.playsTo ?? session.playback.length
    this.step(1)
    if (session.event > end) session.goTo(end)
    if (session.event >= end) this.isPlaying = false
    return true
  }

  /** Whether a lesson is playing toward its next page. */
  get isOnTheWay(): boolean {
    return this.teaching?.isPlaying === true
  }

  draw(size: Size, style: Style): readonly string[] {
    const { session, keeper, prompt, lesson, teaching } = this
    const { playback, event, frame } = session
    const view = {
      title: this.title,
      playback,
      trace: playback.programTrace(),
      telling: this.telling,
      event,
      node: frame.nodes[this.node]?.id,
      next: this.coming,
      properties: propertiesAt(keeper.scenario, playback, event),
      branches: session.branches.map((branch, index) =>
        branchWords({ ...branch, from: this.redact(branch.from) }, teaching?.branchNames.get(index)),
      ),
      branch: session.current,
      fields: lesson?.fields,
      nodeWords: lesson?.nodeWords ?? (lesson?.fields === undefined ? keeper.scenario.nodeWords : undefined),
      areWordsBeside: lesson?.areWordsBeside ?? lesson?.nodeWords === undefined,
      eventWords: lesson?.eventWords,
      propertyLabels: lesson?.propertyLabels,
      foldHeartbeats: this.foldHeartbeats,
      story: this.showsHelp ? helpFor(this.teaching) : (prompt?.story ?? this.story),
      isStoryWhole: this.showsHelp || prompt !== undefined || teaching?.hasStory === true,
      keys: this.keys,
    }
    return drawScreen(view, size, style)
  }

  private get telling(): Telling {
    const { playback } = this.session
    const known = this.tellings.get(playback) ?? tellingOfHistory(this.redact(playback.result.history))
    this.tellings.set(playback, known)
    return known
  }

  /** The hints for the currently available keys. */
  private get keys(): string {
    if (this.work !== undefined) return this.work.isForKeeps === true ? 'q quits after this' : 'Esc cancel   q quit'
    if (this.prompt !== undefined) return this.prompt.keys
    if (this.isTyping) return `/${this.filter}   Enter find, Esc cancel`
    if (this.showsHelp) return 'any key closes help   q quit'
    if (this.isOnTheWay) return 'any key skips   q quit'
    const { session, teaching } = this
    return keysFor(teaching, session.event < (teaching?.playsTo ?? session.playback.length))
  }

  private get story(): readonly string[] {
    if (this.work !== undefined) return [this.work.words]
    if (this.isOnTheWay) return [this.teaching!.progress]
    if (this.messageLines.length > 0) return this.messageLines
    if (this.teaching?.hasStory === true) return this.teaching.story
    const { playback, event, frame } = this.session
    const happened = playback.event(event)
    const wrong = frame.broken.find(({ atEvent = playback.length }) => atEvent === event)
    if (wrong !== undefined) return breachWords(this.redact(wrong), this.redact(playback.result.history))
    if (happened !== undefined) return [this.lineOf(happened)]
    const [breach] = playback.result.violations
    return [
      'Before the first event. n steps forward, space plays, ? shows all keys.',
      ...(breach === undefined ? [] : [`This run violates ${breach.property}. Press b to jump there.`]),
    ]
  }

  private lineOf(event: TraceEvent): string {
    return `#${event.number}  ${event.node ?? ''} ${this.describe(event)}`
  }

  private describe(event: TraceEvent): string {
    const { playback } = this.session
    const name = namedLine({ playback, eventWords: this.lesson?.eventWords }, event)
    const line = eventLine(readableEvent(playback.programTrace(), event), this.telling)
    return name === undefined ? line : `${line} (${name})`
  }

  private redact<Data>(data: Data): Data {
    return redactorOf(this.session.playback.programTrace())(data)
  }

  private act(key: string): void {
    const { session, teaching } = this
    switch (key) {
      case ' ':
        if (session.event >= (teaching?.playsTo ?? Infinity)) this.press('enter')
        else this.isPlaying = !this.isPlaying
        return
      case 'n':
      case 'right':
        return this.step(1)
      case 'p':
      case 'left':
        return this.step(-1)
      case 'g':
        return this.goTo(0)
      case 'G':
        return this.goTo(session.playback.length)
      case 'b':
        return this.goToBreach()
      case 'tab':
        return this.show(session.current + 1)
      case 'down':
      case 'j':
        this.coming = Math.min(this.coming + 1, Math.max(0, comingAt(session.frame).length - 1))
        return
      case 'up':
      case 'k':
        this.coming = Math.max(0, this.coming - 1)
        return
      case '/':
        this.isPlaying = false
        this.isTyping = true
        this.filter = ''
        return
      case 'w':
        this.messageLines = this.why()
        return
      case 'f':
        this.foldHeartbeats = !this.foldHeartbeats
        return
      case '?':
        this.showsHelp = true
        return
      case 'S':
        return this.keep('Saving this branch as a test ...', () => this.keeper.save(session.playback.plan))
      case 'E':
        return this.ask(this.exportQuestion)
      case 'o':
        return this.askForOperation()
    }
    if (/^[1-9]$/.test(key)) this.node = Math.min(Number(key), session.frame.nodes.length) - 1
    else {
      const decisions = decisionsFor(key, session, this)
      if (decisions.length > 0) this.decide(decisions)
      else if (NOT_APPLICABLE.has(key)) this.messageLines = [NOT_APPLICABLE.get(key)!]
    }
  }

  private solve(teaching: Teaching): void {
    this.node = 0
    this.coming = 0
    teaching.revealSolution((key) => {
      this.act(key)
      while (this.work !== undefined) this.runStep(this.work)
    })
  }

  private step(by: 1 | -1): void {
    const { session, filter } = this
    if (filter === '') {
      this.goTo(session.event + by)
      return
    }
    const search = session.playback.find(session.event, by, (event) =>
      `${event.node} ${this.describe(event)}`.includes(filter),
    )
    this.begin(`Searching for "${filter}" ...`, () => {
      const { done, value } = search.next()
      if (done !== true) return false
      if (value === undefined) {
        this.isPlaying = false
        const where = by > 0 ? 'later' : 'earlier'
        this.messageLines = [`No ${where} event matches "${filter}". Press / and then Esc to clear the search.`]
      } else this.goTo(value)
      return true
    })
  }

  private goTo(event: number): void {
    const { session } = this
    const there = Math.max(0, Math.min(session.playback.length, event))
    this.reach(session.playback, there, () => session.goTo(there))
  }

  /** Jumps to the next violation, wrapping around after the last. */
  private goToBreach(): void {
    const { playback, event } = this.session
    const violationEvents = playback.result.violations.map(({ atEvent = playback.length }) => atEvent)
    if (violationEvents.length === 0) this.messageLines = ['This run has no violations.']
    else
      this.goTo(
        Math.min(
          ...(violationEvents.some((at) => at > event) ? violationEvents.filter((at) => at > event) : violationEvents),
        ),
      )
  }

  private show(branch: number): void {
    const { session } = this
    const { playback } = session.branches[branch % session.branches.length]!
    this.reach(playback, Math.min(session.event, playback.length), () => session.show(branch))
  }

  private reach(playback: Playback, event: number, arrive: () => void): void {
    this.begin(`Replaying to event ${event} ...`, () => {
      const isThere = playback.bring(event)
      if (isThere) arrive()
      return isThere
    })
  }

  /** Shows the status message only if the task does not finish in its first step. */
  private begin(words: string, turn: () => boolean): void {
    if (!turn()) this.work = { words, turn }
  }

  private keep(words: string, carryOut: () => readonly string[]): void {
    const turn = (): boolean => {
      this.messageLines = carryOut()
      return true
    }
    this.work = { words, turn, isForKeeps: true }
  }

  /** Runs one step and returns true when finished. Errors are displayed instead of closing the viewer. */
  private runStep(work: Work): boolean {
    let isOver = true
    try {
      isOver = work.turn()
    } catch (error) {
      this.messageLines = [`Error: ${(error as Error).message}`]
    }
    if (isOver && this.work === work) this.work = undefined
    return isOver
  }

  /** Pauses playback, so that the decision applies to the current event. */
  private ask(question: Question): void {
    this.isPlaying = false
    this.prompt = new Prompt(question)
  }

  /** An answer may lead to another question. */
  private answer(prompt: Prompt, key: string): void {
    if (!prompt.press(key) && this.prompt === prompt) this.prompt = undefined
  }

  private get exportQuestion(): Question {
    const { plan } = this.session.playback
    return {
      ask: 'Export this branch as',
      options: FORMATS.map(({ words }) => words),
      answered: (option = 0) => {
        const { format } = FORMATS[option]!
        this.keep(`Exporting as ${format}; this may take a few seconds ...`, () => this.keeper.export(plan, format))
      },
    }
  }

  private askForOperation(): void {
    const { playback, frame } = this.session
    const question = operationQuestion({
      scenario: this.keeper.scenario,
      playback,
      node: frame.nodes[this.node]?.id,
      redact: (data) => this.redact(data),
      ask: (next) => this.ask(next),
      decide: (decision) => this.decide([decision]),
    })
    if (question === undefined) this.messageLines = ['This run has no client operations.']
    else this.ask(question)
  }

  private decide(decisions: readonly Decision[]): void {
    const { session, teaching } = this
    const turn = (): boolean => {
      for (const decision of decisions) session.decide(decision)
      session.goTo(Math.max(...decisions.map((decision) => eventShowing(decision, session))))
      const advice = teaching?.hasStory === true ? teaching.reviewBranch() : 'Tab switches branches.'
      this.messageLines =
        advice === undefined ? [] : [`New branch: ${this.redact(decisions).map(decisionWords).join('; ')}.`, advice]
      this.coming = 0
      return true
    }
    const work = { words: 'Simulating the new branch ...', turn }
    if (session.playback.length > LONG_RUN) this.work = work
    else this.runStep(work)
  }

  /** The chain of events that caused the current one. */
  private why(): readonly string[] {
    const { playback, event } = this.session
    const lines: string[] = []
    for (let at = event; at > 0 && lines.length < 8; at = playback.event(at)!.cause) {
      const lead = lines.length === 0 ? '' : 'because '
      if (!playback.isAtHand(at)) return [...lines, `${lead}of event #${at}, much earlier`]
      lines.push(`${lead}${this.lineOf(playback.event(at)!)}`)
    }
    return lines
  }

  private type(key: string): void {
    if (key === 'escape') this.filter = ''
    if (key === 'escape' || key === 'enter') {
      this.isTyping = false
      if (this.filter !== '') this.step(1)
    } else if (key === 'backspace') this.filter = this.filter.slice(0, -1)
    else if (key.length === 1) this.filter += key
  }
}

/** Calls `turn` until it returns true or the time is up. Returns whether it finished. */
function within(ms: number, turn: () => boolean): boolean {
  const end = performance.now() + ms
  for (;;) {
    if (turn()) return true
    if (performance.now() >= end) return false
  }
}

function decisionWords(decision: Decision): string {
  if (decision.kind === 'inject' && decision.fault.kind === 'kill') return `${decision.fault.node} crashes`
  return decision.kind === 'operation' ? inputWords(decision.input) : interventionWords(decision)
}

function branchWords({ from, playback }: Branch, name = playback.plan.settings.bug ?? 'as planned'): string {
  const end = playback.result.verdict === 'violated' ? ' (fails)' : ''
  return `${from === undefined ? name : `#${from.event} ${decisionWords(from.decision)}`}${end}`
}
