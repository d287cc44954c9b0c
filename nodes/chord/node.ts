import type { Machine, NodeId } from '../../sim/machine/machine.ts'
import {
  type Chord,
  type ChordOptions,
  type ChordSetup,
  defaultChordOptions,
  handling,
  type Rules,
} from './state/chord.ts'
import { fixFingers } from './ring/fingers.ts'
import { sha1Identifier } from './messages/hash.ts'
import { type Identify, MAX_BITS, powerOfTwo } from './messages/identifiers.ts'
import { takePlace, tryToJoin } from './ring/joining.ts'
import { handOver, mayGo, onGoodbye } from './ring/leaving.ts'
import { nextHop } from './lookup.ts'
import { maintain } from './pairs/maintenance.ts'
import type { ChordMessage } from './messages/messages.ts'
import { beginJoin, isMember, reconciled } from './state/neighbours.ts'
import { handleOutcomes } from './outcomes.ts'
import { isNewer, makeDurable, onCompare, onFetch, onStore } from './pairs/pairs.ts'
import { holders, isPlaced } from './pairs/placement.ts'
import { onGet } from './pairs/reading.ts'
import { onReply, onSilence } from './replies.ts'
import { retry } from './state/requests.ts'
import { reunite } from './ring/reunite.ts'
import { onClientRequest, onPut } from './service.ts'
import { consider, onNotify, rectify, stabilize } from './ring/stabilize.ts'
import { startNode } from './ring/start.ts'
import type { ChordState, ChordTimer } from './state/state.ts'

const correctRules: Rules = {
  takePlace,
  reconciled,
  consider,
  rectify,
  isMember: ({ member }) => member,
  comeBack: beginJoin,
  reunites: () => true,
  makeDurable,
  holders,
  isPlaced,
  countsWhileGoing: () => false,
  mayGo,
  isNewer,
}

export interface ChordConfiguration extends Partial<ChordOptions> {
  /** The initial members, identical on every node. Joining nodes use them as contacts. */
  readonly members: readonly NodeId[]
  /** The identifier length, m in the papers. Default and maximum: 32. */
  readonly bits?: number
  /** Maps node names and keys to identifiers. */
  readonly identify?: Identify
}

/**
 * A Chord node, following Stoica, Morris, Liben-Nowell, Karger, Kaashoek, Dabek and Balakrishnan, "Chord: a scalable
 * peer-to-peer lookup protocol for internet applications" (2003), with ring maintenance from Zave, "Reasoning about
 * identifier spaces: how to make Chord correct" (2017). `formatNode` initializes its disk. A node with an empty disk
 * joins the ring, and one with a corrupt journal exits.
 */
export function chordNode(
  configuration: ChordConfiguration,
  overrides: Partial<Rules> = {},
): Machine<ChordState, ChordMessage, ChordTimer> {
  const { members, bits = MAX_BITS, identify = sha1Identifier(bits), ...options } = configuration
  const setup: ChordSetup = {
    members,
    identify,
    bits,
    size: powerOfTwo(bits),
    options: { ...defaultChordOptions, ...options },
    rules: { ...correctRules, ...overrides },
  }
  return {
    start: (ctx) => startNode(setup, ctx),
    onMessage: (state, ctx, from, message) => {
      const chord = handling(setup, state, ctx)
      onMessage(chord, from, message)
      handleOutcomes(chord)
    },
    onTimer: (state, ctx, timer) => {
      const chord = handling(setup, state, ctx)
      onTimer(chord, timer)
      handleOutcomes(chord)
    },
  }
}

function onTimer(chord: Chord, timer: ChordTimer): void {
  switch (timer) {
    case 'stabilize':
      stabilize(chord)
      break
    case 'fix fingers':
      fixFingers(chord)
      break
    case 'reunite':
      reunite(chord)
      break
    case 'maintain':
      maintain(chord)
      break
    case 'join':
      tryToJoin(chord)
      break
    case 'leave':
      handOver(chord)
      break
    default: {
      const silent = retry(chord, timer)
      if (silent !== undefined) onSilence(chord, silent)
    }
  }
}

function onMessage(chord: Chord, from: NodeId, message: ChordMessage): void {
  const { state, ctx } = chord
  switch (message.type) {
    case 'AskNeighbours': {
      const { predecessor, successors } = state
      const { request } = message
      ctx.send(from, { type: 'Neighbours', request, member: isMember(state), predecessor, successors })
      break
    }
    case 'AskHop': {
      const { request, target } = message
      ctx.send(from, { type: 'Hop', request, member: isMember(state), ...nextHop(chord, target) })
      break
    }
    case 'Notify':
      onNotify(chord, message.peer)
      break
    case 'Goodbye':
      onGoodbye(chord, from, message)
      break
    default:
      onPairMessage(chord, from, message)
  }
}

type PairMessage = Exclude<ChordMessage, { readonly type: 'AskNeighbours' | 'AskHop' | 'Notify' | 'Goodbye' }>

function onPairMessage(chord: Chord, from: NodeId, message: PairMessage): void {
  switch (message.type) {
    case 'Store':
      onStore(chord, from, message)
      break
    case 'Compare':
      onCompare(chord, from, message)
      break
    case 'Fetch':
      onFetch(chord, from, message)
      break
    case 'Put':
      onPut(chord, from, message)
      break
    case 'Get':
      onGet(chord, from, message)
      break
    case 'ClientRequest':
      onClientRequest(chord, from, message)
      break
    case 'ClientReply':
      break
    default:
      onReply(chord, from, message)
  }
}
