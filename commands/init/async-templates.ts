/** The example of async nodes that `petrel init` writes. */
import type { ScenarioText } from './runner.ts'

const BODY = `/** The code under test. Load your own in \`start\` instead, with \`await node.import('../src/client.ts')\`. */
async function placeOrder(id: string) {
  for (;;) {
    const request = { method: 'POST', body: id, signal: AbortSignal.timeout(5000) }
    const response = await fetch('http://shop/orders', request).catch(() => undefined)
    if (response?.ok) return
    await new Promise((resolve) => setTimeout(resolve, 1000))
  }
}

// A role is a kind of node. Its name in \`roles\` is its host name.
const shop = role({
  start(node) {
    const orders: string[] = []
    node.serve(async (request) => {
      const id = await request.text()
      // Remove this condition, and Petrel finds an order that a retry stores twice.
      if (!orders.includes(id)) orders.push(id)
      return new Response(null, { status: 204 })
    })
    return orders
  },
  read: (orders) => orders,
})

const customer = role({
  start: () => ({ placeOrder }),
  actions: { order: (client, draw) => client.placeOrder(draw.unique()) },
})

const scenario = defineAsyncScenario({
  name: 'orders',
  roles: { shop, customer },
  exactlyOnce: (orders) => orders,
})`

export const ASYNC_SCENARIO: ScenarioText = {
  name: 'orders',
  imports: ["import { defineAsyncScenario, role } from 'petrel'"],
  body: BODY,
  title: 'each order is stored once',
}
