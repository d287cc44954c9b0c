/** The scenarios that must give the same runs in every test environment. */
module.exports = async ({ defineAsyncScenario, executeRun, outsidePromises, planRun, role }) => {
  const api = role({
    start(node) {
      const items = new Set()
      node.serve(async (request) => Response.json([...items.add(await request.text())]))
      return items
    },
    read: (items) => [...items],
  })
  async function add(_, draw) {
    const body = `${draw.unique()} ${globalThis.label} ${Date.now()} ${Math.random()}`
    await new Promise((resolve) => setTimeout(resolve, 10 * Math.random()))
    await fetch(new URL('http://api/items'), { method: 'POST', body, signal: AbortSignal.timeout(2000) })
  }
  const start = (node) => void (globalThis.label = node.id)

  const results = []
  for (const options of [{}, { browser: 'default' }]) {
    const app = role({ ...options, count: 2, start, actions: { add } })
    const scenario = defineAsyncScenario({ name: 'environments', roles: { api, app }, actions: 6 })
    await scenario.prepare()
    for (const seed of [1, 2, 3]) {
      const run = () => executeRun(scenario, planRun(scenario, seed, scenario.defaults))
      const { verdict, traceHash } = await outsidePromises(run)
      results.push(`${verdict} ${traceHash}`)
    }
  }
  return results.join()
}
