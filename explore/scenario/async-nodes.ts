import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Scenario } from './scenario.ts'

/** The remedy for state that async nodes share with each other, with other runs or with the host. */
export const ISOLATION_ADVICE =
  "Load the code under test inside start, with await node.import('…'), or give start the path of a file. Each node then has its own module variables, clock and random numbers."

const REASONS = {
  sockets:
    'which run only in simulation. Their code needs no runtime: deploy it with the real WebSocket and fetch. Test it',
  'model checking':
    'whose objects and pending promises cannot be copied or compared, as a model check must. Search it without --exhaustive,',
} as const

/** Throws if a scenario of async nodes is given to a mode that needs state machines. */
export function refuseAsyncNodes({ name, asyncNodes }: Scenario, mode: keyof typeof REASONS): void {
  if (asyncNodes === undefined) return
  throw new UsageError('not-machines', `${name} has async nodes, ${REASONS[mode]} with: petrel run ${name}`)
}

/** The remedy for a `simulation()` whose replicas are objects in its body. */
export const BODY_OBJECTS_ADVICE =
  'Objects that the test body creates get no faults. Make them async nodes, with defineAsyncScenario.'
