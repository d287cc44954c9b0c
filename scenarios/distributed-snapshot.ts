import { defineScenario } from '../explore/scenario/define-scenario.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import { clientsServedIn, STREAMS_BACK_WITHIN_MS } from '../nodes/clients-served.ts'
import { snapshotBugs, UNORDERED_MARKERS, holderWithBug } from '../nodes/distributed-snapshot/bugs/index.ts'
import { snapshotClient } from '../nodes/distributed-snapshot/client.ts'
import { snapshotProtocol } from '../nodes/distributed-snapshot/messages.ts'
import { consistentSnapshots, snapshotSightings } from '../nodes/distributed-snapshot/properties/properties.ts'
import type { NodeId } from '../sim/machine/machine.ts'
import { describeBugs } from '../nodes/planted-bug.ts'

const CALM_AT = 0.3
const ITEMS_PER_NODE = 10
const PASS_EVERY_MS = [2, 20] as const
const TIMEOUT_MS = 2_000

function itemsOf(id: NodeId, members: readonly NodeId[]): readonly number[] {
  const first = members.indexOf(id) * ITEMS_PER_NODE
  return Array.from({ length: ITEMS_PER_NODE }, (_, index) => first + index)
}

const withMarkersInOrder = defineScenario({
  name: 'distributed-snapshot',
  about: 'Chandy-Lamport snapshots: a consistent global state of a running system',
  defaults: { nodes: 4, clients: 2, operations: 80, durationMs: 12_000 },
  protocol: snapshotProtocol(),
  server: ({ id, servers, bug }) =>
    holderWithBug({ members: servers, items: itemsOf(id, servers), passEveryMs: PASS_EVERY_MS, bug }),
  client: ({ servers, operations, timeoutFactor }) => snapshotClient(servers, operations, timeoutFactor * TIMEOUT_MS),
  operation: () => ({ action: 'snapshot' }),
  calmAt: CALM_AT,
  bugs: describeBugs(snapshotBugs),
  faults: {
    cutsForGood: false,
    // Only faults that keep channels reliable and ordered, as the algorithm requires. A snapshot interrupted by a crash
    // is retaken.
    kinds: [
      'loss',
      'duplication',
      'delay',
      'reordering',
      'slow-link',
      'bandwidth',
      'slow-process',
      'clock-skew',
      'clock-drift',
      'clock-jump',
    ],
  },
  properties: ({ durationMs, nodes }) => [
    consistentSnapshots(nodes * ITEMS_PER_NODE),
    clientsServedIn({
      calmAtMs: durationMs * CALM_AT,
      settlesWithinMs: STREAMS_BACK_WITHIN_MS,
      answersWithinMs: TIMEOUT_MS,
      isAsked: () => true,
      word: 'requests',
    }),
    ...snapshotSightings,
  ],
})

/** Chandy-Lamport snapshots of nodes that keep passing items to each other. */
export const distributedSnapshot: Scenario = {
  ...withMarkersInOrder,
  topology: (input) => ({
    ...withMarkersInOrder.topology(input),
    protocol: snapshotProtocol(input.settings.bug === UNORDERED_MARKERS ? 'datagram' : 'stream'),
  }),
}
