import type { AlwaysProperty, ClusterView, Received } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import {
  areConnected,
  forgetEndedMistakes,
  lastingMistake,
  type Mistakes,
} from '../../failure-detection/ground-truth.ts'
import { followsModel, type Step } from '../../node-model.ts'
import { refusesRequests } from '../../system/http/routes-part.ts'
import type { ClientMessage } from '../client-api.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { othersOf } from '../membership/membership.ts'
import type { Member } from '../messages/member.ts'
import type { DhtRequest } from '../messages/requests.ts'
import { defaultDhtOptions, type Dht, type DhtOptions } from '../state/dht.ts'
import type { DhtState } from '../state/state.ts'
import { dhtState } from './dht-state.ts'

/** Time for the last heartbeat of a dead member to spread by gossip, or for a broken connection to come back. */
export const SPREAD_MS = 4_000

/** Whether the member's process runs and takes part in gossip. */
export function isRunning(view: ClusterView, { id, uri }: Member, stateOf = dhtState): boolean {
  const node = view.node(uri)
  const state = node === undefined ? undefined : stateOf(node)
  return state?.identity.id === id && state.standing !== 'idle'
}

/** Whether a member is really up and reachable from the observer. Undefined if it is reachable only indirectly. */
export function isAlive(view: ClusterView, observer: NodeId, member: Member, stateOf = dhtState): boolean | undefined {
  if (!isRunning(view, member, stateOf)) return false
  if (areConnected(view, observer, member.uri)) return true
  const isHeard = view.nodes.some(
    ({ id, role }) => role === 'server' && id !== member.uri && view.truth?.isLinkOpen(member.uri, id),
  )
  return isHeard ? undefined : false
}

/** Enough of a node to query its failure detector, which reads only state, options and clock. */
export function detectorOf(state: DhtState, options: DhtOptions, nowMs: Millis): Dht {
  return { state, options, ctx: { now: nowMs } } as Dht
}

/** Checks the failure detector in both directions, against the truth and against what was delivered to the node. */
export function suspicionProperties(suspectAfterMs: Millis): readonly AlwaysProperty[] {
  const options = { ...defaultDhtOptions, suspectAfterMs }
  return [matchesTruth(options), matchesEvidence(options)]
}

function matchesTruth(options: DhtOptions): AlwaysProperty {
  return followsModel('dead members are suspected and live members are trusted', {
    stateOf: dhtState,
    initial: (): { gossipedMs: Millis; mistakes: Mistakes } => ({ gossipedMs: 0, mistakes: new Map() }),
    check: (model, { id, state, view, truth }) => {
      if (state.standing === 'idle') model.mistakes.clear()
      const isNewRound = model.gossipedMs !== state.gossipedMs
      if (truth.recoveryMs() < 0 || (!isNewRound && model.mistakes.size === 0)) return undefined
      model.gossipedMs = state.gossipedMs
      const detector = detectorOf(state, options, truth.clockMs(id))
      const mistakes = othersOf(state).flatMap((member) => {
        const isSuspected = isDoubtful(detector, member)
        if (isAlive(view, id, member) !== isSuspected) return []
        return isSuspected
          ? `${id} keeps suspecting ${member.uri}, which is up and reachable`
          : `${id} keeps trusting ${member.uri}, which is down or cut off`
      })
      if (isNewRound) return lastingMistake(model.mistakes, mistakes, view.nowMs, options.suspectAfterMs + SPREAD_MS)
      // Between two rounds a heartbeat can end a suspicion, and a request that times out can begin another.
      forgetEndedMistakes(model.mistakes, mistakes)
      return undefined
    },
  })
}

/** The latest heartbeat of a member that reached the node. */
interface Heartbeat {
  readonly record: object
  readonly atMs: Millis
  /** Whether the member has since let a forwarded request time out. */
  timedOut: 'no' | 'possibly' | 'yes'
}

interface Evidence {
  readonly heartbeats: Map<string, Heartbeat>
  readonly disconnected: Set<NodeId>
  /** The pending forwarded requests before this event. */
  forwards: readonly (readonly [request: number, member: string])[]
  history: DhtState['history'] | undefined
}

function matchesEvidence(options: DhtOptions): AlwaysProperty {
  return followsModel('a member is suspected exactly when it is silent or disconnected', {
    implementationRule: true,
    stateOf: dhtState,
    initial: (): Evidence => ({ heartbeats: new Map(), disconnected: new Set(), forwards: [], history: undefined }),
    check: (evidence, step) => {
      const { id, state, truth } = step
      const nowMs = truth.clockMs(id)
      const received = truth.received()
      collectEvidence(evidence, state, received, nowMs)
      const removal = wrongRemoval(evidence, step, received, nowMs - options.suspectAfterMs)
      evidence.history = state.history
      // Comparing once per gossip round keeps the check cheap.
      if (removal !== undefined || state.gossipedMs !== nowMs) return removal
      const detector = detectorOf(state, options, nowMs)
      for (const member of othersOf(state)) {
        const heartbeat = evidence.heartbeats.get(member.id)
        if (heartbeat === undefined) continue
        const isSilent = nowMs - heartbeat.atMs > options.suspectAfterMs || heartbeat.timedOut === 'yes'
        const mustSuspect = isSilent || evidence.disconnected.has(member.uri)
        const isSuspected = isDoubtful(detector, member)
        if (mustSuspect && !isSuspected)
          return `${id} trusts ${member.uri}, which is ${isSilent ? 'silent' : 'disconnected'}`
        if (isSuspected && !mustSuspect && heartbeat.timedOut === 'no')
          return `${id} suspects ${member.uri} ${Math.round(nowMs - heartbeat.atMs)} ms after receiving its heartbeat`
      }
      return undefined
    },
  })
}

function collectEvidence(evidence: Evidence, state: DhtState, received: Received | undefined, nowMs: Millis): void {
  const { heartbeats, disconnected } = evidence
  if (received === undefined) {
    for (const [request, member] of evidence.forwards) {
      const heartbeat = heartbeats.get(member)
      const target = state.forwards.get(request)?.asked.at(-1) ?? member
      if (heartbeat !== undefined && heartbeat.timedOut !== 'yes')
        heartbeat.timedOut = target === member ? 'possibly' : 'yes'
    }
  } else if (received.connection === 'up') disconnected.delete(received.from)
  else if (received.connection === 'down') {
    if (othersOf(state).some(({ uri }) => uri === received.from)) disconnected.add(received.from)
  } else if (received.message!.type.endsWith('GossipAck')) {
    for (const member of heartbeats.keys()) if (!state.records.has(member)) heartbeats.delete(member)
    for (const [member, record] of state.records) {
      if (heartbeats.get(member)?.record !== record) heartbeats.set(member, { record, atMs: nowMs, timedOut: 'no' })
    }
  }
  if (state.forwards.size + evidence.forwards.length > 0)
    evidence.forwards = Array.from(state.forwards, ([request, { asked }]) => [request, asked.at(-1)!])
}

/** The request that has reached the machine, if it can be one to change the members. */
function changeIn(message: ClientMessage | undefined, state: DhtState): DhtRequest | undefined {
  if (message?.type === 'Request') return message.request
  if (message?.type !== 'http/request' || refusesRequests(state)) return undefined
  const { method, path, body } = message.request
  return method === 'POST' && path === '/events' ? JSON.parse(body!) : undefined
}

/** An operator's request to remove a member succeeds exactly when that member is silent. */
function wrongRemoval(
  evidence: Evidence,
  { id, state }: Step<DhtState>,
  received: Received | undefined,
  silentBeforeMs: Millis,
): string | undefined {
  const request = changeIn(received?.message as ClientMessage | undefined, state)
  if (request?.type !== 'REMOVE' || state.standing !== 'member') return undefined
  const { nodeId } = request
  const [member, ...others] = [...(evidence.history?.members.values() ?? [])].filter(
    (one) => one.id === nodeId || one.uri === nodeId,
  )
  if (member === undefined || others.length > 0 || member.id === state.identity.id) return undefined
  const heartbeat = evidence.heartbeats.get(member.id)
  if (heartbeat?.timedOut !== 'no') return undefined
  const isSilent = heartbeat.atMs < silentBeforeMs
  if (state.history.members.has(member.id) !== isSilent) return undefined
  return isSilent
    ? `${id} refused to remove ${member.uri}, which is silent`
    : `${id} removed ${member.uri}, whose heartbeats it receives`
}
