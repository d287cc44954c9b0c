// Writes to the primary, and reads from the replica. FIX chooses how it makes sure that it sees a write.
import { createServer } from 'node:http'
import { setTimeout } from 'node:timers/promises'
import pg from 'pg'

const ignore = () => {}
const poolOf = (host) =>
  new pg.Pool({ host, user: 'postgres' }).on('error', ignore).on('connect', (one) => one.on('error', ignore))
const [primary, replica] = [poolOf('db'), poolOf('replica')]

async function read(sql, values) {
  if (process.env.FIX === 'wait') {
    const [{ lsn }] = (await primary.query('SELECT pg_current_wal_lsn() AS lsn')).rows
    while ((await replica.query('SELECT WHERE pg_last_wal_replay_lsn() >= $1', [lsn])).rowCount === 0)
      await setTimeout(500)
  }
  return (await replica.query(sql, values)).rows
}

const routes = {
  '/create': async () => {
    const [{ id }] = (await primary.query("INSERT INTO listings (title) VALUES ('flat') RETURNING id")).rows
    return (await read('SELECT title FROM listings WHERE id = $1', [id]))[0].title
  },
  '/rename': async () => {
    await primary.query("UPDATE listings SET title = 'house' WHERE id = 1")
    return (await read('SELECT title FROM listings WHERE id = 1'))[0].title
  },
  // The lock makes the check safe from races, but not from lag.
  '/feature': async () => {
    const client = await primary.connect()
    try {
      await client.query('BEGIN; SELECT pg_advisory_xact_lock(1)')
      if ((await read('SELECT FROM features')).length === 0) await client.query('INSERT INTO features DEFAULT VALUES')
      await client.query('COMMIT')
    } finally {
      client.release(true)
    }
  },
  '/list': async () => JSON.stringify(await read('SELECT title FROM listings ORDER BY id')),
}
createServer((request, response) =>
  routes[request.url]().then(
    (body) => response.end(body),
    () => response.writeHead(500).end(),
  ),
).listen(80)
