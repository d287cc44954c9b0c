/**
 * The first step of a write, on the node that receives it. A write is executed by one coordinator and never by a second,
 * which would store it under another dot that a later deletion does not cover. This step therefore finds a replica that
 * responds. It also gives a write without a context the clock of every acknowledged write, so that it supersedes them.
 */
import { type Clock, clockEntries, joinClocks } from '../../versions/clock.ts'
import type { Member } from '../messages/member.ts'
import type { ClockFound } from '../messages/messages.ts'
import { unavailable, type WriteRequest } from '../messages/requests.ts'
import { answerTo } from '../state/answer.ts'
import { siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { positionOf } from '../state/items.ts'
import { armRetry, endOperation, isOverdue } from '../state/patience.ts'
import type { Asker, Preparation } from '../state/state.ts'
import { bytesMovedBy } from './admission.ts'
import { beginWrite } from './begin-write.ts'
import { candidatesFor } from './coordinators.ts'
import { forward } from './forward.ts'
import { homesOf, seesEverything } from './quorum.ts'
import { awaitsAnyone, mayBeOvertaken, nextRound, silentTargets } from './replies.ts'

export function prepareWrite(dht: Dht, asker: Asker, request: WriteRequest): void {
  const { state, ctx } = dht
  const { key } = request
  const position = positionOf(key)
  const preparation: Preparation = {
    kind: 'prepare',
    id: state.nextId++,
    asker,
    key,
    position,
    view: state.history.view,
    homes: homesOf(dht, position, key),
    beganMs: ctx.now,
    bytes: bytesMovedBy(dht, request),
    waitMs: dht.options.retryMs,
    isAnswered: false,
    request,
    found: new Map(),
  }
  state.operations.set(preparation.id, preparation)
  continuePreparation(dht, preparation)
}

export function continuePreparation(dht: Dht, preparation: Preparation): void {
  const { state, ctx } = dht
  const { id, view, key } = preparation
  conclude(dht, preparation)
  if (!state.operations.has(id)) return
  if (isOverdue(ctx, preparation) && !awaitsAnyone(dht, preparation)) {
    giveUpPreparing(dht, preparation)
    return
  }
  for (const { id: to, uri } of silentTargets(dht, preparation)) ctx.send(uri, { type: 'ReadClock', id, view, to, key })
  armRetry(ctx, preparation)
}

export function onClockFound(dht: Dht, { id, view, by, clock }: ClockFound): void {
  const preparation = dht.state.operations.get(id)
  if (preparation?.kind !== 'prepare' || preparation.view !== view) return
  preparation.found.set(by, clock)
  conclude(dht, preparation)
}

/** Whether the replies to a write without a context cover every acknowledged write. */
export function knowsEveryWrite({ state }: Dht, { homes, found }: Preparation): boolean {
  return seesEverything(state.quorums, homes, found)
}

function mustSeeEveryWrite(request: WriteRequest): boolean {
  const isImmutable = request.type === 'PUT' && request.isImmutable === true
  return request.context === undefined && !isImmutable
}

function conclude(dht: Dht, preparation: Preparation): void {
  const { state } = dht
  const { asker, request, found, position } = preparation
  found.set(state.identity.id, siblingsAt(state, position).clock)
  const coordinator = respondingCoordinator(dht, preparation)
  if (coordinator === undefined) return
  if (mustSeeEveryWrite(request)) {
    if (!dht.rules.knowsEveryWrite(dht, preparation)) return
    if (mayBeOvertaken(dht, preparation)) {
      continuePreparation(dht, nextRound(dht, preparation))
      return
    }
  }
  endOperation(dht, preparation)
  const write = { ...request, context: request.context ?? clockEntries(joined(found.values())) }
  if (coordinator.id === state.identity.id) beginWrite(dht, asker, write)
  else forward(dht, asker, write, coordinator, 0)
}

/** Prefers this node, then the members of a settled ring, because a new member cannot coordinate yet. */
function respondingCoordinator(dht: Dht, { asker, key, found }: Preparation): Member | undefined {
  const { history, identity, inForce } = dht.state
  const candidates = candidatesFor(dht, key)
  // A write that was forwarded stays here, even if the ring has changed since.
  if (asker.isForwarded || candidates.includes(identity.id)) return history.members.get(identity.id)
  const settled = candidates.filter((id) => inForce[0]!.members.some((member) => member.id === id))
  const responding = (settled.length > 0 ? settled : candidates).find((id) => found.has(id))
  return responding === undefined ? undefined : history.members.get(responding)
}

function joined(clocks: Iterable<Clock>): Clock {
  let all: Clock = new Map()
  for (const clock of clocks) all = joinClocks(all, clock)
  return all
}

export function giveUpPreparing(dht: Dht, preparation: Preparation): void {
  const reason = mustSeeEveryWrite(preparation.request)
    ? 'too few replicas answer to tell which values this write replaces; a write with a context needs fewer'
    : 'no replica of the key answers'
  answerTo(dht.ctx, preparation.asker, unavailable(reason))
  endOperation(dht, preparation)
}
