import type { HistoryRecorder, PlainData } from '../machine/machine.ts'
import { crc32 } from '../encoding/checksum.ts'
import type { PastOperation } from './past.ts'
import { TRACE_KINDS, type Trace, type TraceEvent, type TraceNote } from './trace.ts'
import type { IoRecord } from './io.ts'

const CHECKPOINT_EVERY = 64

/**
 * The rolling 64-bit hash over every event's metadata and the bytes that programs send, with checkpoints, and an optional hash of contents event by
 * event. Two lanes of 32 bits, as JavaScript has no fast 64-bit integers.
 */
export class TraceHash {
  events = 0
  private a = 0x9e3779b9 | 0
  private b = 0x85ebca6b | 0
  /** The first 32 bits of the hash, saved after every 64 events. */
  readonly checkpoints: number[] = []
  /** A hash of each event's inputs and outputs, indexed by event number minus one. Kept only with `verify`. */
  readonly contents: number[] | undefined

  constructor(withContents: boolean) {
    this.contents = withContents ? [] : undefined
  }

  add(atUs: number, kind: number, node: number, label: number, number: number): void {
    const place = (kind << 24) ^ (node << 12) ^ label
    let a = Math.imul(this.a ^ atUs, 0x9e3779b1)
    a = Math.imul(a ^ (a >>> 15) ^ place, 0x85ebca77)
    this.a = Math.imul(a ^ (a >>> 13) ^ number, 0xc2b2ae3d)
    let b = Math.imul(this.b ^ place, 0x27d4eb2f)
    b = Math.imul(b ^ (b >>> 16) ^ number, 0x165667b1)
    this.b = Math.imul(b ^ (b >>> 14) ^ atUs, 0x9e3779b1)
    this.contents?.push(this.a)
    if (++this.events % CHECKPOINT_EVERY === 0) this.checkpoints.push(this.a)
  }

  addBytes(bytes: Uint8Array): void {
    const checksum = crc32(bytes)
    this.a = Math.imul(this.a ^ checksum, 0x9e3779b1)
    this.b = Math.imul(this.b ^ checksum, 0x27d4eb2f)
  }

  addContent(hash: number): void {
    if (this.contents === undefined || this.events === 0) return
    this.contents[this.events - 1] = Math.imul(this.contents[this.events - 1]! ^ hash, 0x9e3779b1)
  }

  /** 16 hex digits. */
  get hex(): string {
    return hex(this.a ^ (this.a >>> 16)) + hex(this.b ^ (this.b >>> 16))
  }
}

/** The optional fields of an event. */
export type EventDetails = Partial<Pick<TraceEvent, 'reason' | 'ending' | 'fault' | 'operation'>>

/** 8 hex digits of a 32-bit number. */
export function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0')
}

/** Records the full trace when the `trace` option is set. */
export class TraceRecorder {
  private readonly events: (Omit<TraceEvent, 'notes' | 'io' | 'wrote'> & {
    notes: TraceNote[]
    wrote?: boolean
    io?: IoRecord[]
  })[] = []

  /** `kind` is a number of `Kind`. */
  add(kind: number, event: Omit<TraceEvent, 'notes' | 'io' | 'kind'>): void {
    this.events.push({ kind: TRACE_KINDS[kind]!, ...event, notes: [] })
  }

  note(event: string, detail: PlainData): void {
    this.events.at(-1)?.notes.push(detail === undefined ? { event } : { event, detail })
  }

  wrote(): void {
    const event = this.events.at(-1)
    if (event !== undefined) event.wrote = true
  }

  io(record: IoRecord): void {
    const event = this.events.at(-1)
    if (event !== undefined) (event.io ??= []).push(record)
  }

  /** Drops all events but the latest, which may still get notes. */
  forget(): void {
    this.events.splice(0, this.events.length - 1)
  }

  trace(nodes: readonly string[]): Trace {
    return { nodes, events: this.events }
  }
}

/** A recorded client operation, in the form that the history checkers accept. */
export interface RecordedOperation {
  readonly id: number
  readonly process: string
  readonly input: PlainData
  readonly invokedAtMs: number
  readonly invokedAtEvent: number
  returnedAtMs: number
  returnedAtEvent: number | undefined
  outcome: 'ok' | 'fail' | 'info'
  output: PlainData
  /** True for a failure whose `output` is checked. */
  observed?: boolean
  reason: string | undefined
}

/** The parts of the world that the history uses: the global clock and event numbering. */
export interface HistoryHost {
  readonly nowUs: number
  /** Records the event and returns its number. */
  operationEvent(
    kind: 'invoke' | 'return',
    node: number,
    operation: number,
    body: PlainData,
    reason: string | undefined,
  ): number
}

/** One node's history recorder, which is also notified of crashes. */
export interface NodeRecorder extends HistoryRecorder {
  crash(): void
}

/** A recorder's state for one node. */
interface Client {
  generation: number
  /** The operations invoked since the node's last crash. */
  readonly invoked: RecordedOperation[]
}

function isPending({ returnedAtEvent, reason }: RecordedOperation): boolean {
  return returnedAtEvent === undefined && reason === undefined
}

/**
 * The history of all clients, timed by the global clock. After an operation with an unknown outcome, a client continues
 * under a new process name, because a process may have only one pending operation.
 */
export class HistoryBook {
  readonly operations: RecordedOperation[] = []
  /** Indexed by operation number. */
  private readonly begun: RecordedOperation[] = []
  /** Stored in a field because savepoints cannot reach state that is held only by closures. */
  private readonly clients: Client[] = []
  private readonly host: HistoryHost

  /** Operations from before the simulation come first. Each gets its own process and a negative id. */
  constructor(host: HistoryHost, past: readonly PastOperation[]) {
    this.host = host
    for (const [place, { input, outcome, output }] of past.entries()) {
      this.operations.push({
        id: -1 - place,
        process: `before ${place + 1}`,
        input,
        invokedAtMs: -2,
        invokedAtEvent: 0,
        returnedAtMs: outcome === 'ok' ? -1 : Infinity,
        returnedAtEvent: outcome === 'ok' ? 0 : undefined,
        outcome,
        output,
        reason: undefined,
      })
    }
  }

  recorderFor(node: { readonly id: string; readonly index: number }): NodeRecorder {
    const client: Client = { generation: 1, invoked: [] }
    this.clients.push(client)
    const end = (operation: number, outcome: 'ok' | 'fail' | 'info', output: PlainData, reason?: string): void => {
      const record = this.begun[operation]
      if (record === undefined || !isPending(record))
        throw new Error(`operation ${operation} ended as ${outcome}, but it is not under way`)
      record.outcome = outcome
      record.output = output
      record.reason = reason
      record.returnedAtEvent = this.host.operationEvent('return', node.index, operation, output, reason ?? outcome)
      record.returnedAtMs = outcome === 'info' ? Infinity : this.host.nowUs / 1000
      if (outcome === 'info') client.generation++
    }
    return {
      begun: (operation) => this.begun[operation] !== undefined,
      elapsedMs: () => this.host.nowUs / 1000,
      invoke: (operation, input) => {
        if (this.begun[operation] !== undefined) throw new Error(`operation ${operation} was invoked twice`)
        const { generation } = client
        const record: RecordedOperation = {
          id: operation,
          process: generation === 1 ? node.id : `${node.id}/${generation}`,
          input,
          invokedAtMs: this.host.nowUs / 1000,
          invokedAtEvent: this.host.operationEvent('invoke', node.index, operation, input, undefined),
          returnedAtMs: Infinity,
          returnedAtEvent: undefined,
          outcome: 'info',
          output: undefined,
          reason: undefined,
        }
        this.operations.push(record)
        this.begun[operation] = record
        client.invoked.push(record)
      },
      ok: (operation, output) => end(operation, 'ok', output),
      fail: (operation, reason, result) => {
        end(operation, 'fail', result?.observed, reason)
        if (result !== undefined) this.begun[operation]!.observed = true
      },
      info: (operation, reason) => end(operation, 'info', undefined, reason),
      crash: () => {
        const mine = client.invoked.splice(0).filter(isPending)
        for (const record of mine) record.reason = 'the client crashed'
        if (mine.length > 0) client.generation++
      },
    }
  }
}
