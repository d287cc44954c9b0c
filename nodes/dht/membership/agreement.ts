import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import type { Dht, DhtOptions, DhtSetup } from '../state/dht.ts'
import { memberAt } from '../state/history.ts'
import type { GossipAck, GossipSyn } from '../messages/messages.ts'
import { makeDurable, recordIdentity } from '../state/persistence.ts'
import { areSame, copiesInWords, type Quorums, quorumsInWords, quorumsOf } from '../messages/quorums.ts'
import type { DhtState } from '../state/state.ts'

/**
 * A ring uses its founder's quorum settings. A joining node adopts them, or exits if it was configured differently.
 * Rings with different settings never merge, because one's reads could miss the other's acknowledged writes.
 */

/** Returns the initial quorums, or an error message if the options conflict with the ring's stored settings. */
export function quorumsAtStart(
  { options }: DhtSetup,
  recorded: Quorums | undefined,
  isInRing: boolean,
): Pick<DhtState, 'quorums' | 'hasAgreed'> | string {
  if (!isInRing) return { quorums: quorumsOf(options), hasAgreed: false }
  if (recorded === undefined) return { quorums: assumedQuorums(options), hasAgreed: false }
  if (fits(options, recorded)) return { quorums: recorded, hasAgreed: true }
  return refusal(options, recorded, 'its ring')
}

/** The quorums of a member whose journal has none, until it has gossiped. They are strict unless configured otherwise. */
function assumedQuorums(options: DhtOptions): Quorums {
  const quorums = quorumsOf(options)
  return options.insistsOn === 'all' ? quorums : { ...quorums, ownWrites: quorums.writeQuorum }
}

/** Whether the node's explicit options are compatible with these quorums. */
function fits(options: DhtOptions, quorums: Quorums): boolean {
  if (options.insistsOn === 'nothing') return true
  return options.insistsOn === 'replicas' ? options.replicas === quorums.replicas : areSame(options, quorums)
}

function refusal(options: DhtOptions, theirs: Quorums, whose: string): string {
  const own = options.insistsOn === 'replicas' ? copiesInWords(options.replicas) : quorumsInWords(options)
  return `${whose} keeps ${quorumsInWords(theirs)}, but this node is configured for ${own}: omit the setting or use the ring's value`
}

/** Determines and records the quorums when the node founds or joins a ring. */
export function settleQuorums(dht: Dht): void {
  const { state, ctx } = dht
  const isFounder = state.history.events.length === 0
  if (isFounder) state.hasAgreed = true
  recordIdentity(state, ctx.disk)
}

/** Adds the quorums to a gossip message. A node that does not know them yet sends no events, so rings cannot merge through it. */
export function withQuorums(
  { quorums, hasAgreed, standing }: DhtState,
  message: GossipSyn | GossipAck,
): GossipSyn | GossipAck {
  const isInRing = standing !== 'idle' && standing !== 'joining'
  if (!isInRing && !showsEvents(message)) return message
  if (isInRing || hasAgreed) return extended(message, { quorums })
  if (message.type === 'GossipSyn') return { ...message, events: [] }
  return { ...message, events: [], known: message.known && { ...message.known, events: [] } }
}

function showsEvents(message: GossipSyn | GossipAck): boolean {
  return message.events.length > 0 || (message.type === 'GossipAck' && (message.known?.events.length ?? 0) > 0)
}

/** Reconciles quorum settings with a gossip partner. Returns false if they are incompatible. */
export function mayLearnFrom(dht: Dht, from: NodeId, theirs: Quorums | undefined): boolean {
  const { state, ctx } = dht
  if (theirs === undefined) return true
  if (areSame(theirs, state.quorums)) {
    if (!state.hasAgreed) agree(dht, theirs)
    return true
  }
  if (!state.hasAgreed && fits(dht.options, theirs)) {
    agree(dht, theirs)
    return true
  }
  if (state.standing === 'joining' || (!state.hasAgreed && joinedEarlier(state, from))) {
    ctx.exit(refusal(dht.options, theirs, `the ring of ${from}`))
  } else if (!state.strangers.has(from)) {
    state.strangers.add(from)
    ctx.note('another ring', { at: from, keeps: quorumsInWords(theirs), here: quorumsInWords(state.quorums) })
  }
  return false
}

function agree(dht: Dht, quorums: Quorums): void {
  const { state, ctx } = dht
  state.quorums = quorums
  state.hasAgreed = true
  // A joining node records the quorums later, when it becomes a member.
  if (state.standing === 'idle' || state.standing === 'joining') return
  recordIdentity(state, ctx.disk)
  makeDurable(dht)
}

/** Whether the other node joined first. If members without recorded quorums disagree, the older one's settings win. */
function joinedEarlier({ history, identity }: DhtState, other: NodeId): boolean {
  const id = memberAt(history.members, other)?.id
  const first = history.events.find(({ member }) => member.id === id || member.id === identity.id)
  return id !== undefined && first?.member.id === id
}
