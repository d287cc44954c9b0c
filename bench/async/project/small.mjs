/** Small systems with one bug each, and their fixed versions. The first two are those of the README and the guide. */
import { createGranter, work } from './lease.mjs'

export function createSmallSystems({ defineAsyncScenario, role }) {
  return {
    'retries an order without a key': (isFixed) => {
      const shop = role({
        start(node) {
          const orders = []
          node.serve(async (request) => {
            const id = await request.text()
            if (!isFixed || !orders.includes(id)) orders.push(id)
            return new Response('ok')
          })
          return orders
        },
        read: (orders) => orders,
      })
      const post = (id) => fetch('http://shop/orders', { method: 'POST', body: id, signal: AbortSignal.timeout(5000) })
      const order = async (id) => {
        const response = await post(id).catch(() => post(id))
        if (!response.ok) throw new Error(`status ${response.status}`)
      }
      const customer = role({ start: () => ({}), actions: { order: (_, draw) => order(draw.unique()) } })
      return defineAsyncScenario({ name: 'orders', roles: { shop, customer }, exactlyOnce: (orders) => orders })
    },

    'guards a list in localStorage with a lock': (isFixed) => {
      const load = () => (isFixed ? Object.keys(localStorage).sort() : JSON.parse(localStorage.getItem('cart') ?? '[]'))
      const store = (item) =>
        isFixed ? localStorage.setItem(item, '1') : localStorage.setItem('cart', JSON.stringify([...load(), item]))
      const add = (item) => navigator.locks.request('cart', () => store(item))
      const tab = role({
        browser: 'default',
        count: 2,
        start: () => ({}),
        actions: { add: (_, draw) => add(draw.unique()) },
        read: load,
      })
      return defineAsyncScenario({ name: 'cart', roles: { tab }, exactlyOnce: (items) => items })
    },

    'gossips each item only once': (isFixed) => {
      const peer = role({
        count: 3,
        start(node) {
          const items = new Set()
          const spread = () => node.peers.forEach((other) => node.send(other, { type: 'items', items: [...items] }))
          node.onMessage((message) => message.items.forEach((item) => items.add(item)))
          if (isFixed) setInterval(spread, 1000)
          return { items, spread }
        },
        actions: {
          add({ items, spread }, draw) {
            items.add(draw.unique())
            spread()
          },
        },
        read: ({ items }) => [...items].sort(),
      })
      // The peers send only to those that they know from the start, so neither version admits a new replica.
      return defineAsyncScenario({ name: 'gossip', roles: { peer }, newcomer: false })
    },

    'gives up after ten reconnects': (isFixed) => {
      const connect = (earlierFailures) => {
        const socket = new WebSocket('ws://feed')
        let failures = earlierFailures
        socket.onopen = () => (failures = 0)
        socket.onclose = () => (isFixed || failures < 10) && setTimeout(connect, 1000, failures + 1)
      }
      const feed = role({ start: (node) => node.listen(() => {}) })
      const reader = role({ start: () => connect(0) })
      // Neither version has a heartbeat.
      return defineAsyncScenario({ name: 'gives-up', roles: { feed, reader }, actions: 0, maxSilenceMs: false })
    },

    'counts a lease from its reply': (isFixed) => {
      const server = role({
        start(node) {
          const grant = createGranter()
          node.serve(() => Response.json(grant()))
        },
      })
      const start = (node) => void work('http://server', !isFixed, (number) => node.note('step', number))
      const fenced = (_objects, notes) => notes.length < 2 || notes.at(-1).detail > notes.at(-2).detail
      const roles = { server, worker: role({ count: 2, start }) }
      return defineAsyncScenario({ name: 'late-lease', roles, actions: 0, always: { fenced } })
    },
  }
}
