import type { Context, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { sha1 } from '../../ring/sha1.ts'
import { appendRecord, type Journal, syncJournal } from '../../storage/journal.ts'
import { come, hasCome, newProgress, type Progress, isWhole } from '../batches/progress.ts'
import type { GatewayMessage, PipelineMessage, SendBatch } from '../gateway/messages.ts'
import type { ClientBatch } from './uploads.ts'

/** The client side of a resumable session, shared by all client implementations. */
export interface Session {
  readonly name: string
  /** Digests of the batches sent before a crash, by id. A resumed upload must repeat the same rows. */
  readonly givenBefore: Map<string, string>
  /** The batches that the gateway has acknowledged, by source, including before a crash. */
  readonly taken: Map<string, Progress>
  /** The unacknowledged batches by id, in order. */
  readonly waiting: Map<string, SendBatch>
  /** Whether the gateway is connected and has opened the session. */
  isOpen: boolean
  /** The oldest unacknowledged batch at the last keep-alive. If it is unchanged at the next, the batches are resent. */
  firstWhenAsked: string | undefined
  /** The number of result parts that the client has stored (`part`) and received (`heard`). */
  part: number
  heard: number
  /** Set while the client waits for the gateway to confirm that it has left. */
  leaving: { readonly hasAnswers: boolean } | null
}

export interface SessionOptions {
  readonly gateway: NodeId
  /** The interval of keep-alives and retransmissions. */
  readonly askEveryMs: Millis
  /** Hashes a batch. Default: SHA-1. */
  readonly digest?: (rows: Uint8Array) => string
}

/** What a session needs from its owning machine. */
export interface SessionMeans {
  readonly options: SessionOptions
  readonly journal: Journal
  readonly ctx: Pick<Context<PipelineMessage, 'ask'>, 'send' | 'setTimer' | 'disk'>
}

/** A session's journal records. */
export type SessionRecord =
  | { readonly kind: 'given'; readonly source: string; readonly batch: number; readonly digest: string }
  | { readonly kind: 'taken'; readonly source: string; readonly batch: number }

export function newSession(name: string): Session {
  return {
    name,
    givenBefore: new Map(),
    taken: new Map(),
    waiting: new Map(),
    isOpen: false,
    firstWhenAsked: undefined,
    part: 0,
    heard: 0,
    leaving: null,
  }
}

export function replaySession(session: Session, record: SessionRecord): void {
  if (record.kind === 'given') session.givenBefore.set(nameOf(record), record.digest)
  else come(progressOf(session, record.source), record.batch)
}

/** Sends a keep-alive, or repeats the request to leave. */
export function ask({ name: session, part, taken, leaving }: Session, { options, ctx }: SessionMeans): void {
  const { gateway, askEveryMs } = options
  if (leaving === null) ctx.send(gateway, { type: 'session.open', session, part, isBegun: taken.size > 0 })
  else ctx.send(gateway, { type: 'session.leave', session, ...leaving })
  ctx.setTimer('ask', askEveryMs)
}

/**
 * Sends a batch and retries until it is acknowledged. Returns `taken` if that happened before a crash, or `other` if
 * different rows were sent under this id, in which case the session cannot continue.
 */
export function give(session: Session, owner: SessionMeans, batch: ClientBatch): 'waits' | 'taken' | 'other' {
  const { options, journal, ctx } = owner
  const name = nameOf(batch)
  const digest = (options.digest ?? sha1)(batch.rows)
  const before = session.givenBefore.get(name)
  if (before !== undefined && before !== digest) return 'other'
  // The empty batch that ends a table counts too.
  if (batch.rows.length === 0) progressOf(session, batch.source).batches = batch.batch + 1
  if (hasCome(progressOf(session, batch.source), batch.batch)) return 'taken'
  if (before === undefined) {
    note(owner, { kind: 'given', source: batch.source, batch: batch.batch, digest })
    syncJournal(journal, ctx.disk)
  }
  const message: SendBatch = { type: 'session.batch', session: session.name, ...batch }
  session.waiting.set(name, message)
  if (session.isOpen) ctx.send(options.gateway, message)
  return 'waits'
}

/** Acknowledges the earlier result parts and requests this one. Ignored unless it is the next part to receive. */
export function goOnFrom(session: Session, owner: SessionMeans, part: number): void {
  if (part !== session.heard) return
  session.part = part
  ask(session, owner)
}

/** Ends the session and frees its slot on the gateway. */
export function leave(session: Session, owner: SessionMeans, hasAnswers: boolean): void {
  session.leaving = { hasAnswers }
  ask(session, owner)
}

/** Handles a gateway message. Returns it for the owning machine, unless it is a duplicate. */
export function hear(session: Session, owner: SessionMeans, message: GatewayMessage): GatewayMessage | undefined {
  switch (message.type) {
    case 'session.opened':
      opened(session, owner)
      return message
    case 'session.status': {
      const sources = [...session.taken].filter(([, progress]) => isWhole(progress)).map(([source]) => source)
      if (sources.length > 0)
        owner.ctx.send(owner.options.gateway, { type: 'session.sent', session: session.name, sources })
      return message
    }
    case 'session.taken':
      if (!session.waiting.delete(nameOf(message))) return undefined
      come(progressOf(session, message.source), message.batch)
      note(owner, { kind: 'taken', source: message.source, batch: message.batch })
      return message
    case 'session.answers':
      if (message.part !== session.heard || !session.isOpen || session.leaving !== null) return undefined
      session.heard++
      return message
    default:
      return message
  }
}

/** Handles a change in the connection to the gateway. */
export function reconnected(session: Session, owner: SessionMeans, status: 'up' | 'down'): void {
  session.isOpen = false
  if (status === 'up') ask(session, owner)
}

function opened(session: Session, { options, ctx }: SessionMeans): void {
  const [first] = session.waiting.keys()
  const isStuck = first !== undefined && first === session.firstWhenAsked
  session.firstWhenAsked = first
  if (!session.isOpen || isStuck) for (const batch of session.waiting.values()) ctx.send(options.gateway, batch)
  session.isOpen = true
}

function nameOf({ source, batch }: Pick<SendBatch, 'source' | 'batch'>): string {
  return `${source} ${batch}`
}

function progressOf({ taken }: Session, source: string): Progress {
  let known = taken.get(source)
  if (known === undefined) taken.set(source, (known = newProgress()))
  return known
}

function note({ journal, ctx }: SessionMeans, record: SessionRecord): void {
  appendRecord(journal, ctx.disk, record)
}
