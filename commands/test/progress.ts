import { obstacleText } from '../../reports/operations/obstacles.ts'
import { printable } from '../../reports/text/text.ts'
import { plural } from '../../reports/text/words.ts'
import { warn } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { Attempt } from '../../service-checks/in-suite/check/attempt.ts'
import type { Progress } from '../../service-checks/in-suite/check/checker.ts'

/** A line for each finished check, and on a terminal one for the current check. */
export class SuiteProgress implements Progress {
  trials = 0
  private trialsBefore = 0
  private readonly line = new ProgressLine()

  trialBegan(routes: readonly string[]): void {
    const text = `checking ${routes.join(' || ')}: run ${++this.trials - this.trialsBefore}`
    this.line.draw((style, columns) => printable(text, style).slice(0, columns))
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

  say(text: string): void {
    warn(printable(text, styleFor(process.stderr)))
  }
}
