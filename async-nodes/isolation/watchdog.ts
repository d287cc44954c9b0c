import { threadId, Worker } from 'node:worker_threads'
import { running } from '../../nodejs/host/current.ts'
import { Program } from '../../nodejs/host/program.ts'
import { userFrame } from '../../sim/process/user-frame.ts'

/** Far longer than any event takes, even on a busy host. */
const MAX_TURN_SECONDS = 60
/** A user who sees nothing for longer than this presses Ctrl+C, and should know by then what is running. */
const NOTICE_SECONDS = 10
const MAX_NAME_BYTES = 160
/** The key of the global function that names the user's line in a stack. */
const FIND_LINE = 'petrel.findLine'
const RESTING = 0
const MAX_TURN_NUMBER = 2 ** 30

/** Evaluated in the middle of the loop, whose frames are then on the stack. During a turn, those are source-mapped. */
const READ_STACK = `(() => {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 40
  const error = new Error()
  Error.stackTraceLimit = stackTraceLimit
  return globalThis[Symbol.for('${FIND_LINE}')](error)
})()`

/**
 * The thread counts its own wake-ups instead of reading a clock, so a suspended host does not set it off. It finds the
 * line through the inspector, which can interrupt a busy thread, and reaches a worker through the main thread.
 */
const THREAD = `
const { turn, name, threadId, expression, noticeSeconds, maxSeconds, notice, message } =
  process.getBuiltinModule('node:worker_threads').workerData
const { writeSync } = process.getBuiltinModule('node:fs')
let line = ''
const say = (text) => writeSync(2, 'petrel: ' + Buffer.from(name).toString().trimEnd() + text.replace('%s', () => line))
const found = (response) => {
  if (typeof response?.result?.value === 'string') line = ', at ' + response.result.value
}
const findLine = () => {
  const session = new (process.getBuiltinModule('node:inspector').Session)()
  session.connectToMainThread()
  setTimeout(() => session.disconnect(), 900)
  if (threadId === 0) return session.post('Runtime.evaluate', { expression }, (_error, response) => found(response))
  const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression } })
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => found(JSON.parse(params.message).result))
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (workerInfo.title.includes('[worker ' + threadId + ']')) session.post('NodeWorker.sendMessageToWorker', { sessionId, message })
  })
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false })
}
let seconds = 0
let before = ${RESTING}
setInterval(() => {
  const now = Atomics.load(turn, 0)
  seconds = now !== ${RESTING} && now === before ? seconds + 1 : 0
  before = now
  if (seconds === 0) line = ''
  if (seconds === noticeSeconds - 1 && process.features.inspector) findLine()
  if (seconds === noticeSeconds) say(notice)
  if (seconds < maxSeconds) return
  say(message)
  process.kill(process.pid, 'SIGKILL')
}, 1000)
`

/** Ends the process if a node's turn never ends. Nothing on the same thread can interrupt code without loop counters. */
class Watchdog {
  /** The number of the running turn. */
  private readonly turn = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  /** The node that has the turn, with its scenario and seed. */
  private readonly name = new Uint8Array(new SharedArrayBuffer(MAX_NAME_BYTES))
  private turns = 0
  private hasStarted = false

  /** Does nothing under a debugger, where a breakpoint would look like a hang. */
  start(maxSeconds = MAX_TURN_SECONDS, noticeSeconds = NOTICE_SECONDS): void {
    if (this.hasStarted || isBeingDebugged()) return
    this.hasStarted = true
    const message =
      ` has not yielded for ${maxSeconds} seconds%s, so it is probably in an endless loop or chain of promises. ` +
      "Load its code with await node.import('…'), and Petrel will stop the loop and fail only that run.\n"
    const notice = ` has been handling one event for ${noticeSeconds} seconds%s…\n`
    const { turn, name } = this
    const workerData = { turn, name, threadId, expression: READ_STACK, noticeSeconds, maxSeconds, notice, message }
    Object.defineProperty(globalThis, Symbol.for(FIND_LINE), { value: findLine, configurable: true })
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

function findLine(error: Error): string | undefined {
  const position = userFrame(error)
  return position !== undefined && running instanceof Program ? running.place.real(position) : position
}

function isBeingDebugged(): boolean {
  return process.features.inspector && process.getBuiltinModule('node:inspector').url() !== undefined
}

export const watchdog = new Watchdog()
