import { setTimeout } from 'node:timers/promises'

/**
 * Lets one thread stop another between two turns of its programs. Node aborts the whole process if a worker is
 * terminated inside its HTTP parser, which simulated programs call all the time.
 */
export type StopGate = Int32Array

const CLOSED = 0
const IN_PROGRAM = 1
const POLL_MS = 2
/** How long to wait for a program to finish an event. After that it is busy in user code, where termination is safe. */
const MAX_WAIT_MS = 3000

let ownGate: StopGate | undefined

export function createStopGate(): StopGate {
  return new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT))
}

/** Makes the programs of this thread obey the gate. */
export function useStopGate(gate: StopGate): void {
  ownGate = gate
}

/** Never returns once the gate is closed: the thread sleeps until it is terminated. */
export function beginTurn(): void {
  if (ownGate === undefined) return
  Atomics.store(ownGate, IN_PROGRAM, 1)
  if (Atomics.load(ownGate, CLOSED) === 0) return
  endTurn()
  Atomics.wait(ownGate, CLOSED, 1)
}

export function endTurn(): void {
  if (ownGate !== undefined) Atomics.store(ownGate, IN_PROGRAM, 0)
}

/** Resolves when the thread that uses the gate can be terminated. */
export async function closeStopGate(gate: StopGate): Promise<void> {
  Atomics.store(gate, CLOSED, 1)
  for (let waitedMs = 0; waitedMs < MAX_WAIT_MS && Atomics.load(gate, IN_PROGRAM) === 1; waitedMs += POLL_MS)
    await setTimeout(POLL_MS)
}
