/** Runs whose HTML reports the browser tests open. */
import { defineAsyncScenario, role } from '../../../index.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../../explore/result.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { pageOf } from '../../../reports/run-page/page.ts'
import { openToken } from '../../../runner/project/token-run.ts'
import type { Machine, Tagged } from '../../../sim/machine/machine.ts'
import { dice } from '../../explore/support/dice.ts'

/** The shrunk failure of raft-kv's R19, in which a write takes effect twice. */
const TWICE =
  'v8.raft-kv.1.cPoGxJWRTW7DIBCF7zJrZAH-w7lDN91GWWCbNCgELBtXiSzfvQ87jbLopqxmhjffvIGFOjpQW9SmMh0xuiBrat42mivZlmXBRY_ylQ7HqmBS5rI6MTpDVSlxzk0pcTvRYSEfeoMgZ9Q5a3zc4zCYUUcbfEo5Z9TPe_6BguA4jNr5C7xP0dDKyCeW09H47pE0R8EEx0gXJmQbYHC22xjI0dFDxDPJJFQa8UJX61Gk3jj9gL1hDK1urbPxgZlo2OoYM130YCA09yF4WLbaQX4zenOnEvw8hhuY5AUBH8Mzhs-0uM9TVcckh7VzGFNUKMXIwoHMV1yjXzRFkzUVI0zLVY1tcFlxxaWqarzSsNlOLQKY_f02qzta1ZngyKwfZtQX0t2-Pk0mpt8xWIfuiL61m9NGMitoXdmT-fqTN6YoRCbr8n_Q8g2KLX6h8gWtRJbXfzrFo5to3rjrelp_AA'

export function htmlOf(scenario: Scenario, plan: RunPlan): string {
  const result = executeRun(scenario, plan, { trace: true })
  const [violation] = result.violations
  const named = { scenario: scenario.name, seed: 1, token: 'TOKEN' }
  const story = violation && { ...named, violation, plan, result }
  const played = { scenario, plan, wire: false }
  return [...pageOf({ ...named, result, trace: result.trace!, played, story }, {})].join('')
}

export async function failingRaft(): Promise<string> {
  const { scenario, content } = await openToken(TWICE, undefined)
  return htmlOf(scenario, content.plan)
}

/** Five servers and eight clients. One fault waits for a note, and another for a note that never comes. */
export async function passingRaft(): Promise<string> {
  const { scenario } = await openToken(TWICE, undefined)
  const settings = { ...scenario.defaults, nodes: 5, clients: 8, operations: 40, durationMs: 2000 }
  const kill = { kind: 'kill', node: 'n1', atMs: 139, restartAfterMs: 50 } as const
  const faults = [
    { ...kill, id: 1, when: { note: 'no such note', occurrence: 1 } },
    { ...kill, id: 2, when: { note: 'became leader', occurrence: 1 } },
  ]
  return htmlOf(scenario, { ...planRun(scenario, 1, settings, { nemesis: [] }), faults })
}

/** Nodes that start with these states, and do nothing. */
export function idleNodes(states: readonly object[]): string {
  const nodes = states.map((state, index) => {
    const machine = (): Machine<object, Tagged> => ({ start: () => state, onMessage: () => {} })
    return { id: `n${index + 1}`, role: 'server', machine }
  })
  const scenario = { ...dice(1, 1), topology: () => ({ protocol: {}, nodes }) }
  return htmlOf(scenario, planRun(scenario, 1, scenario.defaults, { nemesis: [] }))
}

/** A customer who repeats an order whose response is lost, after the action has returned. */
export function ordersScenario(): Scenario {
  const shop = role({
    start(node) {
      const orders: string[] = []
      node.serve(async (request) => {
        orders.push(await request.text())
        return new Response('ok')
      })
      return orders
    },
    read: (orders) => orders,
  })
  const post = (body: string) =>
    fetch('http://shop/orders', { method: 'POST', body, signal: AbortSignal.timeout(5000) })
  const order = async (id: string) => void (await post(id).catch(() => setTimeout(order, 1000, id)))
  const customer = role({ start: () => ({}), actions: { order: (_, draw) => order(draw.unique()) } })
  return defineAsyncScenario({ name: 'orders', roles: { shop, customer }, exactlyOnce: (orders) => orders })
}
