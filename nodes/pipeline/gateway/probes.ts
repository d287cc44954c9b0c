import type { Disk } from '../../../sim/machine/machine.ts'
import type { BrokerEvent } from '../../broker/client/client.ts'
import type { BrokerReply } from '../../broker/messages.ts'
import { readAtomically, writeAtomically } from '../../storage/atomic-file.ts'
import { gatewayQueue, topologyOf } from '../declaration/plan.ts'
import { answerTo } from './claims.ts'
import { beginEpoch } from './epochs.ts'
import { LOST, type TablesSent } from './messages.ts'
import { finish } from './sessions.ts'
import type { Gateway, Probes } from './state.ts'
import { SILENT_ROUNDS } from './status.ts'

/** The request id for inspecting queues. It is above the ids of the broker client's own requests. */
const INSPECTION_ID = 1_000_000
const MARKER_PATH = 'marker'
const IDLE_ROUNDS = 2

export function newProbes(disk: Disk | undefined): Probes {
  return {
    round: 0,
    queues: [],
    reports: new Map(),
    idleAt: null,
    brokerProblem: 'the gateway has not connected to the broker yet',
    hasMarker: disk !== undefined && readAtomically(disk, MARKER_PATH) === true,
    brokerLosses: 0,
    stalledSessions: 0,
  }
}

/** Starts a round of self-checks. Redeclaring queues is how AMQP reports their lengths. */
export function inspectBroker({ plan, options, state, ctx }: Gateway): void {
  if (!options.selfChecks) return
  ctx.setTimer('probe', options.probeMs)
  if (state.probes.brokerProblem !== null) return
  const queues = [{ queue: `${plan.name}.self-check` }, ...topologyOf(plan, options.deliveryLimit).queues!]
  ctx.send(options.broker, { type: 'topology.declare', connection: state.broker.connection, id: INSPECTION_ID, queues })
}

export function trackBroker(gateway: Gateway, event: BrokerEvent): void {
  const { probes } = gateway.state
  if (event.event === 'connected' || event.event === 'unblocked') {
    probes.brokerProblem = null
    inspectBroker(gateway)
  } else if ('reason' in event) {
    probes.brokerProblem = `the broker is ${event.event === 'blocked' ? 'blocking publishers' : 'unavailable'} (${event.reason})`
    probes.idleAt = null
  }
  if (gateway.options.selfChecks && (event.event === 'blocked' || event.event === 'unblocked'))
    gateway.ctx.note(`broker ${event.event}`, { reason: probes.brokerProblem })
}

/** If this is the reply to an inspection, evaluates the last round and probes the workers. */
export function onInspection(gateway: Gateway, reply: BrokerReply): void {
  const { client, state, ctx } = gateway
  const { probes, broker, places, keeper } = state
  if (reply.type !== 'request.done' || reply.id !== INSPECTION_ID || reply.connection !== broker.connection) return
  const [marker, ...queues] = reply.queues ?? []
  if (marker === undefined) return
  probes.queues = queues
  checkMarker(gateway, marker.queue, marker.messages > 0)
  endStalled(gateway)
  const round = ++probes.round
  for (const [inbox, report] of probes.reports)
    if (round - report.round > SILENT_ROUNDS || report.round >= round) probes.reports.delete(inbox)
  const inboxes = new Set([...places.values()].map(({ inbox }) => inbox))
  const sessions = [...keeper.sessions.keys()]
  client.publish(
    broker,
    ctx,
    [...inboxes].map((inbox) => answerTo(inbox, { kind: 'probe', round, sessions })),
  )
}

/** Detects data loss in the broker, by the disappearance of a marker message that nobody consumes. */
function checkMarker(gateway: Gateway, queue: string, isPresent: boolean): void {
  const { client, state, ctx } = gateway
  const { probes } = state
  if (probes.hasMarker && !isPresent) {
    probes.brokerLosses++
    ctx.note('broker data lost', {})
    beginEpoch(gateway, state.keeper.epoch + 1)
  }
  if (probes.hasMarker !== isPresent) writeAtomically(ctx.disk, MARKER_PATH, isPresent)
  probes.hasMarker = isPresent
  if (!isPresent)
    client.publish(state.broker, ctx, [
      { exchange: '', routingKey: queue, messageId: 'marker', body: Uint8Array.of(1) },
    ])
}

export function onTablesSent({ plan, state }: Gateway, { session, sources }: TablesSent): void {
  const served = state.served.get(session)
  if (served !== undefined && [...plan.sources.keys()].every((source) => sources.includes(source)))
    served.idleRounds ??= 0
}

/**
 * Termination detection. If an upload is complete, nothing is in flight and there are still no answers, then a batch was
 * lost, for example with a truncated journal or a purged queue. Waiting cannot help, so the client must start again.
 */
function endStalled(gateway: Gateway): void {
  const { probes, served } = gateway.state
  const idleAt = idleSummary(gateway)
  const stayedIdle = idleAt !== null && idleAt === probes.idleAt
  probes.idleAt = idleAt
  for (const [session, one] of served) {
    if (one.idleRounds === undefined || one.parts !== null) continue
    one.idleRounds = stayedIdle ? one.idleRounds + 1 : 0
    if (one.idleRounds < IDLE_ROUNDS) continue
    probes.stalledSessions++
    gateway.ctx.note('session data lost', { session })
    finish(gateway, session, LOST)
  }
}

function idleSummary({ plan, client, state }: Gateway): string | null {
  const { probes, broker, confirms } = state
  const reports = [...probes.reports.values()].filter(({ round, isBusy }) => round === probes.round && !isBusy)
  // Queue lengths leave out unacknowledged messages, so every consumer must have reported that it has none.
  const isIdle = probes.queues.every(({ queue, messages, consumers }) => {
    const idleConsumers =
      queue === gatewayQueue(plan) ? 1 : reports.filter(({ queues }) => queues.includes(queue)).length
    return messages === 0 && consumers > 0 && consumers === idleConsumers
  })
  if (!isIdle || client.unconfirmed(broker).messages > 0) return null
  return [confirms.next, ...reports.map(({ inbox, received }) => `${inbox} ${received}`).sort()].join()
}
