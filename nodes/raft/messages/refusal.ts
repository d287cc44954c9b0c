import type { ClientRequest } from './messages.ts'
import type { StateMachine } from './state-machine.ts'

export const MAX_SESSION_LENGTH = 128
/** Half of a stream's default frame, which leaves room for an estimate that is too low. */
const MAX_COMMAND_BYTES = 8 * 1024 * 1024

/**
 * Says why a request must not enter the log. An entry that followers cannot receive would block every later one, while
 * heartbeats keep its leader in office.
 */
export function requestRefusal(stateMachine: StateMachine, { session, command }: ClientRequest): string | undefined {
  if (session.length > MAX_SESSION_LENGTH) return `a session's name may have at most ${MAX_SESSION_LENGTH} characters`
  const refusal = stateMachine.refusal(command)
  if (refusal !== undefined) return refusal
  return stateMachine.sizeBytes(command) > MAX_COMMAND_BYTES
    ? `a command may have at most ${MAX_COMMAND_BYTES} bytes`
    : undefined
}

/** Begins the reason of a command that has failed because the store has no room for it. */
export const STORE_IS_FULL = 'the store is full'

/** The reason of a command that failed because its client could not open a session before the timeout. */
export const NO_SESSION = 'no session in time'
