// A service with one bug in each route, and its test. With SNIPPETS, each route runs the fix that Petrel has printed.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import pg from 'pg'
import { LIBRARIES, TABLES } from './libraries.mjs'

const name = process.argv[2]
const isSql = !name.startsWith('mongoose')
const snippets = process.env.SNIPPETS && JSON.parse(process.env.SNIPPETS)
const { scope, find, set, insert, remove } = await LIBRARIES[name]()
const AsyncFunction = find.constructor

function evaluate(code, variables) {
  const all = { ...scope, set, id: 1, _id: 1, ...variables }
  return new AsyncFunction(...Object.keys(all), code)(...Object.values(all))
}

/** A route refuses by returning false. */
const routes = {
  '/count': async (fix) => {
    if (fix) return await evaluate(fix, { amount: 2 })
    const row = await find('counters')
    return await set('counters', row.n - 2)
  },
  '/lock': async (fix) => {
    if (fix) return await evaluate(fix.replace('...', "await set('seats', row.n + 1, tx)"))
    const row = await find('seats')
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
  '/move': async (fix) => {
    if (fix) return await evaluate(fix.replace('...', "await set('debits', 5, tx); await set('credits', 15, tx)"))
    await set('debits', 5)
    return await set('credits', 15)
  },
}

if (isSql) {
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
  for (const table of TABLES) await pool.query(`CREATE TABLE IF NOT EXISTS ${table} (id int PRIMARY KEY, n int)`)
  await pool.end()
} else delete routes['/lock']
for (const table of TABLES) {
  await remove(table)
  if (table !== 'names') await insert(table)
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
assert.deepEqual(values, [8, isSql ? 11 : 10, 0, undefined, 10, 5, 15])
process.exit(0)
