import { defineScenario } from '../explore/scenario/define-scenario.ts'
import type { Scenario, Settings } from '../explore/scenario/scenario.ts'
import { clientsServedIn, STREAMS_BACK_WITHIN_MS } from '../nodes/clients-served.ts'
import { commitBugs, participantWithBug, coordinatorWithBug } from '../nodes/two-phase-commit/bugs/index.ts'
import { type Transfer, transferringClient } from '../nodes/two-phase-commit/client.ts'
import { commitProtocol } from '../nodes/two-phase-commit/messages.ts'
import {
  atomicity,
  commitSightings,
  COORDINATOR_ROLE,
  nobodyInDoubt,
} from '../nodes/two-phase-commit/properties/properties.ts'
import type { Random } from '../sim/machine/machine.ts'
import { describeBugs } from '../nodes/planted-bug.ts'

const CALM_AT = 0.4
/** Some participant is always in doubt while transfers run, so late clients stop at this fraction of the run. */
const QUIET_AT = 0.85
const COORDINATOR = 'coordinator'
const ACCOUNTS = ['a', 'b', 'c', 'd']
const BALANCES = Object.fromEntries(ACCOUNTS.map((account) => [account, 100]))
const MAX_AMOUNT = 60
const VOTE_TIMEOUT_MS = 200
const RETRY_MS = 100
const CLIENT_TIMEOUT_MS = 1_000

/** A transfer between two participants, which sometimes exceeds the balance. */
function drawTransfer(random: Random, _index: number, { nodes }: Settings): Transfer {
  const from = random.integer(1, nodes)
  const to = ((from + random.integer(0, nodes - 2)) % nodes) + 1
  const amount = random.integer(1, MAX_AMOUNT)
  return {
    postings: [
      { node: `n${from}`, account: random.pick(ACCOUNTS), amount: -amount },
      { node: `n${to}`, account: random.pick(ACCOUNTS), amount },
    ],
  }
}

const withoutCoordinator = defineScenario({
  name: 'two-phase-commit',
  about: 'Two-phase commit: atomic transfers between accounts on different nodes',
  defaults: { nodes: 3, clients: 3, operations: 114, durationMs: 15_000 },
  protocol: commitProtocol,
  server: ({ bug, timeoutFactor }) => {
    const inquireAfterMs = 2 * timeoutFactor * RETRY_MS
    return participantWithBug({ coordinator: COORDINATOR, balances: BALANCES, inquireAfterMs, bug })
  },
  client: ({ operations, settings, timeoutFactor }) =>
    transferringClient(COORDINATOR, operations, timeoutFactor * CLIENT_TIMEOUT_MS, settings.durationMs * QUIET_AT),
  operation: drawTransfer,
  calmAt: CALM_AT,
  bugs: describeBugs(commitBugs),
  faults: {
    // Two-phase commit blocks forever if a node is lost permanently.
    lostForGood: 0,
    cutsForGood: false,
    // A node with a corrupted disk stays down and blocks all others.
    without: ['spawn', 'members', 'bit-rot', 'lost-sync', 'misdirected-write'],
    moments: ['is in doubt'],
  },
  properties: ({ durationMs }) => [
    atomicity,
    nobodyInDoubt,
    clientsServedIn({
      calmAtMs: durationMs * CALM_AT,
      settlesWithinMs: STREAMS_BACK_WITHIN_MS,
      answersWithinMs: CLIENT_TIMEOUT_MS,
      isAsked: () => true,
      word: 'requests',
    }),
    ...commitSightings,
  ],
  evidence: 0.3,
  // Each transfer locks two of twelve accounts. With more clients, most transfers abort.
  real: { clients: 2 },
})

/** Transfers between accounts on different nodes. */
export const twoPhaseCommit: Scenario = {
  ...withoutCoordinator,
  topology: (input) => {
    const { nodes, ...more } = withoutCoordinator.topology(input)
    const { settings, timeoutFactor = 1 } = input
    const options = {
      voteTimeoutMs: timeoutFactor * VOTE_TIMEOUT_MS,
      retryMs: timeoutFactor * RETRY_MS,
      bug: settings.bug,
    }
    return {
      ...more,
      nodes: [...nodes, { id: COORDINATOR, role: COORDINATOR_ROLE, machine: () => coordinatorWithBug(options) }],
    }
  },
}
