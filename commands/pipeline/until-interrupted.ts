import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { warn } from '../../runner/terminal/output.ts'

/** Runs work that removes its partial output on Ctrl-C or SIGTERM. Returns the exit code. */
export async function untilInterrupted(work: (signal: AbortSignal) => Promise<number>): Promise<number> {
  const { signal } = listenForInterruption()
  try {
    return await work(signal)
  } catch (error) {
    if (!signal.aborted) throw error
    warn('Interrupted. Partial output was removed.')
    return ExitCode.interrupted
  }
}
