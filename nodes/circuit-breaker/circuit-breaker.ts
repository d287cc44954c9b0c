import type { Millis } from '../../sim/machine/machine.ts'

/**
 * A circuit breaker (Nygard, "Release It!", 2007). After several consecutive failures, a target gets no more requests,
 * which saves the caller the wait and the target the work. After a while, one trial request decides whether the circuit
 * closes again.
 *
 *     CLOSED     requests pass
 *     OPEN       requests are blocked
 *     HALF_OPEN  one trial request is in flight
 */
interface Circuit {
  state: 'CLOSED' | 'OPEN' | 'HALF_OPEN'
  /** The number of consecutive failures. */
  failures: number
  /** When the circuit opened, or the trial began. */
  sinceMs: Millis
}

/** Circuits by target. A target with no failure since its last success has no entry and counts as CLOSED. */
export type Circuits = Map<string, Circuit>

export interface BreakerOptions {
  /** The number of consecutive failures that opens the circuit. */
  readonly failures: number
  /** How long the circuit stays open. Also the time after which a trial without a result can be repeated. */
  readonly openForMs: Millis
}

export function circuitState(circuits: Circuits, to: string): Circuit['state'] {
  return circuits.get(to)?.state ?? 'CLOSED'
}

export function mayAsk(circuits: Circuits, to: string, nowMs: Millis, { openForMs }: BreakerOptions): boolean {
  const circuit = circuits.get(to)
  return circuit === undefined || circuit.state === 'CLOSED' || nowMs - circuit.sinceMs >= openForMs
}

/** Call for every request. A request on an open circuit becomes its trial. */
export function noteRequest(circuits: Circuits, to: string, nowMs: Millis): void {
  const circuit = circuits.get(to)
  if (circuit === undefined || circuit.state === 'CLOSED') return
  circuit.state = 'HALF_OPEN'
  circuit.sinceMs = nowMs
}

/** Records a success. Returns whether this closed the circuit. */
export function noteAnswer(circuits: Circuits, to: string): boolean {
  const wasOpen = circuitState(circuits, to) !== 'CLOSED'
  circuits.delete(to)
  return wasOpen
}

/** Records a timeout or an error. Returns whether this opened or reopened the circuit. */
export function noteFailure(circuits: Circuits, to: string, nowMs: Millis, { failures }: BreakerOptions): boolean {
  const circuit = circuits.get(to) ?? { state: 'CLOSED', failures: 0, sinceMs: nowMs }
  circuits.set(to, circuit)
  circuit.failures++
  // A failure while the circuit is open belongs to an earlier request and must not extend the wait.
  if (circuit.state === 'OPEN' || circuit.failures < failures) return false
  circuit.state = 'OPEN'
  circuit.sinceMs = nowMs
  return true
}
