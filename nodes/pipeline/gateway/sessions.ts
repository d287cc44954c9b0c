import type { NodeId } from '../../../sim/machine/machine.ts'
import { outgoing, publishedTo } from '../batches/outgoing.ts'
import { keepingQueues } from '../declaration/plan.ts'
import { type KeptSession, sessionOf } from '../keeping/keeper.ts'
import { endSession, noteSession, syncStore } from '../keeping/store.ts'
import { whenConfirmed } from '../worker/confirms.ts'
import { ANSWERED, type LeaveSession, LOST, type OpenSession, EXPIRED } from './messages.ts'
import { newParts, nextPart } from './parts.ts'
import type { Gateway, Served } from './state.ts'
import { statusOf } from './status.ts'
import { attempt } from '../worker/attempt.ts'

/** Opens a session or handles its keep-alive, and sends the requested result part if it is ready. */
export function openFor(gateway: Gateway, client: NodeId, { session, part, isBegun }: OpenSession): void {
  const { state, ctx, options } = gateway
  const { keeper, tally } = state
  const ending = keeper.ended.get(session)
  if (ending !== undefined) {
    ctx.send(client, { type: 'session.over', session, reason: ending.reason })
    return
  }
  if (!keeper.sessions.has(session)) {
    if (isBegun) {
      ctx.send(client, { type: 'session.over', session, reason: LOST })
      return
    }
    const { mostSessions } = options
    if (keeper.sessions.size >= mostSessions) {
      tally.refused++
      const reason = `the limit of ${mostSessions} concurrent sessions is reached`
      ctx.send(client, { type: 'session.refused', session, reason })
      return
    }
    noteSession(state.store, ctx.disk, keeper, sessionOf(keeper, session, ctx.now))
    syncStore(state.store, ctx.disk)
  }
  const served = servedOf(gateway, session)
  served.client = client
  served.heardAtMs = ctx.now
  if (options.selfChecks) sendStatus(gateway, client, session)
  ctx.send(client, { type: 'session.opened', session })
  served.part = part
  sendAnswers(gateway, session)
}

export function sendStatus(gateway: Gateway, client: NodeId, session: string): void {
  gateway.ctx.send(client, { type: 'session.status', session, ...statusOf(gateway) })
}

export function servedOf({ state, ctx }: Gateway, session: string): Served {
  let served = state.served.get(session)
  if (served === undefined) {
    served = { client: null, heardAtMs: ctx.now, parts: null, part: 0 }
    state.served.set(session, served)
  }
  return served
}

/** Starts sending results once they are complete. */
export function answer(gateway: Gateway, { session }: KeptSession): void {
  servedOf(gateway, session).parts = newParts()
  sendAnswers(gateway, session)
}

/** Sends the requested part. If it is not the next one, the parts before it are regenerated, one per event. */
function sendAnswers(gateway: Gateway, session: string): void {
  const { plan, options, state, ctx } = gateway
  const served = state.served.get(session)!
  const { client, part: wanted } = served
  if (client === null || served.parts === null) return
  if (wanted < (served.parts.latest?.part ?? 0)) served.parts = newParts()
  const { parts } = served
  const { latest } = parts
  const kept = state.keeper.sessions.get(session)!
  const part =
    latest !== undefined && (latest.part === wanted || latest.isLast)
      ? latest
      : attempt(
          () =>
            options.guard(session, `part ${wanted}`, () =>
              nextPart(parts, ctx.disk, kept, plan.answers, options.partLength),
            ),
          (reason) => void finish(gateway, session, `answers: ${reason}`),
        )
  if (part === undefined) return
  if (part.part === wanted) ctx.send(client, { type: 'session.answers', session, ...part })
  else if (!part.isLast) ctx.setTimer('parts', 0)
}

/** Continues regenerating parts for clients that have requested a later one. */
export function sendLate(gateway: Gateway): void {
  for (const [session, { parts, part }] of gateway.state.served)
    if (parts !== null && (parts.latest?.part ?? 0) < part) sendAnswers(gateway, session)
}

/** Ends a session at its client's request, which frees its slot. */
export function left(gateway: Gateway, client: NodeId, { session, hasAnswers }: LeaveSession): void {
  const { state, ctx } = gateway
  if (!state.keeper.sessions.has(session)) {
    const reason = state.keeper.ended.get(session)?.reason ?? 'there is no such session'
    ctx.send(client, { type: 'session.over', session, reason })
    return
  }
  servedOf(gateway, session).client = client
  finish(gateway, session, hasAnswers ? ANSWERED : 'its client has left')
}

/** Ends a session. The stages then discard its state and any late batches. */
export function finish(gateway: Gateway, session: string, reason: string): void {
  const { state, ctx } = gateway
  if (state.keeper.ended.has(session)) return
  const client = state.served.get(session)?.client ?? null
  state.served.delete(session)
  const isNews = queuesToTell(gateway, reason).length > 0
  endSession(state.store, ctx.disk, state.keeper, session, { reason, isNews })
  syncStore(state.store, ctx.disk)
  if (client !== null) ctx.send(client, { type: 'session.over', session, reason })
  if (isNews) tellStages(gateway, session, reason)
}

export function tellStages(gateway: Gateway, session: string, reason: string): void {
  const { client, state, ctx } = gateway
  const { epoch } = state.keeper
  const messages = queuesToTell(gateway, reason).map((queue) =>
    publishedTo(queue, { kind: 'over', session, epoch, reason }),
  )
  whenConfirmed(state.confirms, messages, { kind: 'told', session })
  client.publish(state.broker, ctx, messages)
}

/** After a success, only broadcast joins still have state. Other stages freed theirs when they sent their result. */
function queuesToTell({ plan }: Gateway, reason: string): readonly string[] {
  return keepingQueues(plan, ({ passes }) => passes || reason !== ANSWERED)
}

/** Aborts the sessions of silent clients. Their uploads may be incomplete, so they must not produce results. */
export function endLeft(gateway: Gateway): void {
  const { plan, client, state, ctx, options, rules } = gateway
  for (const session of state.keeper.sessions.values()) {
    const { session: name } = session
    if (ctx.now - servedOf(gateway, name).heardAtMs < options.resumeWithinMs) continue
    const ends = rules.endsFor(session, [...plan.sources.keys()])
    if (ends.length > 0) {
      client.publish(
        state.broker,
        ctx,
        ends.flatMap((one) => outgoing(plan, one)),
      )
      continue
    }
    state.tally.aborted++
    finish(gateway, name, `${EXPIRED} for ${options.resumeWithinMs} ms`)
  }
}
