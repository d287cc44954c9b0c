// A service with one route for each kind of state. KINDS selects some of them, and SKIPPED_KINDS leaves some out.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { after, test } from 'node:test'

/** Each test calls one route, after that route's `prepare`. */
export async function serve(routes, close) {
  const server = createServer((request, response) => {
    routes[request.url.slice(1)].handle().then(
      () => response.end('{}'),
      (error) => response.writeHead(error.status ?? 500).end(error.message),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  after(() => server.close().closeAllConnections())
  after(close)
  for (const [name, { prepare }] of Object.entries(routes))
    test(`POST /${name}`, async () => {
      await prepare?.()
      const response = await fetch(`http://127.0.0.1:${server.address().port}/${name}`, { method: 'POST' })
      assert.equal(response.status, 200, `${await response.text()}`)
    })
}

/**
 * A kind keeps a number from 0 to 2, which its route reads and then raises: a lost update. Each route also counts its
 * calls correctly in ordinary data, so it would pass if Petrel saw only that. The route `control` only counts.
 */
export async function serveKinds(kinds, createCounter, close) {
  const routes = {}
  for (const name of process.env.KINDS?.split(',') ?? Object.keys(kinds)) {
    if (process.env.SKIPPED_KINDS?.split(',').includes(name)) continue
    const { create, read, write } = kinds[name](`kind_${name}`)
    const count = await createCounter(name)
    await create?.()
    await write(0)
    const handle = async () => {
      await write(Math.min(Number(await read()) + 1, 2))
      await count()
    }
    routes[name] = { handle }
  }
  routes.control = { handle: await createCounter('control') }
  await serve(routes, close)
}

export function mapValues(object, convert) {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, convert(value)]))
}

/** Returns three values: the given ones, or a pattern with 1, 2 and 3 in place of its `#`. */
export function expandValues(values) {
  return Array.isArray(values) ? values : ['1', '2', '3'].map((digit) => values.replace('#', digit))
}
