import type { NodeId } from '../../../sim/machine/machine.ts'
import { type Entity, isRefused } from '../../tables/entity.ts'
import { decodeCells } from '../batches/cells.ts'
import { outgoing } from '../batches/outgoing.ts'
import type { RefusedRows, Row } from '../declaration/pipeline.ts'
import { type Plan, REFUSED } from '../declaration/plan.ts'
import type { Batch, End } from '../batches/parcel.ts'
import { whenConfirmed } from '../worker/confirms.ts'
import { type SendBatch, LOST } from './messages.ts'
import { finish, servedOf } from './sessions.ts'
import type { Gateway, TakenBatch } from './state.ts'
import { attempt } from '../worker/attempt.ts'
import type { Published } from '../../broker/messages.ts'
import { countPublished, hold, isBacklogFull, takeHeld } from './backlog.ts'

/** Publishes a client's batch, or holds it while the broker has too much. */
export function takeBatch(gateway: Gateway, from: NodeId, message: SendBatch): void {
  const { client, state, ctx, options } = gateway
  const { backlog } = state
  if (refuseIfOver(gateway, from, message)) return
  servedOf(gateway, message.session).heardAtMs = ctx.now
  if (client.unconfirmed(state.broker).bytes + backlog.heldBytes > options.mostWaitingBytes) state.tally.putOff++
  else if (backlog.held.size > 0 || isBacklogFull(backlog)) hold(gateway, from, message)
  else publishBatch(gateway, from, message)
}

/** Publishes one held batch, and leaves the others to further events. */
export function releaseHeld(gateway: Gateway): void {
  const { backlog } = gateway.state
  const held = takeHeld(backlog)
  if (held === undefined) return
  if (!refuseIfOver(gateway, held.from, held.message)) publishBatch(gateway, held.from, held.message)
  if (backlog.held.size > 0) gateway.ctx.setTimer('backlog', 0)
}

function refuseIfOver({ state, ctx }: Gateway, from: NodeId, { session }: SendBatch): boolean {
  if (state.keeper.sessions.has(session)) return false
  // Clients send batches only after a session has opened, so an unknown one belongs to an earlier epoch.
  const reason = state.keeper.ended.get(session)?.reason ?? LOST
  ctx.send(from, { type: 'session.over', session, reason })
  return true
}

/** Validates and publishes a batch. It is acknowledged once the broker has confirmed all its messages. */
function publishBatch(gateway: Gateway, from: NodeId, message: SendBatch): void {
  const { client, state, ctx, options, rules } = gateway
  const { session, source, batch } = message
  const messages = attempt(
    () => options.guard(session, `${source} ${batch}`, () => messagesFor(gateway, message)),
    (reason) => void finish(gateway, session, reason),
  )
  if (messages === undefined) return
  const taken = { kind: 'taken', client: from, session, source, batch } as const
  whenConfirmed(state.confirms, messages, taken)
  client.publish(state.broker, ctx, messages)
  countPublished(gateway, messages)
  if (!rules.takesLast) tellTaken(gateway, taken)
}

function messagesFor(
  { plan, state }: Gateway,
  { session, source, batch, rows: bytes }: SendBatch,
): readonly Published[] {
  const entity = plan.sources.get(source)
  if (entity === undefined) throw new TypeError(`there is no table ${source}`)
  const rows = readRows(entity, bytes)
  if (rows === undefined) throw new TypeError(`batch ${batch} of ${source} is malformed`)
  const lane = { session, epoch: state.keeper.epoch, from: source, lane: 0 }
  const parcels = bytes.length === 0 ? endsOf(plan, lane, batch) : batchesOf(plan, lane, batch, rows)
  return parcels.flatMap((parcel) => outgoing(plan, parcel))
}

export function tellTaken({ ctx }: Gateway, { client, session, source, batch }: TakenBatch): void {
  ctx.send(client, { type: 'session.taken', session, source, batch })
}

type Lane = Pick<Batch, 'session' | 'epoch' | 'from' | 'lane'>

/** Builds one batch of valid rows and one of rejection counts. */
function batchesOf(plan: Plan, lane: Lane, sequence: number, { accepted, refused }: CheckedRows): readonly Batch[] {
  return [
    { kind: 'batch', ...lane, sequence, rows: accepted },
    { kind: 'batch', ...refusedLane(plan, lane), sequence, rows: refused },
  ]
}

/** Builds the end markers for a table and its rejected rows. */
function endsOf(plan: Plan, lane: Lane, batches: number): readonly End[] {
  return [
    { kind: 'end', ...lane, batches },
    { kind: 'end', ...refusedLane(plan, lane), batches },
  ]
}

function refusedLane({ sources }: Plan, lane: Lane): Lane {
  return { ...lane, from: REFUSED, lane: [...sources.keys()].indexOf(lane.from) }
}

interface CheckedRows {
  readonly accepted: readonly Row[]
  readonly refused: readonly RefusedRows[]
}

/** Parses a batch, or returns undefined if it is malformed. Empty bytes give no rows. */
function readRows(entity: Entity<Row>, bytes: Uint8Array): CheckedRows | undefined {
  const table = bytes.length === 0 ? [] : decodeCells(bytes, entity.columns.length)
  if (table === undefined) return undefined
  const accepted: Row[] = []
  const reasons = new Map<string, number>()
  for (const cells of table) {
    const row = entity.read(cells)
    if (isRefused(row)) reasons.set(row, (reasons.get(row) ?? 0) + 1)
    else accepted.push(row)
  }
  return { accepted, refused: [...reasons].map(([reason, count]) => ({ source: entity.name, reason, count })) }
}
