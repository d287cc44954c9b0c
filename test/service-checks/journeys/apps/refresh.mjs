// A correct service whose credential is in the body.
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {})

createServer(async (request, response) => {
  const { refreshToken } = await json(request)
  const status = await pool.query('UPDATE tokens SET uses = uses + 1 WHERE value = $1', [refreshToken]).then(
    ({ rowCount }) => (rowCount === 1 ? 200 : 401),
    () => 503,
  )
  response.writeHead(status).end()
}).listen(3000)
