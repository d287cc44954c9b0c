/** Usage: node peers.mjs petrel|loopback|chronos. Prints the CPU milliseconds of one warm run of 30 orders. */
import { once } from 'node:events'
import { createServer } from 'node:http'

const ORDERS = 30
const RUNS = { warmUp: 60, measured: 60 }

const createHandler = (orders) => async (request) => {
  const id = await request.text()
  if (!orders.includes(id)) orders.push(id)
  return new Response('ok')
}

/** As in Petrel, an order whose retry fails too has an unknown outcome. */
async function placeOrders(send, url) {
  for (let index = 0; index < ORDERS; index++) {
    const post = () => send(url, { method: 'POST', body: `v${index}` })
    await post()
      .catch(post)
      .catch(() => {})
  }
}

/** Each entry returns a function that makes one run. */
const PEERS = {
  async petrel() {
    const { executeRun, outsidePromises, planRun } = await import('petrel')
    const scenario = (await import('./systems.mjs')).SYSTEMS.orders(true)
    await scenario.prepare()
    return (seed) => outsidePromises(() => executeRun(scenario, planRun(scenario, seed, scenario.defaults)))
  },

  loopback: () => async () => {
    const orders = []
    const handle = createHandler(orders)
    const server = createServer(async (incoming, outgoing) => {
      const { method, headers, url } = incoming
      const body = Buffer.concat(await incoming.toArray())
      const response = await handle(new Request(`http://shop${url}`, { method, headers, body }))
      outgoing.writeHead(response.status, [...response.headers].flat()).end(await response.text())
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    await placeOrders(fetch, `http://127.0.0.1:${server.address().port}/orders`)
    server.closeAllConnections()
    await once(server.close(), 'close')
    if (orders.length !== ORDERS) throw new Error(`Only ${orders.length} orders have arrived.`)
  },

  async chronos() {
    const { Simulator } = await import('@sx4im/chronos-core')
    return async (seed) => {
      const simulator = new Simulator({ seed: BigInt(seed), nodes: 2 })
      const [shop, customer] = simulator.nodes.map(({ env }) => env)
      const orders = []
      const handle = createHandler(orders)
      shop.net.onReceive(async (from, { url, init }) => {
        const response = await handle(new Request(url, init))
        shop.net.send(from, await response.text())
      })
      const send = (url, init) =>
        new Promise((resolve) => {
          customer.net.onReceive((_from, text) => resolve(new Response(text)))
          customer.net.send(shop.nodeId, { url, init })
        })
      await Promise.all([placeOrders(send, 'http://shop/orders'), simulator.settle()])
      if (orders.length !== ORDERS) throw new Error(`Only ${orders.length} orders have arrived.`)
    }
  },
}

const run = await PEERS[process.argv[2]]()
for (let seed = 1; seed <= RUNS.warmUp; seed++) await run(seed)
const before = process.cpuUsage()
for (let seed = 1; seed <= RUNS.measured; seed++) await run(RUNS.warmUp + seed)
const { user, system } = process.cpuUsage(before)
process.stdout.write(String((user + system) / 1000 / RUNS.measured))
