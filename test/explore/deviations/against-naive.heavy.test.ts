import { expect, test } from 'vitest'
import { always } from '../../../checks/property.ts'
import { planInputs } from '../../../explore/deviations/default-models.ts'
import { createModel } from '../../../explore/deviations/model.ts'
import { exploreDeviations } from '../../../explore/exhaustive/by-deviations.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { ClientContext, Random } from '../../../sim/machine/machine.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { sized } from '../../support/extended.ts'
import { naiveSearch } from './naive-search.ts'

interface Message {
  readonly type: 'step'
  readonly hops: number
  readonly client: string
}
type Context = ClientContext<Message, 'begin'>

const MAX_HOPS = 2

/** Servers that forward messages by a random table. A state lists all that its node has received, so every order differs. */
function randomSystem(random: Random, states: Set<string>) {
  const nodes = random.integer(2, 3)
  const routes = Array.from({ length: 12 }, () =>
    Array.from({ length: random.pick([0, 1, 1, 2]) }, () => random.integer(0, 2)),
  )
  return defineScenario({
    name: 'random',
    about: 'Forwards messages',
    protocol: { step: { transport: 'datagram', open: true } },
    defaults: { nodes, clients: 2, operations: 2 },
    real: { clientsArePeers: true },
    faults: { kinds: ['loss', 'duplication', 'delay', 'partition', 'kill'] },
    server: ({ id, servers }) => ({
      start: () => ({ received: [] }),
      onMessage: (state: { received: string[] }, ctx: Context, from: string, { hops, client }: Message) => {
        state.received.push(`${from} ${hops} ${client}`)
        if (hops === MAX_HOPS) return
        const targets = [...servers.filter((other) => other !== id), client]
        const route = routes[(5 * servers.indexOf(id) + 3 * hops + state.received.length) % routes.length]!
        for (const target of route)
          ctx.send(targets[target % targets.length]!, { type: 'step', hops: hops + 1, client })
      },
    }),
    client: ({ id, servers, operations: [operation] }) => ({
      start: (ctx: Context) => {
        if (operation !== undefined) ctx.setTimer('begin', operation.atMs)
        return { received: [] }
      },
      onTimer: (_state: unknown, ctx: Context) => {
        ctx.history.invoke(operation!.id, null)
        ctx.send(servers[operation!.id]!, { type: 'step', hops: 0, client: id })
      },
      onMessage: (state: { received: string[] }, ctx: Context, from: string) => {
        if (state.received.push(from) === 1) ctx.history.ok(operation!.id, from)
      },
    }),
    operation: () => null,
    properties: [
      always('records its states', ({ nodes: all }) => {
        states.add(JSON.stringify(all.map(({ incarnation, state }) => [incarnation, state])))
        return undefined
      }),
    ],
  })
}

test.each([
  { deviations: 0, models: 5 },
  { deviations: 1, models: sized(12, 200) },
  { deviations: 2, models: sized(2, 20) },
])('$deviations deviations reach exactly the states of a naive search', ({ deviations, models }) => {
  for (let seed = 1; seed <= models; seed++) {
    const states = new Set<string>()
    const scenario = randomSystem(independentStream(seed, 'model', deviations), states)
    const start = createModel({ scenario, settings: scenario.defaults, seed: 2, limits: {} })
    const operations = planInputs(scenario, [null, null], scenario.defaults)

    states.clear()
    const result = exploreDeviations([{ model: { ...start, operations }, deviations }])
    const reached = [...states].sort()
    states.clear()
    naiveSearch(scenario, start.plan, operations, deviations)

    expect(result).toMatchObject({ verdict: 'ok', completeDeviations: deviations })
    expect(reached, `seed ${seed}`).toEqual([...states].sort())
    expect(reached.length).toBeGreaterThan(5 + 3 * deviations)
  }
})
