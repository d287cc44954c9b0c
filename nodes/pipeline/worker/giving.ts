import type { Published } from '../../broker/messages.ts'
import { type Batch, type End, nameOf } from '../batches/parcel.ts'
import { outgoing, passed, publishedTo } from '../batches/outgoing.ts'
import type { Row } from '../declaration/pipeline.ts'
import { gatewayQueue, type Step } from '../declaration/plan.ts'
import type { KeptSession } from '../keeping/keeper.ts'
import { beginEarly, beginResult, nextEarly, nextRows } from '../keeping/results.ts'
import { endSession, syncStore } from '../keeping/store.ts'
import { attempt } from './attempt.ts'
import { whenConfirmed } from './confirms.ts'
import type { Giving, Due, Worker } from './state.ts'

/** The maximum number of unconfirmed batches per result. */
const MAX_UNCONFIRMED = 32

/** Starts sending a stage's output once its input is complete. After a crash, it starts from the beginning. */
export function give(worker: Worker, step: Step, { session }: KeptSession): void {
  const name = `${step.name} ${session}`
  if (worker.state.giving.has(name)) return
  const giving = { result: undefined, nextBatch: 0, isWhole: false, unconfirmed: 0 }
  worker.state.giving.set(name, giving)
  if (step.passes) sendEarlyBatches(worker, step, session, giving)
  else sendResultBatches(worker, step, session, giving)
}

/** Joins and sends the batches that arrived before the table was complete, under their original ids. */
function sendEarlyBatches(worker: Worker, step: Step, session: string, giving: Giving): void {
  const { plan, state, ctx } = worker
  const kept = state.store.keepers.get(step.name)!.sessions.get(session)!
  while (!giving.isWhole && giving.unconfirmed < MAX_UNCONFIRMED) {
    const messages = attempt(
      () => {
        giving.result ??= beginEarly(ctx.disk, step, kept)
        const early = nextEarly(giving.result, ctx.disk)
        if (early === undefined) return []
        return worker.options.guard(session, `${step.name} ${nameOf(early)}`, () =>
          outgoing(plan, passed(step, early, kept.kept.merged)),
        )
      },
      (reason) => fail(worker, step, session, `${step.name}: ${reason}`),
    )
    if (messages === undefined) return
    giving.isWhole = messages.length === 0
    if (giving.isWhole) break
    giving.unconfirmed++
    publish(worker, messages, { kind: 'gave', stage: step.name, session })
  }
  // A crash can make this node send them again, but the receivers deduplicate them.
  if (giving.isWhole && giving.unconfirmed === 0) kept.kept.lists.delete(step.stage!.from)
}

function sendResultBatches(worker: Worker, step: Step, session: string, giving: Giving): void {
  const { plan, options, rules } = worker
  const { epoch } = worker.state.store.keepers.get(step.name)!
  const lane = { session, epoch, from: step.name, lane: rules.instanceOf(step, options.instance)! }
  const nextMessages = (): readonly Published[] => {
    const rows = resultRows(worker, step, session, giving)
    giving.isWhole = rows.length === 0
    const parcel: Batch | End = giving.isWhole
      ? { kind: 'end', ...lane, batches: giving.nextBatch }
      : { kind: 'batch', ...lane, sequence: giving.nextBatch++, rows }
    return outgoing(plan, parcel)
  }
  while (!giving.isWhole && giving.unconfirmed < MAX_UNCONFIRMED) {
    const messages = attempt(
      () => options.guard(session, `${step.name} result ${giving.nextBatch}`, nextMessages),
      (reason) => fail(worker, step, session, `${step.name}: ${reason}`),
    )
    if (messages === undefined) return
    giving.unconfirmed++
    publish(worker, messages, { kind: 'gave', stage: step.name, session })
  }
}

/** The next batch of a result. */
function resultRows({ state, ctx, options }: Worker, step: Step, session: string, giving: Giving): readonly Row[] {
  const kept = state.store.keepers.get(step.name)!.sessions.get(session)!
  giving.result ??= beginResult(ctx.disk, step, kept)
  return nextRows(giving.result, ctx.disk, step, options.rowsPerBatch)
}

function fail(worker: Worker, step: Step, session: string, reason: string): undefined {
  const { state, ctx } = worker
  state.giving.delete(`${step.name} ${session}`)
  endSession(state.store, ctx.disk, state.store.keepers.get(step.name)!, session, { reason, isNews: true })
  syncStore(state.store, ctx.disk)
  tellGateway(worker, step.name, session, reason)
}

/** Handles the confirm of an output batch. The stage's state is freed after the last one. */
export function gave(worker: Worker, stage: string, session: string): void {
  const { plan, state, ctx } = worker
  const name = `${stage} ${session}`
  const giving = state.giving.get(name)
  // The session may have ended meanwhile.
  if (giving === undefined) return
  giving.unconfirmed--
  const step = plan.steps.get(stage)!
  if (step.passes) {
    sendEarlyBatches(worker, step, session, giving)
    return
  }
  sendResultBatches(worker, step, session, giving)
  if (!giving.isWhole || giving.unconfirmed > 0) return
  state.giving.delete(name)
  const { store } = state
  endSession(store, ctx.disk, store.keepers.get(stage)!, session, { reason: 'done', isNews: false })
  syncStore(store, ctx.disk)
}

/** Reports a failed session to the gateway, which notifies the client and the other stages. */
export function tellGateway(worker: Worker, stage: string, session: string, reason: string): void {
  const { epoch } = worker.state.store.keepers.get(stage)!
  const message = publishedTo(gatewayQueue(worker.plan), { kind: 'over', session, epoch, reason })
  publish(worker, [message], { kind: 'told', stage, session })
}

/** Publishes messages and registers an action for when they are confirmed. */
export function publish({ client, state, ctx }: Worker, messages: readonly Published[], due: Due): void {
  whenConfirmed(state.confirms, messages, due)
  client.publish(state.broker, ctx, messages)
}
