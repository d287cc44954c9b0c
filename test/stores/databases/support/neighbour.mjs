// Another user of the test's PostgreSQL and Redis. It keeps writing to the databases that their URLs name, and relays
// connections to both with a delay. It sends the URLs of the relays, and answers any message with the number of its writes.
import { once } from 'node:events'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import pg from 'pg'

const DELAY_MS = 1
const WRITE_EVERY_MS = 25
const urls = process.argv.slice(2)

async function relayTo(url) {
  const relay = net.createServer({ noDelay: true }, (client) => {
    const server = net.connect({ host: '127.0.0.1', port: Number(new URL(url).port), noDelay: true })
    client.on('error', () => server.destroy()).pipe(server)
    server.on('data', (bytes) => setTimeout(() => client.write(bytes), DELAY_MS))
    server.on('error', () => client.destroy()).on('close', () => setTimeout(() => client.end(), DELAY_MS))
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  return Object.assign(new URL(url), { port: relay.address().port }).href
}

const [sql, redis] = [new pg.Client(urls[0]), new Redis(urls[1])]
await sql.connect()
await sql.query('CREATE TABLE t (id serial)')
const stop = new AbortController()
process.on('message', () => stop.abort()).on('disconnect', () => process.exit())
process.send(await Promise.all(urls.map(relayTo)))
let writes = 0
for (; !stop.signal.aborted; writes++) {
  await Promise.all([sql.query('BEGIN; INSERT INTO t DEFAULT VALUES'), redis.incr('writes'), sleep(WRITE_EVERY_MS)])
  await sql.query('COMMIT')
}
process.send(writes)
