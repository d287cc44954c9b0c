/** A connection whose bytes an agent gives to the hub. */
import type { Relay, RelayClient, RelayedRequest } from '../../../stores/databases/relay.ts'
import { STORES } from '../../../stores/databases/stores.ts'
import { accessOfRequests, type DataAccess } from '../../../stores/contract/data-access.ts'
import type { AnsweredRequest } from '../../script/traffic.ts'
import { isLoopback } from '../../../stores/databases/addresses.ts'
import type { Envelope } from '../../../sim/protocols/smtp.ts'
import { STEP_EFFECTS, type StepRequest } from '../../../sim/protocols/steps.ts'
import {
  API,
  type ExecutedStatement,
  fromBase64,
  type HubMessage,
  type Peer,
  toBase64,
  type Written,
} from '../../agent/protocol.ts'

export { API }

/** A request to a store, or to a provider whose replies are replayed. */
export interface LinkRequest extends RelayedRequest {
  /** What a provider would have received. Set once it has been executed. */
  call?: AnsweredRequest | undefined
  mail?: Envelope | undefined
  /** Set for HTTP: the bytes of a response with this status. */
  readonly errorResponse?: (status: number) => Buffer
  /** Set if it has already run in the process. `execute` then only notes that. */
  readonly executed?: ExecutedStatement
}

export interface Exchange extends Pick<Written, 'origin' | 'frames'> {
  /** When the hub has received the request, which may then have waited behind others. */
  readonly arrivedMs: number
  readonly link: Link
  readonly request: LinkRequest
  /** The most significant of its steps. Undefined if all are routine. */
  readonly step: StepRequest | undefined
}

export interface LinkOwner {
  readonly endOfCheck: Promise<void> | undefined
  send(message: HubMessage): void
}

/** It has no port, because that of a local fake changes from run to run. */
export function serviceNameOf({ protocol, host }: Peer): string {
  if (protocol === 'sqlite') return protocol
  if (protocol in STORES) return STORES[protocol as keyof typeof STORES].project.host
  return isLoopback(host) ? 'localhost' : host
}

export function accessOf({ request }: Exchange): DataAccess {
  return accessOfRequests(request.steps.filter(({ effect }) => effect !== 'routine'))
}

export class Link implements RelayClient {
  readonly id: number
  readonly peer: Peer
  readonly hashedInputs: Buffer[] = []
  /** Undefined until the code of its store has loaded. */
  relay: Relay | undefined
  /** The exchange that is being handled. Later ones wait behind it. */
  current: Exchange | undefined
  /** Of its latest statement. */
  database: LinkRequest['database']
  readonly openedAtMs = performance.now()
  /**
   * The trial's call that got a fault on this connection and may not have released it. Cleared when another call uses
   * it.
   */
  failedOrigin: Written['origin']
  private readonly owner: LinkOwner
  private queue: Promise<void>
  /** postgres.js sends the values of a statement only from the handler of the reply to its preparation. */
  private framesOfPreparation: Written['frames']
  private pending = 0
  private isClosed = false

  constructor(owner: LinkOwner, id: number, peer: Peer, connect: (client: Link) => Promise<Relay>) {
    this.owner = owner
    this.id = id
    this.peer = peer
    this.queue = connect(this).then((relay) => void (this.relay = relay))
  }

  get endOfCheck(): Promise<void> | undefined {
    return this.owner.endOfCheck
  }

  get greeting(): Buffer | undefined {
    return this.peer.greeting === undefined ? undefined : fromBase64(this.peer.greeting)
  }

  /** A worker that waits for a job is idle. */
  get isBusy(): boolean {
    return this.pending > 0 && this.current?.step?.form !== 'blocking'
  }

  /** `handle` executes a request and sends its reply. */
  written({ bytes, origin, frames: ownFrames }: Written, handle: (exchange: Exchange) => Promise<void>): void {
    if (origin?.id !== this.failedOrigin?.id) this.failedOrigin = undefined
    const arrivedMs = performance.now()
    this.enqueue(async (relay) => {
      for (const request of relay.split(fromBase64(bytes))) {
        this.database = request.database ?? this.database
        const ranked = [...request.steps].sort(
          (a, b) => STEP_EFFECTS.indexOf(b.effect) - STEP_EFFECTS.indexOf(a.effect),
        )
        const step = ranked.find(({ effect }) => effect !== 'routine')
        const frames = ownFrames ?? this.framesOfPreparation
        this.framesOfPreparation = step === undefined ? frames : undefined
        if (!this.isClosed) await handle((this.current = { link: this, request, step, origin, frames, arrivedMs }))
      }
      this.current = undefined
    })
  }

  send(bytes: Buffer): void {
    if (bytes.length > 0) this.owner.send({ type: 'data', socket: this.id, bytes: toBase64(bytes) })
  }

  end(): void {
    this.owner.send({ type: 'end', socket: this.id })
  }

  reset(): void {
    this.isClosed = true
    this.owner.send({ type: 'reset', socket: this.id })
  }

  /** What the client has written before is still executed, unless it would wait forever. */
  async close(): Promise<void> {
    if (this.pending > 0 && !this.isBusy) await this.relay?.close()
    this.enqueue(async (relay) => {
      this.isClosed = true
      await relay.close()
      this.end()
    })
    await this.queue
  }

  private enqueue(task: (relay: Relay) => Promise<void>): void {
    this.pending++
    this.queue = this.queue.then(() => task(this.relay!)).finally(() => this.pending--)
  }
}
