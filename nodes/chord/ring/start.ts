import { type Chord, type ChordSetup, handling } from '../state/chord.ts'
import type { Peer } from '../messages/identifiers.ts'
import type { Pair } from '../messages/messages.ts'
import { beginJoin, following, inOrder } from '../state/neighbours.ts'
import { persistMembership, recoverNode, type Recovered } from '../state/persistence.ts'
import type { ChordContext, ChordState } from '../state/state.ts'

/** Each incarnation picks a random block of this many request numbers, so old replies do not match new requests. */
const REQUESTS_PER_INCARNATION = 1_048_576

export function startNode(setup: ChordSetup, ctx: ChordContext): ChordState {
  const recovered = recoverNode(ctx.disk, ctx.self)
  if (typeof recovered === 'string') {
    ctx.note('must not run', { why: recovered })
    ctx.exit(recovered)
    const journal = { path: '', length: 0, syncedLength: 0 }
    return emptyState(setup, ctx, { journal, role: 'outside', known: [], pairs: new Map() })
  }
  const state = emptyState(setup, ctx, recovered)
  const chord = handling(setup, state, ctx)
  const { stabilizeMs, fixFingersMs, reuniteMs, maintainMs } = setup.options
  ctx.setTimer('stabilize', [0, stabilizeMs])
  ctx.setTimer('fix fingers', [0, fixFingersMs])
  ctx.setTimer('reunite', [0, reuniteMs])
  ctx.setTimer('maintain', [0, maintainMs])
  if (recovered.role === 'first') beginAsFirst(chord)
  else if (recovered.role === 'member') {
    ctx.note('recovered', { pairs: state.pairs.size })
    chord.rules.comeBack(chord)
  } else if (recovered.role === 'new') beginJoin(chord)
  return state
}

/**
 * Starts as part of a complete initial ring, which needs more than r members. With fewer, concurrent joins can leave
 * nodes unreachable (Zave 2017, section 5).
 */
function beginAsFirst(chord: Chord): void {
  const { state } = chord
  const others = following(
    chord,
    chord.members.map((node) => ({ node, id: chord.identify(node) })),
  )
  state.phase = 'member'
  state.predecessor = others.at(-1) ?? null
  state.successors = inOrder(chord, others)
  state.known = others.slice(0, chord.options.maxKnown)
  persistMembership(chord, true)
}

function emptyState(setup: ChordSetup, ctx: ChordContext, { journal, role, known, pairs }: Recovered): ChordState {
  const { bits, identify, options } = setup
  const { redundancy, copies } = options
  return {
    self: { node: ctx.self, id: identify(ctx.self) },
    redundancy,
    copies,
    phase: 'outside',
    predecessor: null,
    successors: [],
    fingers: new Array<Peer | null>(bits).fill(null),
    nextFinger: 0,
    known: known.map((node) => ({ node, id: identify(node) })),
    nextRequest: ctx.random.named('requests').integer(0, 0xffffffff) * REQUESTS_PER_INCARNATION,
    pending: new Map(),
    lookups: new Map(),
    placements: new Map(),
    readings: new Map(),
    outcomes: [],
    pairs: new Map([...pairs.values()].map((pair): [string, Pair] => [pair.key, placed(setup, pair)])),
    going: new Set(),
    cursor: 0,
    maintaining: false,
    asker: null,
    tried: 0,
    sinceMs: 0,
    placed: new Set(),
    journal,
    recordedMember: role === 'member',
    compactedBytes: 0,
    counts: {
      joined: 0,
      founded: 0,
      left: 0,
      reunited: 0,
      handedOver: 0,
      dropped: 0,
      lookups: 0,
      lastHops: 0,
    },
    lastDropped: null,
  }
}

function placed({ identify }: ChordSetup, { key, value, version }: Omit<Pair, 'place'>): Pair {
  return { key, place: identify(key), value, version }
}
