import { ExitCode } from '../runner/terminal/exit-code.ts'
import { warn } from '../runner/terminal/output.ts'

/**
 * Exits immediately when another process has taken over the data directory, so that neither this process nor its
 * children keep writing there.
 */
export function endWithoutDirectory({ message }: Error): void {
  warn(message)
  process.exit(ExitCode.unavailable)
}
