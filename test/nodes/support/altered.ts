import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import type { Violation } from '../../../checks/verdict.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'

export type Alteration = (machine: AnyMachine) => AnyMachine

/** A server that hears something else than it was told; undefined: nothing. */
export function mishearing<Message>(heard: (message: Message) => Message | undefined): Alteration {
  return (machine) => ({
    ...machine,
    onMessage: (state, ctx, from, message) => {
      const instead = heard(message as Message)
      if (instead !== undefined) machine.onMessage(state, ctx, from, instead as never)
    },
  })
}

/** A server whose state is changed whenever it has started. */
export function misremembering<State>(change: (state: State) => void): Alteration {
  return (machine) => ({
    ...machine,
    start: (ctx) => {
      const state = machine.start(ctx)
      change(state as State)
      return state
    },
  })
}

/** A server whose state is changed before each of its timers. */
export function misjudging<State>(change: (state: State) => void): Alteration {
  return (machine) => ({
    ...machine,
    onTimer: (state, ctx, timer) => {
      change(state as State)
      machine.onTimer?.(state, ctx, timer)
    },
  })
}

/** What is reported first in the first seeds, where all servers are altered so. */
export function firstViolation(scenario: Scenario, alter: Alteration, seeds = 10): Violation | undefined {
  const altered: Scenario = {
    ...scenario,
    topology: (input) => {
      const topology = scenario.topology(input)
      const nodes = topology.nodes.map((node) =>
        node.role === 'server' ? { ...node, machine: () => alter(node.machine()) } : node,
      )
      return { ...topology, nodes }
    },
  }
  for (let seed = 1; seed <= seeds; seed++) {
    const [violation] = executeRun(
      altered,
      planRun(altered, seed, altered.defaults, { strategy: 'default' }),
    ).violations
    if (violation !== undefined) return violation
  }
  return undefined
}
