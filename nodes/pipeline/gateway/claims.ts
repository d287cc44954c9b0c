import type { Delivery } from '../../broker/client/client.ts'
import type { Published } from '../../broker/messages.ts'
import { type Answer, encodeAnswer, readClaim, readReport } from '../fencing/claims.ts'
import { grant, isGranted, rivalsOf } from '../fencing/places.ts'
import { noteOwn, syncStore } from '../keeping/store.ts'
import { whenConfirmed } from '../worker/confirms.ts'
import { beginEpoch } from './epochs.ts'
import type { Gateway } from './state.ts'
import { acknowledge } from './parking.ts'

/** Grants or rejects a claim and notifies superseded workers. Also stores probe reports, and drops anything else. */
export function answerClaim(gateway: Gateway, delivery: Delivery): void {
  const { client, state, ctx, rules, plan, options } = gateway
  const { places, store, keeper } = state
  const claim = readClaim(delivery.body)
  if (claim === undefined) {
    const report = readReport(delivery.body)
    if (report !== undefined) state.probes.reports.set(report.inbox, report)
    acknowledge(gateway, [delivery])
    return
  }
  const standing = rules.standingOf(places, claim)
  const messages: Published[] = []
  if ((claim.layout ?? plan.layout) !== plan.layout) messages.push(answerTo(claim.inbox, { kind: 'mismatch' }))
  else if (standing === 'superseded') messages.push(answerTo(claim.inbox, { kind: 'superseded' }))
  else {
    for (const inbox of rivalsOf(places, claim, standing)) messages.push(answerTo(inbox, { kind: 'superseded' }))
    // Start the epoch before recording the grant, so that after a crash the redelivered claim does so again.
    if (standing === 'replaces' || claim.epoch > keeper.epoch)
      beginEpoch(gateway, Math.max(claim.epoch, keeper.epoch) + 1)
    // Probes must find the current inbox after a restart too.
    const hasMoved = options.selfChecks && claim.queues.some((queue) => places.get(queue)?.inbox !== claim.inbox)
    const hasChanged = !isGranted(places, claim) || hasMoved
    grant(places, claim)
    if (hasChanged) {
      noteOwn(store, ctx.disk, places)
      syncStore(store, ctx.disk)
    }
    messages.push(answerTo(claim.inbox, { kind: 'granted', epoch: keeper.epoch }))
  }
  whenConfirmed(state.confirms, messages, { kind: 'answered', claim: delivery })
  client.publish(state.broker, ctx, messages)
}

/** Builds a reply to a worker. It is not mandatory, because the inbox disappears with the worker's connection. */
export function answerTo(inbox: string, answer: Answer): Published {
  const epoch = answer.kind === 'granted' ? ` ${answer.epoch}` : ''
  const messageId = `${inbox} ${answer.kind}${epoch}`
  return { exchange: '', routingKey: inbox, messageId, body: encodeAnswer(answer), transient: true, mandatory: false }
}
