import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { type DatabaseAddress, FOLDER_VARIABLE } from './protocol.ts'

export type Dump = { readonly digest: string; readonly fixtureJson: string } | { readonly failure: string }

export interface DumpChannel {
  readonly port: MessagePort
  /** Becomes 1 when the answer is on the port. */
  readonly replies: Int32Array
}

/** Covers starting the thread on a busy machine. The connections have shorter timeouts of their own. */
const TIMEOUT_MS = 30_000

/** Reads databases synchronously, because a service may rely on `response.end()` taking effect at once. */
export class Dumper {
  private channel: DumpChannel | undefined

  dump(address: DatabaseAddress): Dump {
    const { port, replies } = (this.channel ??= startWorker())
    Atomics.store(replies, 0, 0)
    port.postMessage(address)
    if (Atomics.wait(replies, 0, 0, TIMEOUT_MS) !== 'timed-out') return receiveMessageOnPort(port)!.message as Dump
    // A late answer must not be taken for that of the next question.
    this.channel = undefined
    return { failure: `there was no answer within ${TIMEOUT_MS / 1000} s` }
  }
}

function startWorker(): DumpChannel {
  const { port1, port2 } = new MessageChannel()
  const replies = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const { NODE_OPTIONS: _options, [FOLDER_VARIABLE]: _folder, ...env } = process.env
  const workerData: DumpChannel = { port: port2, replies }
  new Worker(new URL('dump-worker.js', import.meta.url), {
    execArgv: [],
    env,
    workerData,
    transferList: [port2],
  }).unref()
  return { port: port1, replies }
}
