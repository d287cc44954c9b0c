import { Worker } from 'node:worker_threads'

/** Far longer than any event takes, even on a busy host. */
const MAX_TURN_SECONDS = 60
const RESTING = 0
const MAX_TURN_NUMBER = 2 ** 30

/** The thread counts its own wake-ups instead of reading a clock, so a suspended host does not set it off. */
const THREAD = `
const { turn, maxSeconds, message } = process.getBuiltinModule('node:worker_threads').workerData
let seconds = 0
while (seconds < maxSeconds) {
  const before = Atomics.load(turn, 0)
  Atomics.wait(turn, 1, 0, 1000)
  seconds = before !== ${RESTING} && Atomics.load(turn, 0) === before ? seconds + 1 : 0
}
process.getBuiltinModule('node:fs').writeSync(2, message)
process.kill(process.pid, 'SIGKILL')
`

/** Ends the process if a node's turn never ends. Nothing on the same thread can interrupt code without loop counters. */
class Watchdog {
  /** The number of the running turn, and a cell on which the thread sleeps. */
  private readonly turn = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT))
  private turns = 0
  private hasStarted = false

  /** Does nothing under a debugger, where a breakpoint would look like a hang. */
  start(maxSeconds = MAX_TURN_SECONDS): void {
    if (this.hasStarted || isBeingDebugged()) return
    this.hasStarted = true
    const message =
      `petrel: an async node has not yielded for ${maxSeconds} seconds, so it is probably in an endless loop. ` +
      "Load its code with await node.import('…'), and Petrel will stop the loop and report its line.\n"
    const workerData = { turn: this.turn, maxSeconds, message }
    new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} }).unref()
  }

  progress(): void {
    this.turns = (this.turns % MAX_TURN_NUMBER) + 1
    this.turn[0] = this.turns
  }

  rest(): void {
    this.turn[0] = RESTING
  }
}

function isBeingDebugged(): boolean {
  return process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined
}

export const watchdog = new Watchdog()
