import { fingersRight } from '../../nodes/chord/properties/convergence.ts'
import type { ChordMessage } from '../../nodes/chord/messages/messages.ts'
import { chordNode } from '../../nodes/chord/node.ts'
import { NODE_ROLE } from '../../nodes/chord/properties/node-state.ts'
import { formatNode } from '../../nodes/chord/state/persistence.ts'
import { chordProtocol } from '../../nodes/chord/messages/protocol.ts'
import type { ChordState } from '../../nodes/chord/state/state.ts'
import type { Figure } from '../../reports/documents/json.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { World } from '../../sim/world.ts'

const SIZES = [8, 16, 32, 64, 128, 256, 512, 1024]
const LOOKUPS = 2_000
const LOOKUP_EVERY_MS = 5
const FIX_FINGERS_MS = 50
/** Disables all other activity in the ring. */
const NEVER_MS = 1e9
/** A generous limit for the finger tables to converge. */
const MAX_MS = 60_000

/** The number of other nodes that a lookup contacts when all finger tables are correct. */
export interface Hops {
  readonly mean: number
  /** The 99th percentile. */
  readonly most99: number
  readonly most: number
}

/** Waits for the finger tables to converge, then looks up distinct keys from random nodes. */
export function chordHops(size: number, lookups: number): Hops {
  const members = Array.from({ length: size }, (_, place) => `n${place + 1}`)
  const hops: number[] = []
  const counts = new Map<string, number>()
  const configuration = {
    members,
    fixFingersMs: FIX_FINGERS_MS,
    stabilizeMs: NEVER_MS,
    reuniteMs: NEVER_MS,
    maintainMs: NEVER_MS,
  }
  const world = new World({
    seed: size,
    protocol: chordProtocol,
    nodes: members.map((id) => ({
      id,
      role: NODE_ROLE,
      machine: () => chordNode(configuration),
      disk: formatNode(id, 'first'),
    })),
    observe: ({ id, state }) => {
      const count = (state as ChordState | undefined)?.counts?.lookups ?? 0
      if (count === (counts.get(id) ?? 0)) return
      counts.set(id, count)
      hops.push((state as ChordState).counts.lastHops)
    },
  })
  const view = { nowMs: 0, nodes: world.nodes, node: (id: string) => world.find(id) }
  do {
    if (world.nowMs > MAX_MS) throw new Error(`the finger tables of ${size} nodes did not converge`)
    world.run(world.nowMs + 10 * FIX_FINGERS_MS)
  } while (fingersRight.check(view, [], undefined) !== undefined)
  world.spawn({ id: 'c1', role: 'client', machine: () => lookupClient(members, lookups) })
  world.run(world.nowMs + LOOKUP_EVERY_MS * (lookups + 1_000))
  return summary(hops)
}

/** Periodically sends a lookup for a new key to a random node. */
function lookupClient(members: readonly string[], lookups: number): AnyMachine {
  return {
    start: (ctx) => {
      ctx.setTimer('ask', LOOKUP_EVERY_MS)
      return { asked: 0 }
    },
    onMessage: () => {},
    onTimer: (state, ctx) => {
      const serial = ++state.asked
      const command = { action: 'get' as const, key: `key ${serial}` }
      const request: ChordMessage = { type: 'ClientRequest', client: ctx.self, serial, command }
      ctx.send(ctx.random.pick(members), request)
      if (serial < lookups) ctx.setTimer('ask', LOOKUP_EVERY_MS)
    },
  }
}

function summary(hops: readonly number[]): Hops {
  const sorted = [...hops].sort((one, other) => one - other)
  return {
    mean: hops.reduce((sum, each) => sum + each, 0) / hops.length,
    most99: sorted[Math.floor(0.99 * sorted.length)]!,
    most: sorted.at(-1)!,
  }
}

/** Compares hop counts with the ½ log₂ N measured by Stoica et al. (2003, section 6.3). */
export function chord(): readonly Figure[] {
  return SIZES.flatMap((size) => {
    const { mean, most99 } = chordHops(size, LOOKUPS)
    const expected = Math.log2(size) / 2
    return [
      {
        name: `chord-hops-${size}`,
        value: mean,
        unit: `hops, of ${expected} expected`,
        ratio: mean / expected,
        plotted: { chart: 'hops', series: 'mean', x: size },
      },
      {
        name: `chord-hops-${size}/99`,
        value: most99,
        unit: 'hops, p99',
        plotted: { chart: 'hops', series: '99th percentile', x: size },
      },
    ]
  })
}
