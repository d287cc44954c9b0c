import type { CheckOptions } from './check-files.ts'
import { checkInWorker } from './in-worker.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { print, warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'

/** Checks recorded histories and prints the report. Returns the exit code. */
export async function checkCommand(paths: readonly string[], options: CheckOptions): Promise<number> {
  void aborted(listenForInterruption().signal).then(() => {
    warn('interrupted; there is no verdict.')
    process.exit(ExitCode.interrupted)
  })
  const { text, code, remarks } = await checkInWorker({ paths, options, style: styleFor(process.stdout) })
  for (const remark of remarks) warn(remark)
  print(text)
  return code
}
