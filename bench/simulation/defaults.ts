/** A scenario as a user writes it first. It declares no identities, sizes or fault model, unlike the bundled systems. */
import { eventually } from '../../checks/property.ts'
import { defineScenario } from '../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { InProcessRunner } from '../../runner/sweep/in-process.ts'
import { sweep } from '../../runner/sweep/sweep.ts'
import type { Machine, NodeId } from '../../sim/machine/machine.ts'
import { protocol } from '../../sim/machine/protocol.ts'

const RUNS = 100
const GOSSIP_EVERY_MS = 100

interface Price {
  readonly item: string
  readonly cents: number
}

type Message = { readonly type: 'prices'; readonly highest: number; readonly list: readonly Price[] }

interface Shop {
  highest: number
  readonly list: readonly Price[]
  readonly stock: Map<string, Price>
}

interface Sizes {
  /** The records in each message. */
  readonly listed?: number
  /** The entries in each server's state that no message has. */
  readonly stocked?: number
}

/** Measures whole sweeps, with the repetition of their first seed. */
export async function defaults(): Promise<readonly Figure[]> {
  await measureRate(shops({}))
  return [
    { name: 'defaults', value: await measureRate(shops({})), unit: 'runs/s' },
    { name: 'defaults-large-messages', value: await measureRate(shops({ listed: 1000 })), unit: 'runs/s' },
    { name: 'defaults-large-states', value: await measureRate(shops({ stocked: 10_000 })), unit: 'runs/s' },
  ]
}

/** Runs per CPU second. */
async function measureRate(scenario: Scenario): Promise<number> {
  const before = process.cpuUsage()
  const [pass] = await sweep({
    scenario,
    request: { settings: scenario.defaults },
    range: { firstSeed: 1, runs: RUNS },
    openRunner: () => new InProcessRunner(scenario, undefined),
    signal: new AbortController().signal,
    onProgress: () => {},
  })
  const { user, system } = process.cpuUsage(before)
  const { verdict, reason } = pass!.merge.totals()
  if (verdict !== 'ok') throw new Error(`The benchmark's sweep ended as ${verdict}: ${reason}`)
  return RUNS / ((user + system) / 1e6)
}

/** Each shop draws a number when it starts, and the shops spread the highest one with their price lists. */
function shops(sizes: Sizes): Scenario {
  const agree = eventually('the shops agree', ({ nodes }) => {
    const numbers = nodes.filter(({ up }) => up).map(({ state }) => (state as Shop).highest)
    return new Set(numbers).size > 1 ? `they have ${numbers.join(' and ')}` : undefined
  })
  return defineScenario({
    name: 'shops',
    about: 'Shops that send each other their price lists',
    protocol: protocol<Message>({ prices: { transport: 'stream' } }),
    server: ({ servers }) => shop(servers, sizes),
    defaults: { clients: 0 },
    properties: [agree],
  })
}

function shop(servers: readonly NodeId[], { listed = 0, stocked = 0 }: Sizes): Machine<Shop, Message, 'gossip'> {
  const createPrices = (length: number): readonly Price[] =>
    Array.from({ length }, (_, index) => ({ item: `item ${index}`, cents: index }))
  return {
    start: (ctx) => {
      ctx.setTimer('gossip', GOSSIP_EVERY_MS)
      const stock = new Map(createPrices(stocked).map((price) => [price.item, price]))
      return { highest: ctx.random.integer(0, 1_000_000), list: createPrices(listed), stock }
    },
    onTimer: ({ highest, list }, ctx) => {
      for (const peer of servers) if (peer !== ctx.self) ctx.send(peer, { type: 'prices', highest, list })
      ctx.setTimer('gossip', GOSSIP_EVERY_MS)
    },
    onMessage: (state, _ctx, _from, { highest }) => {
      state.highest = Math.max(state.highest, highest)
    },
  }
}
