/** What the manual promises about the ends of the `petrel` command. */
import { ExitCode } from '../../terminal/exit-code.ts'

export const EXIT_CODES_HOLD = 'each exit code has its documented meaning'
export const SERVES_AGAIN = 'every node serves again without an operator'

export interface Breach {
  readonly property: string
  /** The same for all breaches of one rule. */
  readonly shape: string
  readonly summary: string
}

export interface Exit {
  readonly code: number
  /** The last message of the process. */
  readonly message: string
  /** Whether it has called its failure a bug in Petrel. */
  readonly isUnexpected: boolean
  readonly hasHadSigterm: boolean
  /** Whether a fault has made calls to its disk fail. */
  readonly hasHadDiskFault: boolean
}

/** No supervisor restarts a node after these. */
export const FINAL_CODES: readonly number[] = [ExitCode.usage, ExitCode.unavailable]
const COMMAND_CODES: ReadonlySet<number> = new Set([
  ExitCode.pass,
  ExitCode.violated,
  ExitCode.unknown,
  ExitCode.unavailable,
])
const SIGNAL_CODES: ReadonlySet<number> = new Set([ExitCode.interrupted, 143])

/** Judges the exit of a node whose configuration is valid, and whose disk has kept all that was synced. */
export function judgeNodeExit({
  code,
  message,
  isUnexpected,
  hasHadSigterm,
  hasHadDiskFault,
}: Exit): Breach | undefined {
  const shape = `exit code ${code}`
  if (FINAL_CODES.includes(code)) {
    const summary = `it exited with ${code}, after which no supervisor starts it again: ${message}`
    return { property: SERVES_AGAIN, shape, summary }
  }
  if (isUnexpected) return { property: EXIT_CODES_HOLD, shape: 'a bug', summary: `it has reported a bug: ${message}` }
  const isGraceful = code === ExitCode.pass || (hasHadSigterm && SIGNAL_CODES.has(code))
  if (isGraceful || (code === ExitCode.internal && hasHadDiskFault)) return undefined
  const circumstance =
    code === ExitCode.internal ? 'although its disk has not failed' : 'which means nothing for a node'
  return { property: EXIT_CODES_HOLD, shape, summary: `it exited with ${code}, ${circumstance}: ${message}` }
}

/** Judges the exit of a valid request. The caller judges whether its result is right. */
export function judgeCommandExit({ code, message, hasHadSigterm }: Exit): Breach | undefined {
  if (COMMAND_CODES.has(code) || (hasHadSigterm && SIGNAL_CODES.has(code))) return undefined
  const summary = `a valid command exited with ${code}: ${message}`
  return { property: EXIT_CODES_HOLD, shape: `a command's exit code ${code}`, summary }
}
