import type { Machine } from '../../../sim/machine/machine.ts'
import { brokerClient, type BrokerEvent, type ConsumerOptions, type Delivery } from '../../broker/client/client.ts'
import type { BrokerMessage } from '../../broker/messages.ts'
import type { Pipeline } from '../declaration/pipeline.ts'
import { ANSWERS, gatewayQueue, type Plan, planOf, queueOf, type Step, topologyOf } from '../declaration/plan.ts'
import { endSession, openStore, syncStore, toldEnding } from '../keeping/store.ts'
import { type Rules, correctRules } from '../rules.ts'
import { claimPlace, hearOfPlace, latestEpoch, startOver } from './claiming.ts'
import { confirmed, newConfirms } from './confirms.ts'
import { publish, gave, give, tellGateway } from './giving.ts'
import { PIPELINE_DEFAULTS, timingsOf } from './options.ts'
import type { Worker, WorkerContext, WorkerOptions, WorkerState, WorkerTimer } from './state.ts'
import { newPlace } from './place.ts'
import { passOn, takeIn } from './taking.ts'
import { adoptLayout } from '../keeping/layout.ts'
import { acknowledge, mustPark, park, parkUnacknowledged, recoverParking, takeParked } from './parking.ts'

/**
 * Creates a worker that runs one instance of each stage. It acknowledges a batch only once the result is on its disk or
 * confirmed by the broker, so it can crash at any time.
 */
export function pipelineWorker(
  pipeline: Pipeline,
  configuration: WorkerOptions,
  overrides: Partial<Rules> = {},
): Machine<WorkerState, BrokerMessage, WorkerTimer> {
  const options = { ...PIPELINE_DEFAULTS, ...configuration }
  const { broker, instance, prefetch, deliveryLimit } = options
  const plan = planOf(pipeline)
  const rules = { ...correctRules, ...overrides }
  const steps = stepsOf(plan, options, rules)
  const places = steps.filter(({ keeps }) => keeps).map((step) => queueOf(plan, step, rules.instanceOf(step, instance)))
  const consumers = steps.map((step): ConsumerOptions => {
    return { consumer: step.name, queue: queueOf(plan, step, rules.instanceOf(step, instance)), prefetch }
  })
  const client = brokerClient({
    broker,
    topology: topologyOf(plan, deliveryLimit),
    consumers,
    inbox: `${plan.name}.inbox`,
    ...timingsOf(options),
  })
  const queues = consumers.map(({ queue }) => queue)
  const workerOf = (state: WorkerState, ctx: WorkerContext): Worker => ({
    plan,
    places,
    queues,
    options,
    rules,
    client,
    state,
    ctx,
  })

  return {
    start: (ctx) => {
      const keeping = steps.filter((step) => step.keeps)
      const state: WorkerState = {
        store: openStore(ctx, keeping, options),
        place: newPlace(),
        broker: client.start(ctx),
        confirms: newConfirms(),
        giving: new Map(),
        parking: recoverParking(ctx.disk),
        tally: { received: 0, duplicates: 0, late: 0, redelivered: 0, recovered: 0, forgotten: 0, parked: 0 },
      }
      if (options.selfChecks) adoptLayout(ctx.disk, plan, true, () => startOver(workerOf(state, ctx)))
      for (const step of keeping) resume(workerOf(state, ctx), step)
      ctx.setTimer('idle', options.idleMs / 4)
      return state
    },
    onMessage: (state, ctx, from, message) => {
      if (client.isMessage(message))
        onBrokerEvent(workerOf(state, ctx), client.onMessage(state.broker, ctx, from, message))
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'idle') endIdle(workerOf(state, ctx))
      else if (timer === 'parked') resumeParked(workerOf(state, ctx))
      else onBrokerEvent(workerOf(state, ctx), client.onTimer(state.broker, ctx, timer))
    },
    onPeer: (state, ctx, peer, status) =>
      onBrokerEvent(workerOf(state, ctx), client.onPeer(state.broker, ctx, peer, status)),
  }
}

function stepsOf({ steps }: Plan, { instance, stages }: WorkerOptions, rules: Rules): readonly Step[] {
  const unknown = stages?.find((name) => !steps.has(name))
  if (unknown !== undefined) throw new TypeError(`there is no stage ${unknown}`)
  return [...steps.values()].filter(
    (step) =>
      step.stage !== undefined &&
      rules.instanceOf(step, instance) !== undefined &&
      (stages?.includes(step.name) ?? true),
  )
}

/** Resumes the work that a crash interrupted. */
function resume(worker: Worker, step: Step): void {
  const { state, rules } = worker
  const { sessions, ended } = state.store.keepers.get(step.name)!
  for (const session of sessions.values()) {
    state.tally.recovered++
    if (rules.isComplete(session, step)) give(worker, step, session)
  }
  for (const [session, { reason, isNews }] of ended) if (isNews) tellGateway(worker, step.name, session, reason)
}

function onBrokerEvent(worker: Worker, event: BrokerEvent | undefined): void {
  if (event === undefined) return
  if (event.event === 'connected') claimPlace(worker, latestEpoch(worker))
  if (event.event === 'delivered') onDelivered(worker, event.consumer, event.deliveries)
  if (event.event === 'confirmed') onConfirmed(worker, event.messageIds)
  if (mustPark(worker)) parkUnacknowledged(worker)
  else resumeParked(worker)
}

function onDelivered(worker: Worker, consumer: string, deliveries: readonly Delivery[]): void {
  const { plan, state, ctx, client, rules } = worker
  if (!rules.acknowledgesLast) client.ack(state.broker, ctx, deliveries)
  const step = plan.steps.get(consumer)
  if (step === undefined) {
    for (const [name, waiting] of hearOfPlace(worker, deliveries)) take(worker, plan.steps.get(name)!, waiting)
  } else if (step.passes && mustPark(worker)) {
    // The output of these batches could only pile up in memory while the broker blocks this worker.
    const left = park(
      worker,
      deliveries.map((delivery) => ({ step: consumer, delivery })),
    )
    take(
      worker,
      step,
      left.map(({ delivery }) => delivery),
    )
  } else take(worker, step, deliveries)
}

function onConfirmed(worker: Worker, messageIds: readonly string[]): void {
  const { state, ctx } = worker
  for (const due of confirmed(state.confirms, messageIds)) {
    if (due.kind === 'acknowledge') acknowledge(worker, [due.delivery])
    else if (due.kind === 'gave') gave(worker, due.stage, due.session)
    else if (due.kind === 'told') toldEnding(state.store, ctx.disk, state.store.keepers.get(due.stage)!, due.session)
  }
}

function resumeParked(worker: Worker): void {
  const { plan, state } = worker
  for (const { step: name, delivery } of takeParked(worker)) {
    const step = plan.steps.get(name)
    if (name === ANSWERS) {
      const report = {
        exchange: '',
        routingKey: gatewayQueue(plan),
        messageId: delivery.messageId,
        body: delivery.body,
      }
      publish(worker, [report], { kind: 'acknowledge', step: name, delivery })
    } else if (step !== undefined && (!step.keeps || state.store.keepers.has(name))) take(worker, step, [delivery])
    // The layout has changed, and so all sessions have restarted.
    else acknowledge(worker, [delivery])
  }
}

function take(worker: Worker, step: Step, deliveries: readonly Delivery[]): void {
  worker.state.tally.received += deliveries.length
  const keeper = worker.state.store.keepers.get(step.name)
  if (keeper === undefined) passOn(worker, step, deliveries)
  else takeIn(worker, step, keeper, deliveries)
}

/** Expires idle sessions. Normally the gateway ends them, so this matters only if it is gone. */
function endIdle(worker: Worker): void {
  const { state, ctx, options } = worker
  for (const [stage, keeper] of state.store.keepers) {
    const idle = [...keeper.sessions.values()].filter(
      ({ session, heardAtMs }) => ctx.now - heardAtMs >= options.idleMs && !state.giving.has(`${stage} ${session}`),
    )
    const reason = `${stage}: no batch came for too long`
    for (const { session } of idle) endSession(state.store, ctx.disk, keeper, session, { reason, isNews: true })
    syncStore(state.store, ctx.disk)
    for (const { session } of idle) tellGateway(worker, stage, session, reason)
  }
  ctx.setTimer('idle', options.idleMs / 4)
}
