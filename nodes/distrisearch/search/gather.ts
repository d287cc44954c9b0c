import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Answer } from '../../dht/messages/requests.ts'
import type { Member } from '../../dht/messages/member.ts'
import { isDoubtful } from '../../dht/membership/doubt.ts'
import { positionOf } from '../../dht/state/items.ts'
import { fileKey, isLater, latestOf } from '../files/version.ts'
import type { Counted, Look, Seen, SubRequest } from '../messages/messages.ts'
import type { FileAnswer, FoundFile, Search } from '../messages/requests.ts'
import { nodeNameAt } from '../roster/holdings.ts'
import { askStorage, type SearchNode } from '../state/search-node.ts'
import type { Gathering, Part, Requester } from '../state/state.ts'
import { chooseMembers, coverOf, coverFor } from './choose-members.ts'
import { isExpectedToAnswer, noteAsked, noteAnswered, noteSilent } from './slow-members.ts'
import { replyTo, updated } from './look.ts'
import { isWithin, joined, keyPrefixOf, sectionsOf } from './sections.ts'
import { needsCounts, sumCounts } from './counting.ts'
import type { Statistics } from '../../full-text/statistics.ts'

/** Starts a scatter-gather search across members that together cover the ring. */
export function beginSearch(node: SearchNode, asker: Requester, search: Search): void {
  const { state, ctx, dht } = node
  const { inForce } = state.storage
  if (inForce.length === 0) {
    const message = 'this node is not part of a ring, or not yet'
    ctx.send(asker.node, { type: 'Answer', id: asker.id, answer: { status: 503, message } })
    return
  }
  const gathering: Gathering = {
    id: state.nextId++,
    asker,
    search,
    ...(needsCounts(search) && { round: { kind: 'counting' } }),
    untilMs: ctx.now + dht.options.requestTimeoutMs,
    view: '',
    sections: [],
    parts: [],
    found: new Map(),
    lookUps: null,
    isWhole: false,
  }
  state.searches.set(gathering.id, gathering)
  state.tally.searches++
  advance(node, gathering)
}

/** Queries more members as needed. Finishes the search once no further reply is needed or expected. */
function advance(node: SearchNode, gathering: Gathering): void {
  const { state, ctx, dht, options } = node
  const { view } = state.storage.history
  const keyPrefix = keyPrefixOf(gathering.search)
  if (gathering.view !== view) Object.assign(gathering, { view, sections: sectionsOf(dht, keyPrefix), parts: [] })
  const first = ctx.random.integer(0, Math.max(0, gathering.sections.length - 1))
  const isHealthy = (member: Member): boolean => isExpectedToAnswer(node, member)
  for (const part of chooseMembers(dht, gathering, isHealthy, first)) query(node, gathering, part)
  // The local results may have been incomplete, in which case other replicas are needed.
  if (gathering.parts.some(({ outcome }) => outcome === 'silent')) {
    for (const part of chooseMembers(dht, gathering, isHealthy, first)) query(node, gathering, part)
  }
  if (isAwaited(node, gathering)) ctx.setTimer({ type: 'search', id: gathering.id }, options.lookAgainMs)
  else conclude(node, gathering)
}

function query(node: SearchNode, gathering: Gathering, part: Part): void {
  gathering.parts.push(part)
  if (part.member.id === node.state.storage.identity.id) {
    addResults(gathering, part, replyTo(node, requestFor(gathering, part)))
    return
  }
  noteAsked(node, part.member)
  sendLook(node, gathering, part)
}

function sendLook({ ctx }: SearchNode, gathering: Gathering, part: Part): void {
  ctx.send(part.member.uri, requestFor(gathering, part))
}

function requestFor(gathering: Gathering, part: Part): SubRequest {
  const { id, view, search, parts, sections, round } = gathering
  const arcs = part.sections.map((place) => sections[place]!.arc)
  const look: Look = {
    type: 'Look',
    id,
    part: parts.indexOf(part),
    view,
    to: part.member.id,
    arcs: joined(arcs),
    search,
  }
  // The parts of a search can overlap, so each section is counted by itself.
  if (round?.kind === 'counting') return { ...look, type: 'Count', arcs }
  return round === undefined ? look : { ...look, type: 'Rank', statistics: round.statistics }
}

function statisticsOf({ round }: Gathering): Statistics | undefined {
  return round?.kind === 'scoring' ? round.statistics : undefined
}

function addResults(gathering: Gathering, part: Part, reply: Seen | Counted): void {
  const { isWhole } = reply
  const hits = reply.type === 'Seen' ? reply.hits : []
  if (reply.type === 'Counted') part.counts = reply.counts
  if (reply.type === 'Seen' && reply.hasUnsearchedText === true) gathering.hasUnsearchedText = true
  part.isLate &&= false
  part.outcome = isWhole ? 'answered' : 'silent'
  if (isWhole) merge(gathering, part, hits)
  else part.fallback = hits
}

/** Merges hits, keeping each file's latest version. */
function merge({ found }: Gathering, part: Part, hits: readonly FoundFile[]): void {
  for (const hit of hits) {
    const key = fileKey(hit)
    part.shown.set(key, hit.upload)
    const known = found.get(key)
    if (known === undefined || isLater(hit, known)) found.set(key, hit)
  }
}

export function onSeen(node: SearchNode, from: NodeId, reply: Seen | Counted): void {
  const { id, part: place, view, isWhole } = reply
  const gathering = node.state.searches.get(id)
  const part = gathering?.parts[place]
  if (gathering?.view !== view || part?.member.uri !== from || gathering.lookUps !== null) return
  // Counts alone do not close a circuit breaker, because the member may be too slow only at scoring.
  if (part.outcome === 'awaited' && gathering.round?.kind !== 'counting') noteAnswered(node, part.member)
  addResults(gathering, part, reply)
  if (!isWhole) advance(node, gathering)
  else if (!isAwaited(node, gathering)) conclude(node, gathering)
}

/** Marks pending sub-requests as timed out, and tries other replicas until the deadline. */
export function onSearchTimer(node: SearchNode, id: number): void {
  const gathering = node.state.searches.get(id)
  if (gathering === undefined || gathering.lookUps !== null) return
  const isOver = node.ctx.now >= gathering.untilMs
  // No other replica can stand in if all are needed, so a member that seems alive is asked again.
  const asksAgain = gathering.search.needsAllReplicas === true && !isOver
  for (const part of gathering.parts.filter(({ outcome }) => outcome === 'awaited')) {
    if (asksAgain && !isDoubtful(node.dht, part.member)) sendLook(node, gathering, part)
    else giveUp(node, [part])
    // An overdue reply still counts once no other replica is left. Otherwise a network whose round trips exceed
    // `lookAgainMs` would make every answer incomplete.
    part.isLate = true
  }
  if (isOver) conclude(node, gathering)
  else advance(node, gathering)
}

/** Reassigns the sub-requests of a peer whose connection has broken. */
export function onLostPeer(node: SearchNode, peer: NodeId): void {
  for (const gathering of Array.from(node.state.searches.values())) {
    const lost = gathering.parts.filter(({ member, outcome }) => outcome === 'awaited' && member.uri === peer)
    if (lost.length === 0 || gathering.lookUps !== null) continue
    giveUp(node, lost)
    advance(node, gathering)
  }
}

function giveUp(node: SearchNode, parts: readonly Part[]): void {
  for (const part of parts) {
    part.outcome = 'silent'
    noteSilent(node, part.member)
  }
}

/** Whether the ring is not yet covered and a reply is still pending. */
function isAwaited(node: SearchNode, gathering: Gathering): boolean {
  const mayReply = ({ outcome, isLate, member }: Part): boolean =>
    outcome === 'awaited' || (isLate === true && !isDoubtful(node.dht, member))
  return gathering.parts.some(mayReply) && !isCoveredByAnswers(node, gathering)
}

export function isCoveredByAnswers({ dht }: SearchNode, { parts, sections, search }: Gathering): boolean {
  const answered = sections.map(() => new Set<string>())
  for (const { member, sections: places, outcome } of parts) {
    if (outcome === 'answered') for (const place of places) answered[place]!.add(member.id)
  }
  const isCovered = coverFor(dht, search)
  return sections.every(({ homes }, place) => isCovered(homes, answered[place]!))
}

/** Starts the second round, with the members that have replied in the first. */
function beginScoring(node: SearchNode, counting: Gathering): void {
  const { state } = node
  const hasAllCounts = isCoveredByAnswers(node, counting)
  const silent = counting.parts.filter(({ outcome, counts }) => outcome === 'silent' && counts === undefined)
  const scoring: Gathering = {
    ...counting,
    // A new id keeps late replies of the first round out of this one.
    id: state.nextId++,
    round: { kind: 'scoring', statistics: sumCounts(counting), hasAllCounts },
    // A member that was only late may still stand in for another, unless the result is incomplete anyway.
    parts: silent.filter(({ isLate }) => !hasAllCounts || isLate !== true).map((part) => ({ ...part, isLate: false })),
    found: new Map(),
  }
  state.searches.delete(counting.id)
  state.searches.set(scoring.id, scoring)
  const replied = counting.parts.filter(({ counts }) => counts !== undefined)
  if (scoring.view === state.storage.history.view)
    for (const { member, sections } of replied)
      query(node, scoring, { member, sections, outcome: 'awaited', shown: new Map() })
  advance(node, scoring)
}

function conclude(node: SearchNode, gathering: Gathering): void {
  const { ctx } = node
  const { id, search, found, round } = gathering
  ctx.cancelTimer({ type: 'search', id })
  if (round?.kind === 'counting') {
    beginScoring(node, gathering)
    return
  }
  gathering.isWhole = node.rules.isComplete(node, gathering) && round?.hasAllCounts !== false
  if (!gathering.isWhole) for (const part of gathering.parts) merge(gathering, part, part.fallback ?? [])
  const hits = best(gathering)
  const doubtful = search.isThorough === true ? hits.filter((hit) => !isCertain(node, gathering, hit)) : []
  gathering.lookUps = doubtful.length
  if (doubtful.length === 0) {
    respond(node, gathering)
    return
  }
  found.clear()
  for (const hit of hits) if (!doubtful.includes(hit)) found.set(fileKey(hit), hit)
  for (const hit of doubtful) {
    askStorage(node, { kind: 'look up', search: id, hit }, { type: 'GET', key: fileKey(hit) })
  }
}

/**
 * Whether a hit needs no verification. A stale replica can return an old version, but a read quorum includes every
 * acknowledged write, so the hit is current if a whole quorum returned the same upload.
 */
function isCertain({ dht }: SearchNode, { parts, sections }: Gathering, hit: FoundFile): boolean {
  const key = fileKey(hit)
  const place = sections.findIndex(({ arc }) => isWithin(positionOf(key), arc))
  const answers = parts.filter(({ outcome, sections: places }) => outcome === 'answered' && places.includes(place))
  const members = new Set(answers.map(({ member }) => member.id))
  return (
    coverOf(dht, true)(sections[place]!.homes, members) && answers.every(({ shown }) => shown.get(key) === hit.upload)
  )
}

export function onLookedUp(node: SearchNode, search: number, hit: FoundFile, { status, values = [] }: Answer): void {
  const { state } = node
  const gathering = state.searches.get(search)
  if (gathering === undefined) return
  const version = latestOf(values)
  const now = version === undefined ? undefined : updated(hit, version, gathering.search, statisticsOf(gathering))
  if (now !== hit) state.tally.outdated++
  if (now !== undefined) gathering.found.set(fileKey(hit), now)
  if (status === 503) gathering.isWhole = false
  if (--gathering.lookUps! === 0) respond(node, gathering)
}

/** Returns the top hits by score. Ties are broken by key, so every node gives the same order. */
function best({ found, search }: Gathering): readonly FoundFile[] {
  const hits = Array.from(found.entries())
  hits.sort(([key, one], [otherKey, other]) => other.score - one.score || (key < otherKey ? -1 : 1))
  return hits.slice(0, search.limit).map(([, hit]) => hit)
}

function respond(node: SearchNode, gathering: Gathering): void {
  const { state, ctx } = node
  const { id, asker, parts, isWhole, hasUnsearchedText } = gathering
  const silent = parts.flatMap(({ member, outcome }) => (outcome === 'answered' ? [] : [member]))
  const unanswered = [...new Set(silent.map(({ uri }) => nodeNameAt(node, uri)))]
  if (!isWhole) state.tally.inPart++
  else if (unanswered.length > 0) state.tally.stoodIn++
  state.searches.delete(id)
  const hits = best(gathering)
  const answer: FileAnswer = { status: 200, hits, unanswered, isWhole, ...(hasUnsearchedText && { hasUnsearchedText }) }
  ctx.send(asker.node, { type: 'Answer', id: asker.id, answer })
}
