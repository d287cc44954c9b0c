import { UsageError } from '../../sim/validation/usage-error.ts'
import { ExitCode } from './exit-code.ts'
import { systemRefusal } from './system-refusal.ts'
import { UnavailableError } from './unavailable-error.ts'

const BUG_REPORT = 'This is a bug in Petrel or in a scenario. Set PETREL_STACK=1 to see the stack trace.'

/** Prints an error that has ended a command, and returns the matching exit code. */
export function reportError(error: unknown): number {
  const code = exitCodeFor(error)
  const message = systemRefusal(error) ?? (error instanceof Error ? error.message : String(error))
  process.stderr.write(`petrel: ${message}\n${code === ExitCode.internal ? `${BUG_REPORT}\n` : ''}`)
  if (process.env['PETREL_STACK'] && error instanceof Error) process.stderr.write(`${error.stack}\n`)
  return code
}

function exitCodeFor(error: unknown): number {
  if (error instanceof UsageError && error.code === 'not-deterministic') return ExitCode.diverged
  if (error instanceof UsageError) return error.code === 'unavailable' ? ExitCode.unavailable : ExitCode.usage
  return error instanceof UnavailableError || systemRefusal(error) !== undefined
    ? ExitCode.unavailable
    : ExitCode.internal
}
