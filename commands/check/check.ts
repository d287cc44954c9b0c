import type { CheckWork } from './in-worker.ts'
import type { CheckOptions, CheckOutcome } from './check-files.ts'
import { checkQuickly } from './quickly.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { print, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'

/** Checks recorded histories and prints the report. Returns the exit code. */
export async function checkCommand(paths: readonly string[], options: CheckOptions): Promise<number> {
  const { signal } = listenForInterruption()
  void aborted(signal).then(() => {
    warn('interrupted; there is no verdict.')
    process.exit(ExitCode.interrupted)
  })
  const work = { paths, options, style: styleFor(process.stdout) }
  const { text, code, remarks } = (await checkQuickly(work)) ?? (await checkWithProgress(work, signal))
  for (const remark of remarks) warn(remark)
  print(text)
  return code
}

async function checkWithProgress(work: CheckWork, signal: AbortSignal): Promise<CheckOutcome> {
  const [{ checkInWorker }, { CheckProgress }] = await Promise.all([import('./in-worker.ts'), import('./progress.ts')])
  using progress = new CheckProgress()
  signal.addEventListener('abort', () => progress[Symbol.dispose]())
  return await checkInWorker(work, (stage) => progress.enter(stage))
}
