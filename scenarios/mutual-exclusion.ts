import { defineScenario } from '../explore/scenario/define-scenario.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import { STREAMS_BACK_WITHIN_MS } from '../nodes/clients-served.ts'
import { exclusionBugs, participantWithBug, registerWithBug } from '../nodes/mutual-exclusion/bugs/index.ts'
import { addingClient } from '../nodes/mutual-exclusion/client.ts'
import { exclusionProtocol } from '../nodes/mutual-exclusion/messages.ts'
import {
  clientsServed,
  exclusionSightings,
  nothingLost,
  oneInside,
  REGISTER_ROLE,
} from '../nodes/mutual-exclusion/properties/properties.ts'
import { describeBugs } from '../nodes/planted-bug.ts'

const CALM_AT = 0.4
const REGISTER = 'register'
const RETRY_MS = 50
const TIMEOUT_MS = 1_000

const withoutRegister = defineScenario({
  name: 'mutual-exclusion',
  about: 'Ricart-Agrawala distributed lock that protects a register with fencing tokens',
  defaults: { nodes: 4, clients: 4, operations: 120, durationMs: 15_000 },
  protocol: exclusionProtocol,
  server: ({ servers, bug, timeoutFactor }) =>
    participantWithBug({
      members: servers,
      register: REGISTER,
      retryMs: timeoutFactor * RETRY_MS,
      dropAfterMs: (timeoutFactor * TIMEOUT_MS) / 2,
      bug,
    }),
  client: ({ servers, operations, timeoutFactor }) => addingClient(servers, operations, timeoutFactor * TIMEOUT_MS),
  operation: () => ({ action: 'add' }),
  calmAt: CALM_AT,
  bugs: describeBugs(exclusionBugs),
  faults: {
    // No node can enter the critical section while another is down.
    lostForGood: 0,
    cutsForGood: false,
    // Node state is not replicated. A node with a corrupted disk stays down and blocks all others.
    without: ['spawn', 'members', 'bit-rot', 'lost-sync', 'misdirected-write'],
    moments: ['enters', 'defers a reply', 'refuses a stale token'],
  },
  properties: ({ durationMs }) => [
    oneInside,
    nothingLost,
    clientsServed({ calmAtMs: durationMs * CALM_AT, settlesWithinMs: STREAMS_BACK_WITHIN_MS }),
    ...exclusionSightings,
  ],
  evidence: 0.3,
})

/** A Ricart-Agrawala lock around a register that rejects stale fencing tokens. */
export const mutualExclusion: Scenario = {
  ...withoutRegister,
  topology: (input) => {
    const { nodes, ...more } = withoutRegister.topology(input)
    const { bug } = input.settings
    return { ...more, nodes: [...nodes, { id: REGISTER, role: REGISTER_ROLE, machine: () => registerWithBug(bug) }] }
  },
}
