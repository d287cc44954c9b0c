import type {
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import { chordBugs, chordNodeWithBug } from '../nodes/chord/bugs/index.ts'
import type { ChordOperation } from '../nodes/chord/client.ts'
import { chordClient } from '../nodes/chord/client.ts'
import { fingersRight, pairsInPlace, ringIdeal } from '../nodes/chord/properties/convergence.ts'
import { droppedSafely } from '../nodes/chord/properties/copies.ts'
import { durability } from '../nodes/chord/properties/durability.ts'
import { sha1Identifier } from '../nodes/chord/messages/hash.ts'
import { MAX_BITS } from '../nodes/chord/messages/identifiers.ts'
import { chordInvariants } from '../nodes/chord/properties/invariants.ts'
import type { ChordCommand } from '../nodes/chord/messages/messages.ts'
import { chordMoments } from '../nodes/chord/properties/moments.ts'
import type { ChordConfiguration } from '../nodes/chord/node.ts'
import { NODE_ROLE } from '../nodes/chord/properties/node-state.ts'
import { clientsServed, readsFindTheLastWrite, readsWhatWasWritten } from '../nodes/chord/properties/operations.ts'
import { formatNode } from '../nodes/chord/state/persistence.ts'
import { chordProtocol } from '../nodes/chord/messages/protocol.ts'
import { chordSightings } from '../nodes/chord/properties/sightings.ts'
import type { FaultKind } from '../sim/faults/faults.ts'
import type { Random } from '../sim/machine/machine.ts'
import { type BugOption, describeBugs } from '../nodes/planted-bug.ts'
import { liveNeighboursStay } from '../nodes/chord/properties/suspicion.ts'

const CALM_AT = 0.5
/** The ring may still be repairing itself until this fraction of the run. */
const SETTLED_AT = 0.9
/** The ring needs this long after the last fault, however short the run is. */
const MIN_SETTLE_MS = 4_800
const settledAtMs = (durationMs: number): number =>
  Math.max(durationMs * SETTLED_AT, durationMs * CALM_AT + MIN_SETTLE_MS)
const KEYS_PER_CLIENT = 4
const WRITES = 0.5
/** The probability that an operation is a join or leave. Each client draws one of these. */
const CHANGES = [0.04, 0.08, 0.25]
/** Salts that place the same nodes at different ring positions. */
const RINGS = Array.from({ length: 64 }, (_, ring) => `ring ${ring}: `)
/** The fraction of nodes that start outside the ring. */
const WAITING_SHARE = 1 / 3

/** A command as plain data. */
type PlainCommand = ChordCommand & Readonly<Record<string, string>>

/** The faults allowed under the assumptions of Zave's proof, in which no live node is suspected to be dead. */
const KINDS_UNDER_ASSUMPTIONS: readonly FaultKind[] = [
  'duplication',
  'kill',
  'power-loss',
  'crash-in-output',
  'crash-in-recovery',
  'spawn',
  'clock-skew',
  'clock-jump',
  'corruption',
]

/** A client reads any key but writes only its own, so each key has one writer. It also makes nodes join and leave. */
function workload(
  client: number,
  count: number,
  random: Random,
  { durationMs, nodes, clients }: Settings,
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const spacingMs = (durationMs * 0.95) / count
  const changes = random.pick(CHANGES)
  return Array.from({ length: count }, (_, place) => {
    const atMs = Math.round(1_000 * spacingMs * (place + random.float())) / 1_000
    if (random.chance(changes) && atMs < durationMs * CALM_AT) return { atMs, input: change(random, nodes) }
    return { atMs, input: command(client, place, random, clients) }
  })
}

function change(random: Random, nodes: number): PlainCommand {
  return { action: random.pick(['join', 'join', 'leave'] as const), node: `n${random.integer(1, nodes)}` }
}

function command(client: number, place: number, random: Random, clients: number): PlainCommand {
  const number = random.integer(1, KEYS_PER_CLIENT)
  if (random.chance(WRITES)) {
    return { action: 'put', key: `c${client + 1}.${number}`, value: `${client + 1}.${place + 1}` }
  }
  return { action: 'get', key: `c${random.integer(1, clients)}.${number}` }
}

function topology({ settings, operations, choose }: ScenarioInput): Topology {
  const nodes = Array.from({ length: settings.nodes }, (_, place) => `n${place + 1}`)
  const members = nodes.slice(0, Math.max(1, Math.ceil(settings.nodes * (1 - WAITING_SHARE))))
  const redundancy = Math.min(choose('redundancy', [2, 3, 3]), Math.max(1, members.length - 1))
  const configuration: ChordConfiguration & BugOption = {
    members,
    identify: sha1Identifier(MAX_BITS, choose('ring', RINGS)),
    redundancy,
    copies: Math.min(choose('copies', [2, 3]), redundancy),
    compactAfterBytes: choose('compact after', [2_000, 65_536]),
    bug: settings.bug,
  }
  const copies = configuration.copies!
  const kept = choose('assumptions', ['kept', 'broken']) === 'kept'
  return {
    protocol: chordProtocol,
    nodes: [
      ...nodes.map((id) => nodeOf(id, members.includes(id) ? 'first' : 'outside', configuration)),
      ...Array.from({ length: settings.clients }, (_, place) => clientOf(place, nodes, operations)),
    ],
    spawn: (index) => ({
      id: `n${settings.nodes + index + 1}`,
      role: NODE_ROLE,
      machine: () => chordNodeWithBug(configuration),
    }),
    faults: { lostForGood: copies - 1, ...(kept ? { kinds: KINDS_UNDER_ASSUMPTIONS } : {}) },
  }
}

function nodeOf(id: string, role: 'first' | 'outside', configuration: ChordConfiguration & BugOption): NodeSpec {
  return { id, role: NODE_ROLE, machine: () => chordNodeWithBug(configuration), disk: formatNode(id, role) }
}

function clientOf(place: number, nodes: readonly string[], operations: readonly PlannedOperation[]): NodeSpec {
  const own = operations.filter((operation) => operation.client === place) as unknown as readonly ChordOperation[]
  return { id: `c${place + 1}`, role: 'client', machine: () => chordClient({ nodes, operations: own }) }
}

/** Chord under concurrent joins, leaves and crashes. The ring must repair itself and move keys to their owners. */
export const chord: Scenario = {
  name: 'chord',
  about: 'Chord distributed hash table: the ring repairs itself and loses no acknowledged write',
  defaults: { nodes: 9, clients: 3, operations: 240, durationMs: 12_000 },
  network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
  calmAt: CALM_AT,
  system: 'chord',
  bugs: describeBugs(chordBugs),
  workload,
  topology,
  faults: {
    quorumRole: NODE_ROLE,
    emptyDiskRoles: [NODE_ROLE, 'client'],
    oldDiskRoles: ['client'],
    // Chord has no well-defined ideal ring under a permanent partial partition.
    cutsForGood: false,
    moments: chordMoments,
  },
  properties: ({ durationMs, nodes }) => [
    ...chordInvariants,
    droppedSafely,
    durability,
    liveNeighboursStay,
    ringIdeal,
    fingersRight,
    pairsInPlace,
    readsWhatWasWritten,
    readsFindTheLastWrite(settledAtMs(durationMs)),
    clientsServed(settledAtMs(durationMs), nodes),
    ...chordSightings,
  ],
  evidence: 120 / 240,
}
