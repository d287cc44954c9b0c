import { styleFor } from './style-for.ts'
import type { Style } from '../../reports/text/style.ts'
import { warn } from './output.ts'

/** The minimum interval between redraws. */
const EVERY_MS = 100
/** Often enough to show that a CI job is alive, without filling its log. */
const LOG_EVERY_MS = 30_000

/** A status line on standard error that is redrawn in place. It is shown only on a terminal. */
export class ProgressLine {
  private readonly shown = process.stderr.isTTY
  private readonly style = styleFor(process.stderr)
  private lastMs = -Infinity
  private loggedMs: number | undefined

  draw(line: (style: Style, columns: number) => string): void {
    const nowMs = performance.now()
    if (!this.shown || nowMs - this.lastMs < EVERY_MS) return
    this.lastMs = nowMs
    process.stderr.write(`\r\u001b[2K${line(this.style, (process.stderr.columns || 80) - 1)}`)
  }

  /** Like `draw`, but a log gets the text too, now and then. */
  report(text: string): void {
    this.draw((_style, columns) => text.slice(0, columns))
    this.loggedMs ??= performance.now()
    if (this.shown || performance.now() - this.loggedMs < LOG_EVERY_MS) return
    this.loggedMs = performance.now()
    warn(text)
  }

  clear(): void {
    if (this.shown) process.stderr.write('\r\u001b[2K')
  }
}

/** Shows a status message while slow synchronous work runs. */
export function saying<Result>(words: string, work: () => Result): Result {
  const progress = new ProgressLine()
  progress.draw(() => words)
  try {
    return work()
  } finally {
    progress.clear()
  }
}

const TEST_PROGRESS_EVERY_MS = 10_000

/** Prints the progress of a long test now and then. A test runner owns the terminal, so no line is redrawn. */
export class TestProgress {
  private readonly name: string
  private lastMs = performance.now()

  constructor(name: string) {
    this.name = name
  }

  show(text: () => string): void {
    if (performance.now() - this.lastMs < TEST_PROGRESS_EVERY_MS) return
    this.lastMs = performance.now()
    warn(`${this.name}: ${text()}`)
  }
}
