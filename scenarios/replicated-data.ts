import { defineScenario } from '../explore/scenario/define-scenario.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import { clientsServedIn, STREAMS_BACK_WITHIN_MS } from '../nodes/clients-served.ts'
import { replicaBugs, replicaWithBug } from '../nodes/replicated-data/bugs/index.ts'
import type { Change } from '../nodes/replicated-data/document.ts'
import { type Message, replicaProtocol } from '../nodes/replicated-data/messages.ts'
import { nothingLost, replicasAgree, replicaSightings } from '../nodes/replicated-data/properties/properties.ts'
import { workloadClient } from '../nodes/workload-client.ts'
import type { Random } from '../sim/machine/machine.ts'
import { describeBugs } from '../nodes/planted-bug.ts'
import { contentsMatchHistory } from '../nodes/replicated-data/properties/causal-history.ts'

const CALM_AT = 0.4
/** Replicas need only agree once changes have stopped: a client that is behind stops at this share of the run. */
const QUIET_AT = 0.9
const GOSSIP_EVERY_MS = 50
const TIMEOUT_MS = 500
const TAGS = ['blue', 'green', 'red']

function drawChange(random: Random): Change {
  const action = random.pick(['like', 'like', 'rename', 'tag', 'untag'] as const)
  if (action === 'like') return { action, by: random.pick([1, 2, -1]) }
  if (action === 'rename') return { action, title: `title ${random.integer(1, 1_000_000)}` }
  return { action, tag: random.pick(TAGS) }
}

/** CRDTs that replicas update independently and that must converge. */
export const replicatedData: Scenario = defineScenario({
  name: 'replicated-data',
  about: 'CRDTs: a counter, a register and a set that replicas update independently and merge',
  defaults: { nodes: 3, clients: 3, operations: 135, durationMs: 15_000 },
  protocol: replicaProtocol,
  server: ({ servers, bug, timeoutFactor }) =>
    replicaWithBug({ replicas: servers, gossipEveryMs: timeoutFactor * GOSSIP_EVERY_MS, bug }),
  client: ({ servers, operations, settings, timeoutFactor }) =>
    workloadClient<Message, Change>({
      operations,
      servers,
      request: ({ id, input }) => ({ type: 'Request', id, change: input }),
      reply: (message) => (message.type === 'Done' ? { operation: message.id, outcome: 'ok' } : undefined),
      timeoutMs: timeoutFactor * TIMEOUT_MS,
      untilMs: settings.durationMs * QUIET_AT,
    }),
  operation: drawChange,
  calmAt: CALM_AT,
  bugs: describeBugs(replicaBugs),
  faults: {
    // Updates known only to a permanently lost replica would be gone.
    lostForGood: 0,
    cutsForGood: false,
    // A replica cannot recover from a corrupted file.
    without: ['spawn', 'members', 'bit-rot', 'lost-sync', 'misdirected-write'],
  },
  properties: ({ durationMs }) => [
    contentsMatchHistory,
    replicasAgree,
    nothingLost,
    clientsServedIn({
      calmAtMs: durationMs * CALM_AT,
      settlesWithinMs: STREAMS_BACK_WITHIN_MS,
      answersWithinMs: TIMEOUT_MS,
      isAsked: () => true,
      word: 'requests',
    }),
    ...replicaSightings,
  ],
})
