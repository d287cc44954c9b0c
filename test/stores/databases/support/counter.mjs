// Records each request. With BUG set, a retry records it again.
import { createServer } from 'node:http'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' })
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))

async function record(id) {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    await client.query('INSERT INTO requests VALUES ($1, $2) ON CONFLICT DO NOTHING', [id, process.env.BUG ? null : id])
    await client.query('COMMIT')
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
}

createServer(({ url }, response) => {
  record(url)
    .catch(() => record(url))
    .then(
      () => response.end(),
      () => response.writeHead(500).end(),
    )
}).listen(3000)
