import { Worker } from 'node:worker_threads'

/** Far longer than any event takes, even on a busy host. */
const MAX_TURN_SECONDS = 60
/** A user who sees nothing for longer than this presses Ctrl+C, and should know by then what is running. */
const NOTICE_SECONDS = 10
const MAX_NAME_BYTES = 64
const RESTING = 0
const MAX_TURN_NUMBER = 2 ** 30

/** The thread counts its own wake-ups instead of reading a clock, so a suspended host does not set it off. */
const THREAD = `
const { turn, name, noticeSeconds, maxSeconds, notice, message } = process.getBuiltinModule('node:worker_threads').workerData
const { writeSync } = process.getBuiltinModule('node:fs')
const say = (text) => writeSync(2, 'petrel: ' + Buffer.from(name).toString().trimEnd() + text)
let seconds = 0
while (seconds < maxSeconds) {
  const before = Atomics.load(turn, 0)
  Atomics.wait(turn, 1, 0, 1000)
  seconds = before !== ${RESTING} && Atomics.load(turn, 0) === before ? seconds + 1 : 0
  if (seconds === noticeSeconds) say(notice)
}
say(message)
process.kill(process.pid, 'SIGKILL')
`

/** Ends the process if a node's turn never ends. Nothing on the same thread can interrupt code without loop counters. */
class Watchdog {
  /** The number of the running turn, and a cell on which the thread sleeps. */
  private readonly turn = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT))
  /** The name of the node that has the turn. */
  private readonly name = new Uint8Array(new SharedArrayBuffer(MAX_NAME_BYTES))
  private turns = 0
  private hasStarted = false

  /** Does nothing under a debugger, where a breakpoint would look like a hang. */
  start(maxSeconds = MAX_TURN_SECONDS, noticeSeconds = NOTICE_SECONDS): void {
    if (this.hasStarted || isBeingDebugged()) return
    this.hasStarted = true
    const message =
      ` has not yielded for ${maxSeconds} seconds, so it is probably in an endless loop or chain of promises. ` +
      "Load its code with await node.import('…'), and Petrel will stop the loop and report its line.\n"
    const notice = ` has been handling one event for ${noticeSeconds} seconds…\n`
    const workerData = { turn: this.turn, name: this.name, noticeSeconds, maxSeconds, notice, message }
    new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} }).unref()
  }

  /** `name` comes from `encodeNodeName`. */
  progress(name: Uint8Array): void {
    this.name.set(name)
    this.turns = (this.turns % MAX_TURN_NUMBER) + 1
    this.turn[0] = this.turns
  }

  rest(): void {
    this.turn[0] = RESTING
  }
}

/** Encodes a name once, so that each turn only has to copy it. */
export function encodeNodeName(id: string): Uint8Array {
  return Buffer.from(id.padEnd(MAX_NAME_BYTES)).subarray(0, MAX_NAME_BYTES)
}

function isBeingDebugged(): boolean {
  return process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined
}

export const watchdog = new Watchdog()
