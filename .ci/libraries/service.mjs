// A service with one bug in each route, and its test. With SNIPPETS, each route runs the fix that Petrel has printed.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { connectKnex, LIBRARIES, store, TABLES } from './libraries.mjs'

const name = process.argv[2]
const hasRowLocks = store === 'postgres' || store === 'mysql'
const snippets = process.env.SNIPPETS && JSON.parse(process.env.SNIPPETS)
const { scope, find: read, set, insert, remove, transact } = await LIBRARIES[name]()
const AsyncFunction = read.constructor

/**
 * Reads a row, and then pauses on SQLite. With a synchronous driver, requests can only overlap while one waits for
 * something else.
 */
async function find(...parameters) {
  const row = await read(...parameters)
  if (store === 'sqlite') await delay(1)
  return row
}

function evaluate(code, variables) {
  const all = { ...scope, set, id: 1, _id: 1, ...variables }
  return new AsyncFunction(...Object.keys(all), code)(...Object.values(all))
}

/** The handlers, by path. A route refuses by returning false. */
const routes = {
  '/count': async (fix) => {
    if (fix) return await evaluate(fix, { amount: 2 })
    const row = await find('counters')
    return await set('counters', row.n - 2)
  },
  '/lock': async (fix) => {
    if (fix) return await evaluate(fix.replace('...', "await set('seats', row.n + 1, tx)"), { id: 0, code: 7 })
    const row = await find('seats', { code: 7 })
    return await set('seats', row.n + 1)
  },
  '/claim': async (fix) => {
    const row = await find('claims')
    if (row.n === 0) return false
    if (fix) return await evaluate(`${fix}; return count === 1`, { row, changes: { n: 0 } })
    return await set('claims', 0)
  },
  '/redeem': async (fix) => {
    const row = await find('tickets')
    if (!row) return false
    if (fix) return await evaluate(`${fix}; return count === 1`, { row })
    return await remove('tickets')
  },
  '/register': async (fix) => {
    if (await find('names')) return false
    try {
      return await insert('names')
    } catch (error) {
      if (fix && (await evaluate(`return ${fix}`, { error }))) return false
      throw error
    }
  },
  // As under a middleware, the transaction is opened elsewhere and must stay usable.
  '/join': (fix) =>
    transact(async (tx) => {
      if (await find('members', undefined, tx)) return true
      if (!fix) return await insert('members', tx)
      try {
        return await evaluate(fix.replace('...', "await insert('members', tx)"), { insert, tx })
      } catch (error) {
        if (!(await evaluate(`return ${snippets['POST /register']}`, { error }))) throw error
        return await find('members', undefined, tx)
      }
    }),
  '/move': async (fix) => {
    if (fix?.includes('async') === false)
      return await evaluate(
        fix.replace('...', 'tx.update(debits).set({ n: 5 }).run(); tx.update(credits).set({ n: 15 }).run()'),
      )
    if (fix) return await evaluate(fix.replace('...', "await set('debits', 5, tx); await set('credits', 15, tx)"))
    await set('debits', 5)
    return await set('credits', 15)
  },
}

if (store !== 'mongodb') {
  const knex = await connectKnex()
  for (const table of TABLES)
    await knex.raw(`CREATE TABLE IF NOT EXISTS ${table} (id int PRIMARY KEY, n int, code int DEFAULT 7)`)
  await knex.destroy()
}
if (!hasRowLocks) delete routes['/lock']
if (store !== 'postgres') delete routes['/join']
for (const table of TABLES) {
  await remove(table)
  if (table !== 'names' && table !== 'members') await insert(table)
}

const server = createServer(async ({ url }, response) => {
  try {
    if ((await routes[url](snippets?.[`POST ${url}`])) === false) response.statusCode = 409
    // Two deletions may both succeed, unless each gives its caller something.
    else if (url === '/redeem') response.setHeader('set-cookie', 'admitted=yes')
    response.end()
  } catch (error) {
    response.writeHead(500).end(error.message)
  }
})
await once(server.listen(0, '127.0.0.1'), 'listening')
for (const path of Object.keys(routes)) {
  // A write between two requests separates them as two tests, so that they are not raced with each other.
  await set('credits', (await find('credits')).n - 1)
  const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`, { method: 'POST' })
  assert.equal(response.status, 200, await response.text())
}
const values = []
for (const table of TABLES) values.push((await find(table))?.n)
assert.deepEqual(values, [8, hasRowLocks ? 11 : 10, 0, undefined, 10, 5, 15, store === 'postgres' ? 10 : undefined])
process.exit(0)
