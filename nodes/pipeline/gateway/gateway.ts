import type { Machine } from '../../../sim/machine/machine.ts'
import { brokerClient, type BrokerEvent, type Delivery } from '../../broker/client/client.ts'
import { publishedTo } from '../batches/outgoing.ts'
import { type Parcel, readParcel } from '../batches/parcel.ts'
import type { Pipeline } from '../declaration/pipeline.ts'
import { ANSWERS, gatewayQueue, planOf, topologyOf } from '../declaration/plan.ts'
import { count, type KeptSession } from '../keeping/keeper.ts'
import { writeRun } from '../keeping/runs.ts'
import type { Places } from '../fencing/places.ts'
import { makeRoom, openStore, toldEnding } from '../keeping/store.ts'
import { confirmed, newConfirms, whenConfirmed } from '../worker/confirms.ts'
import { PIPELINE_DEFAULTS, timingsOf } from '../worker/options.ts'
import { answerClaim } from './claims.ts'
import { releaseHeld, takeBatch, tellTaken } from './intake.ts'
import type { PipelineMessage } from './messages.ts'
import { beginEpoch, tellEpoch, checkLayout } from './epochs.ts'
import { answer, endLeft, finish, left, openFor, sendLate, tellStages, sendStatus } from './sessions.ts'
import type { Gateway, GatewayContext, GatewayOptions, GatewayState, GatewayTimer } from './state.ts'
import { correctRules, type Rules } from '../rules.ts'
import { inspectBroker, newProbes, onInspection, onTablesSent, trackBroker } from './probes.ts'
import { limitMemory, measure } from '../keeping/memory.ts'
import { attempt } from '../worker/attempt.ts'
import { DISK_IS_FULL } from '../keeping/room.ts'
import { adaptBacklog, isBacklogFull, measureBacklog, newBacklog, onMeasurement } from './backlog.ts'
import { readParked, recoverParked } from '../keeping/parked.ts'
import { acknowledge, parkUnanswered } from './parking.ts'

const MIB = 1024 * 1024
export const GATEWAY_DEFAULTS = {
  ...PIPELINE_DEFAULTS,
  mostSessions: 5,
  probeMs: 5_000,
  resumeWithinMs: 60_000,
  partLength: MIB,
  mostWaitingBytes: 64 * MIB,
  maxBacklogBytes: 32 * MIB,
} satisfies Partial<GatewayOptions>

/**
 * Creates the gateway, which accepts uploads from several clients and returns their answers. A pipeline has one.
 */
export function pipelineGateway(
  pipeline: Pipeline,
  configuration: GatewayOptions,
  overrides: Partial<Rules> = {},
): Machine<GatewayState, PipelineMessage, GatewayTimer> {
  const options = { ...GATEWAY_DEFAULTS, ...configuration }
  const plan = planOf(pipeline)
  const step = plan.steps.get(ANSWERS)!
  const client = brokerClient({
    broker: options.broker,
    topology: topologyOf(plan, options.deliveryLimit),
    consumers: [{ consumer: ANSWERS, queue: gatewayQueue(plan), prefetch: options.prefetch }],
    ...timingsOf(options),
  })
  const rules = { ...correctRules, ...overrides }
  const gatewayOf = (state: GatewayState, ctx: GatewayContext): Gateway => ({
    plan,
    step,
    options,
    rules,
    client,
    state,
    ctx,
  })

  return {
    start: (ctx) => {
      const store = openStore(ctx, [step], options)
      const keeper = store.keepers.get(ANSWERS)!
      const { nextNumber, numbers } = recoverParked(ctx.disk)
      const state: GatewayState = {
        store,
        keeper,
        places: (store.own as Places | undefined) ?? new Map(),
        broker: client.start(ctx),
        confirms: newConfirms(),
        served: new Map(),
        probes: newProbes(options.selfChecks ? ctx.disk : undefined),
        backlog: newBacklog(options.maxBacklogBytes),
        parked: { nextNumber },
        tally: { refused: 0, aborted: 0, recovered: keeper.sessions.size, putOff: 0, duplicates: 0 },
      }
      const gateway = gatewayOf(state, ctx)
      if (options.selfChecks) checkLayout(gateway)
      if (keeper.epoch === 0) beginEpoch(gateway, rules.firstEpoch(ctx.random))
      else tellEpoch(gateway)
      resume(gateway)
      for (const number of numbers) collect(gateway, [readParked(ctx.disk, number).delivery])
      ctx.setTimer('left', options.resumeWithinMs / 4)
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const gateway = gatewayOf(state, ctx)
      if (client.isMessage(message)) {
        onBrokerEvent(gateway, client.onMessage(state.broker, ctx, from, message))
        if (from !== options.broker) return
        onInspection(gateway, message)
        onMeasurement(gateway, message)
      } else if (message.type === 'session.open') openFor(gateway, from, message)
      else if (message.type === 'session.batch') takeBatch(gateway, from, message)
      else if (message.type === 'session.leave') left(gateway, from, message)
      else if (message.type === 'session.sent') onTablesSent(gateway, message)
      else if (message.type === 'session.inspect') sendStatus(gateway, from, message.session)
    },
    onTimer: (state, ctx, timer) => {
      const gateway = gatewayOf(state, ctx)
      if (timer === 'parts') sendLate(gateway)
      else if (timer === 'probe') inspectBroker(gateway)
      else if (timer === 'backlog') (isBacklogFull(state.backlog) ? measureBacklog : releaseHeld)(gateway)
      else if (timer === 'left') {
        endLeft(gateway)
        ctx.setTimer('left', options.resumeWithinMs / 4)
      } else onBrokerEvent(gateway, client.onTimer(state.broker, ctx, timer))
    },
    onPeer: (state, ctx, peer, status) =>
      onBrokerEvent(gatewayOf(state, ctx), client.onPeer(state.broker, ctx, peer, status)),
  }
}

/** Resumes the work that a crash interrupted. */
function resume(gateway: Gateway): void {
  const { step, state, rules } = gateway
  const { sessions, ended } = state.keeper
  for (const session of sessions.values()) if (rules.isComplete(session, step)) answer(gateway, session)
  for (const [session, { reason, isNews }] of ended) if (isNews) tellStages(gateway, session, reason)
}

function onBrokerEvent(gateway: Gateway, event: BrokerEvent | undefined): void {
  const { state, ctx } = gateway
  if (event === undefined) return
  trackBroker(gateway, event)
  adaptBacklog(gateway, event)
  if (event.event === 'delivered') collect(gateway, event.deliveries)
  parkUnanswered(gateway)
  if (event.event !== 'confirmed') return
  for (const due of confirmed(state.confirms, event.messageIds)) {
    if (due.kind === 'answered') acknowledge(gateway, [due.claim])
    else if (due.kind === 'told') toldEnding(state.store, ctx.disk, state.keeper, due.session)
    else tellTaken(gateway, due)
  }
}

/** Spills a sorted result's rows to disk when too many are in memory. */
function spillSorted(
  { plan, options, state, ctx }: Gateway,
  session: KeptSession,
  from: string,
  rowsInMemory: number,
): void {
  for (const one of Object.values(plan.answers)) {
    const rows = session.kept.lists.get(one.from) ?? []
    // Under memory pressure the limit is 0, and every sorted answer spills.
    if (one.from !== from && rowsInMemory > 0) continue
    if (!('compare' in one) || rows.length <= rowsInMemory) continue
    options.guard(session.session, `${one.from} sort`, () => rows.sort(one.compare))
    writeRun(state.store, ctx.disk, state.keeper, session, one.from, rows)
  }
}

/**
 * The notice that a session or an epoch has ended can reach the delivery limit like a batch. Without it, a stage would keep
 * the session until it expires. Returns whether the delivery was such a notice; it is acknowledged once it is sent again.
 */
function resendDeadNotice({ client, state, ctx }: Gateway, delivery: Delivery, parcel: Parcel): boolean {
  const isNotice = parcel.kind === 'over' || parcel.kind === 'epoch'
  if (delivery.death === undefined || !isNotice || parcel.epoch !== state.keeper.epoch) return false
  const messages = [publishedTo(delivery.death.queue, parcel)]
  whenConfirmed(state.confirms, messages, { kind: 'answered', claim: delivery })
  client.publish(state.broker, ctx, messages)
  return true
}

/** Handles the gateway's queue: result batches, session failures and workers' claims. */
function collect(gateway: Gateway, deliveries: readonly Delivery[]): void {
  const { step, rules, state, ctx } = gateway
  const { keeper } = state
  const touched = new Set<KeptSession>()
  const failed = new Map<string, string>()
  const others: Delivery[] = []
  const resent: Delivery[] = []
  for (const delivery of deliveries) {
    const parcel = readParcel(delivery.body)
    if (parcel === undefined) others.push(delivery)
    else if (resendDeadNotice(gateway, delivery, parcel)) resent.push(delivery)
    if (parcel === undefined || parcel.kind === 'epoch') continue
    const session = keeper.sessions.get(parcel.session)
    // The session has ended or belongs to an earlier epoch.
    if (session === undefined || parcel.epoch !== keeper.epoch) continue
    const { death } = delivery
    if (parcel.kind === 'over') failed.set(parcel.session, parcel.reason)
    else if (death !== undefined) failed.set(parcel.session, `a batch reached the delivery limit in ${death.queue}`)
    else if (rules.isKnown(session, parcel, delivery)) state.tally.duplicates++
    else if (!makeRoom(state.store, ctx.disk, delivery.body.length))
      failed.set(parcel.session, `${ANSWERS}: ${DISK_IS_FULL}`)
    else {
      count(step, session, parcel)
      rules.note(state.store, ctx.disk, keeper, parcel, delivery.body)
      measure(session, parcel, delivery.body.length)
      attempt(
        () => limitMemory(session, gateway.options, (rows) => spillSorted(gateway, session, parcel.from, rows)),
        (reason) => void failed.set(parcel.session, `${ANSWERS}: ${reason}`),
      )
      touched.add(session)
    }
  }
  rules.makeDurable(state.store, ctx.disk)
  for (const [session, reason] of failed) finish(gateway, session, reason)
  const waiting = [...others, ...resent]
  acknowledge(gateway, waiting.length === 0 ? deliveries : deliveries.filter((one) => !waiting.includes(one)))
  for (const session of touched)
    if (keeper.sessions.has(session.session) && rules.isComplete(session, step)) answer(gateway, session)
  for (const delivery of others) answerClaim(gateway, delivery)
}
