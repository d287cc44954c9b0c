import { defineScenario, nodeClient, nodeProgram, type Scenario } from '../../../index.ts'

/** A scenario with counts of the callbacks run by live and by dead processes. */
export interface Lives {
  readonly scenario: Scenario
  readonly counts: { deaths: number; alive: number; dead: number }
}

/** Servers that are killed repeatedly and monitored for activity after death. */
export function lives(leak: 'yes' | 'no'): Lives {
  const counts = { deaths: 0, alive: 0, dead: 0 }
  let starting = { isDead: false }
  const begin = () => {
    const own = starting
    return () => void (own.isDead ? counts.dead++ : counts.alive++)
  }
  Object.assign(Buffer, { life: { begin } })
  const server = () => {
    const machine = nodeProgram('../apps/busy.ts', { env: { LEAK: leak } })
    const own = { isDead: false }
    return {
      ...machine,
      start: (...items: Parameters<typeof machine.start>) => {
        starting = own
        return machine.start(...items)
      },
      dispose: () => {
        own.isDead = true
        counts.deaths++
        machine.dispose?.()
      },
    }
  }
  const scenario = defineScenario({
    name: 'lives',
    about: 'Busy servers that die at any moment',
    protocol: {},
    defaults: { nodes: 2, clients: 1, operations: 1, durationMs: 300 },
    server,
    client: nodeClient(async () => null),
    operation: () => null,
    properties: [],
    faults: { kinds: ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery'] },
  })
  return { scenario, counts }
}
