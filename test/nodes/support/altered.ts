import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import type { Violation } from '../../../checks/verdict.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'

export type Alteration = (machine: AnyMachine) => AnyMachine

/** Transforms a server's incoming messages. Returning undefined drops one. */
export function mishearing<Message>(transform: (message: Message) => Message | undefined): Alteration {
  return (machine) => ({
    ...machine,
    onMessage: (state, ctx, from, message) => {
      const instead = transform(message as Message)
      if (instead !== undefined) machine.onMessage(state, ctx, from, instead as never)
    },
  })
}

/** Modifies a server's state after each start. */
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

/** The first violation in the first `seeds` runs with all servers altered. */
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
