import { obstacleText } from '../../service-checks/reports/operations/obstacles.ts'
import { printable } from '../../reports/text/text.ts'
import { plural } from '../../reports/text/words.ts'
import { warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { CacheMiss } from '../../service-checks/in-suite/check/cache/result-cache.ts'
import type { Attempt } from '../../service-checks/in-suite/check/attempt.ts'
import type { Progress } from '../../service-checks/in-suite/check/scheduler.ts'
import type { RerunReason } from './reruns.ts'
import type { TimeLeft } from './time-left.ts'

/** How often a log shows that a slow route is still being checked. */
const LOG_INTERVAL_MS = 10_000
/** The time after which a check is named as slow. A usual route takes a few seconds. */
const SLOW_CHECK_MS = 60_000
const RERUN_REASONS: Readonly<Record<RerunReason, string>> = {
  disturbed: 'trials may have disturbed the tests, so they run again without those trials',
  unfinished: 'some checks are left, so the tests run again',
  'fails without trials': 'the tests failed without any trial. Running them once without Petrel',
  'needs all files': 'the command fails without the other test files, so all of them run again',
}
const CHANGES = {
  schema: 'the schema has changed',
  data: 'its requests or rows have changed',
  code: 'code has changed',
  files: 'a file has changed',
  variables: 'a variable has changed',
}

function describeMiss(miss: CacheMiss | undefined): string {
  if (miss === undefined) return ''
  return ` (${miss.changed === 'new input' ? `${miss.name} is new` : CHANGES[miss.changed]})`
}

/** Beyond this, an estimate is given in minutes. */
const MAX_SECONDS = 90

function describeTimeLeft({ routes, leftMs }: TimeLeft): string {
  const seconds = Math.ceil(leftMs / 1000)
  const duration = seconds > MAX_SECONDS ? `${Math.round(seconds / 60)} min` : `${seconds} s`
  return `about ${duration} left for ${plural(routes, 'more route')}`
}

interface OpenCheck {
  readonly beganMs: number
  runs: number
  isNamedAsSlow: boolean
}

/** A line for each finished check, and on a terminal one for the current check. */
export class SuiteProgress implements Progress {
  trials = 0
  estimate: () => TimeLeft | undefined = () => undefined
  private timeLeft: TimeLeft | undefined
  private lastEstimateMs = -Infinity
  /** The checks in progress, by their titles. */
  private readonly checks = new Map<string, OpenCheck>()
  private wrongGuesses = 0
  private runsOfWrongGuesses = 0
  private lastLineMs = performance.now()
  private readonly line = new ProgressLine()

  trialBegan(routes: readonly string[]): void {
    const title = routes.join(' || ')
    const check = this.checks.get(title) ?? { beganMs: performance.now(), runs: 0, isNamedAsSlow: false }
    this.checks.set(title, check)
    check.runs++
    this.trials++
    if (check.runs === 1) this.updateEstimate()
    if (!check.isNamedAsSlow && performance.now() - check.beganMs >= SLOW_CHECK_MS) {
      check.isNamedAsSlow = true
      this.line.clear()
      this.say(`${title} is slow to check. To check it separately, use --exclude here and --route in another job`)
    }
    const text = `checking ${title}: run ${check.runs}`
    const timeLeft = this.timeLeft === undefined ? '' : `, ${describeTimeLeft(this.timeLeft)}`
    this.line.draw((style, columns) => printable(text + timeLeft, style).slice(0, columns))
    if (!process.stderr.isTTY && performance.now() - this.lastLineMs >= LOG_INTERVAL_MS) this.say(text)
  }

  attempted(routes: readonly string[], attempt: Attempt, miss?: CacheMiss): void {
    if (attempt.isReused === true) return
    const title = routes.join(' || ')
    const runs = this.checks.get(title)?.runs ?? 0
    this.checks.delete(title)
    this.line.clear()
    if (attempt.status === 'obstructed') return this.say(`skipped ${title}, because ${obstacleText(attempt.obstacle)}`)
    if (attempt.status === 'not applicable') {
      this.wrongGuesses++
      this.runsOfWrongGuesses += runs
      return
    }
    const found = attempt.findings.filter(({ obstacle }) => obstacle === undefined).map(({ finding }) => finding.check)
    const findings = found.length === 0 ? '' : `: ${[...new Set(found)].join(', ')}`
    this.say(`checked ${title} in ${plural(runs, 'run')}${describeMiss(miss)}${findings}`)
  }

  finish(): void {
    if (this.wrongGuesses === 0) return
    const runs = plural(this.runsOfWrongGuesses, 'run')
    this.say(`ruled out ${plural(this.wrongGuesses, 'other combination')} of requests in ${runs}`)
  }

  announceRerun(reason: RerunReason, skippedFiles: number): void {
    this.say(RERUN_REASONS[reason] + (skippedFiles === 0 ? '' : `, skipping ${plural(skippedFiles, 'test file')}`))
    this.say('this repeats the whole command. --no-rerun forbids that')
  }

  /** A terminal has the estimate in its progress line. */
  private updateEstimate(): void {
    this.timeLeft = this.estimate()
    const isDue = performance.now() - this.lastEstimateMs >= LOG_INTERVAL_MS
    if (this.timeLeft === undefined || process.stderr.isTTY || !isDue) return
    this.lastEstimateMs = performance.now()
    this.say(describeTimeLeft(this.timeLeft))
  }

  say(text: string): void {
    this.lastLineMs = performance.now()
    warn(printable(text, styleFor(process.stderr)))
  }
}
