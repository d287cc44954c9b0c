/** Ten small scenarios, some of which fail, for comparing the command with vitest. */
import { afterwards, defineAsyncScenario, defineConfig, defineScenario, protocol, role, workloadClient } from 'petrel'
import { defineSimulation } from 'petrel/testing'

/** A server that answers each request with what `answer` returns, or not at all if that is undefined. */
function machine(name, answer) {
  const isFalse = ({ outcome, output }) => outcome === 'ok' && output === false
  return defineScenario({
    name,
    about: name,
    protocol: protocol({ ask: { transport: 'datagram', open: true }, answer: { transport: 'datagram' } }),
    defaults: { nodes: 1, clients: 1, operations: 10, durationMs: 3000 },
    faults: { kinds: ['kill', 'delay'] },
    evidence: 0.1,
    server: () => ({
      start(ctx) {
        const isFirstStart = ctx.disk.read('started') === undefined
        ctx.disk.append('started', new Uint8Array(1))
        return { isFirstStart, requests: 0 }
      },
      onMessage(state, ctx, from, { id }) {
        state.requests++
        const output = answer(state)
        if (output !== undefined) ctx.send(from, { type: 'answer', id, output })
      },
    }),
    client: ({ servers, operations }) =>
      workloadClient({
        operations,
        servers,
        timeoutMs: 100,
        request: ({ id }) => ({ type: 'ask', id }),
        reply: ({ id, output }) => ({ operation: id, outcome: 'ok', output }),
      }),
    operation: () => ({ action: 'ask' }),
    properties: [afterwards('never false', (history) => history.find(isFalse) && { summary: 'it answered false' })],
  })
}

/** A writer that sends items to a store, and tries again only if `retries` is set. */
function asyncNodes(name, { retries }) {
  const store = role({
    start(node) {
      const items = new Set()
      node.serve(async (request) => {
        items.add(await request.text())
        return new Response('ok')
      })
      return items
    },
  })
  const send = (body) =>
    fetch('http://store/', { method: 'POST', body, signal: AbortSignal.timeout(5000) }).then(
      ({ ok }) => ok,
      () => false,
    )
  const writer = role({
    start: () => [],
    actions: {
      async add(sent, draw) {
        const body = draw.unique()
        sent.push(body)
        if (!retries) return void (await send(body))
        while (!(await send(body))) await new Promise((resolve) => setTimeout(resolve, 100))
      },
    },
  })
  const eventually = { stored: (nodes) => nodes.writer[0].every((item) => nodes.store[0].has(item)) }
  return defineAsyncScenario({ name, roles: { store, writer }, actions: 3, longOutages: false, eventually })
}

let tickets = 0
let sleeps = 0

export const scenarios = [
  machine('machine-passes', () => true),
  machine('machine-fails-after-a-kill', ({ isFirstStart }) => isFirstStart),
  machine('machine-fails-without-faults', ({ requests }) => requests < 3),
  machine('machine-never-answers', () => undefined),
  machine('machine-leaks', () => tickets++),
  asyncNodes('async-passes', { retries: true }),
  asyncNodes('async-fails', { retries: false }),
  defineSimulation({ name: 'script-passes' }, (sim) => sim.sleep(5)),
  defineSimulation({ name: 'script-fails' }, () => {
    throw new Error('wrong')
  }),
  defineSimulation({ name: 'script-leaks' }, (sim) => sim.sleep(++sleeps)),
]

export default defineConfig({ scenarios })
