import { obstacleText } from '../../reports/operations/obstacles.ts'
import { printable } from '../../reports/text/text.ts'
import { plural } from '../../reports/text/words.ts'
import { warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { Attempt } from '../../service-checks/in-suite/check/attempt.ts'
import type { Progress } from '../../service-checks/in-suite/check/scheduler.ts'
import type { RerunReason } from './reruns.ts'

/** How often a log shows that a slow route is still being checked. */
const LOG_INTERVAL_MS = 10_000
const RERUN_REASONS: Readonly<Record<RerunReason, string>> = {
  disturbed: 'trials may have disturbed the tests, so they run again without those trials',
  unfinished: 'some checks are left, so the tests run again',
  'needs all files': 'the command fails without the other test files, so all of them run again',
}

/** A line for each finished check, and on a terminal one for the current check. */
export class SuiteProgress implements Progress {
  trials = 0
  private trialsBefore = 0
  private lastLineMs = performance.now()
  private readonly line = new ProgressLine()

  trialBegan(routes: readonly string[]): void {
    const text = `checking ${routes.join(' || ')}: run ${++this.trials - this.trialsBefore}`
    this.line.draw((style, columns) => printable(text, style).slice(0, columns))
    if (!process.stderr.isTTY && performance.now() - this.lastLineMs >= LOG_INTERVAL_MS) this.say(text)
  }

  attempted(routes: readonly string[], attempt: Attempt): void {
    const runs = plural(this.trials - this.trialsBefore, 'run')
    this.trialsBefore = this.trials
    this.line.clear()
    if (attempt.status === 'obstructed')
      this.say(`skipped ${routes.join(' || ')}, because ${obstacleText(attempt.obstacle)}`)
    if (attempt.status !== 'checked') return
    const found = attempt.findings.filter(({ obstacle }) => obstacle === undefined).map(({ finding }) => finding.check)
    this.say(
      `checked ${routes.join(' || ')} in ${runs}${found.length === 0 ? '' : `: ${[...new Set(found)].join(', ')}`}`,
    )
  }

  announceRerun(reason: RerunReason, skippedFiles: number): void {
    this.say(RERUN_REASONS[reason] + (skippedFiles === 0 ? '' : `, skipping ${plural(skippedFiles, 'test file')}`))
    this.say('this repeats every other program in the command, whose calls Petrel cannot see. --no-rerun forbids that')
  }

  say(text: string): void {
    this.lastLineMs = performance.now()
    warn(printable(text, styleFor(process.stderr)))
  }
}
