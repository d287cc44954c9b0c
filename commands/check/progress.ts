import { duration } from '../../reports/text/words.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'

const TICK_MS = 1000

/** Shows what a long check is doing. One that ends within a second shows nothing. */
export class CheckProgress implements Disposable {
  private readonly line = new ProgressLine()
  private readonly timer = setInterval(() => this.show(), TICK_MS)
  private stage = 'starting'
  private stageStartedMs = performance.now()
  private isShown = false

  enter(stage: string): void {
    this.stage = stage
    this.stageStartedMs = performance.now()
  }

  [Symbol.dispose](): void {
    clearInterval(this.timer)
    if (this.isShown) this.line.clear()
  }

  private show(): void {
    this.isShown = true
    this.line.report(`${this.stage} (${duration(performance.now() - this.stageStartedMs)})`)
  }
}
