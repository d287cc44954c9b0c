import type { FileAnswer, FileRequest, SearchEvent } from '../../../nodes/distrisearch/messages/requests.ts'
import type { SearchMessage } from '../../../nodes/distrisearch/messages/messages.ts'
import type { Millis, Tagged } from '../../../sim/machine/machine.ts'
import type { PeerService } from '../../../runtime/host/services.ts'

/** Longer than the machine's request timeouts, so that its own error normally comes first. */
const RESPONSE_TIMEOUT_MS: Millis = 30_000
/** Subscriptions expire, so they are renewed at this interval. */
const SUBSCRIBE_EVERY_MS: Millis = 5_000

interface Waiting {
  readonly settle: (answer: FileAnswer) => void
  readonly late: NodeJS.Timeout
}

/** A promise-based interface to the node's machine, which it reaches as a local peer. */
export class Desk implements PeerService {
  private deliver: ((message: Tagged) => boolean) | undefined
  private readonly waiting = new Map<number, Waiting>()
  private readonly listeners = new Set<(event: SearchEvent) => void>()
  private isStopped = false
  private subscribing: NodeJS.Timeout | undefined
  /** Starts at random, so that a late reply to a request from before a restart matches nothing. */
  private nextId = Math.floor(Math.random() * 2 ** 40) * 1_024

  async start(deliver: (message: Tagged) => boolean): Promise<void> {
    this.deliver = deliver
  }

  receive(message: Tagged): void {
    const received = message as SearchMessage
    if (received.type === 'Answer') this.settle(received.id, received.answer)
    else if (received.type === 'Happened') for (const listener of this.listeners) listener(received.event)
  }

  async stop(): Promise<void> {
    this.deliver = undefined
    this.isStopped = true
    clearInterval(this.subscribing)
    for (const id of this.waiting.keys()) this.settle(id, ENDING)
  }

  /** Never rejects. Failures are returned as answers with an error status. */
  ask(request: FileRequest): Promise<FileAnswer> {
    const id = this.nextId++
    return new Promise((resolve) => {
      const late = setTimeout(() => this.settle(id, TIMED_OUT), RESPONSE_TIMEOUT_MS)
      this.waiting.set(id, { settle: resolve, late })
      const message: SearchMessage = { type: 'Request', id, request }
      if (this.deliver?.(message) !== true) this.settle(id, this.isStopped ? ENDING : NOT_RUNNING)
    })
  }

  /** Subscribes to the cluster's events. Returns a function that unsubscribes. */
  listen(listener: (event: SearchEvent) => void): () => void {
    this.listeners.add(listener)
    this.subscribe()
    this.subscribing ??= setInterval(() => this.subscribe(), SUBSCRIBE_EVERY_MS)
    return () => {
      this.listeners.delete(listener)
      if (this.listeners.size > 0) return
      clearInterval(this.subscribing)
      this.subscribing = undefined
    }
  }

  private subscribe(): void {
    const message: SearchMessage = { type: 'Subscribe' }
    this.deliver?.(message)
  }

  private settle(id: number, answer: FileAnswer): void {
    const waiting = this.waiting.get(id)
    if (waiting === undefined) return
    clearTimeout(waiting.late)
    this.waiting.delete(id)
    waiting.settle(answer)
  }
}

/** The answer to requests during shutdown. Callers should not retry, which would only delay the shutdown. */
export const ENDING: FileAnswer = { status: 503, message: 'the node is shutting down', mayTakeEffect: true }
const NOT_RUNNING: FileAnswer = { status: 503, message: 'the node is starting or stopping' }
const TIMED_OUT: FileAnswer = { status: 503, message: 'the request timed out', mayTakeEffect: true }
