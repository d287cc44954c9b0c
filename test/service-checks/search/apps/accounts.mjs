// Handles credentials carelessly, and has bugs whose reports would show them. Its table has a name in another script.
import { createServer } from 'node:http'
import pg from 'pg'

const { PROVIDER_API_KEY, REGISTER } = process.env
const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' }).on('error', () => {})
const routes = {
  '/password': async () => {
    const [user] = (await pool.query('SELECT * FROM users WHERE id = 1')).rows
    const next = [`${user.password_hash}-again`, user.changes + 1]
    await pool.query('UPDATE users SET password_hash = $1, changes = $2 WHERE id = 1', next)
    await pool.query('INSERT INTO 订单 (signer) VALUES ($1)', [PROVIDER_API_KEY])
  },
  '/broken': () => Promise.reject(new Error(`\x1b[31mthe provider rejected ${PROVIDER_API_KEY}`)),
}
if (REGISTER) await pool.query('INSERT INTO 订单 (signer) VALUES ($1)', [`own ${PROVIDER_API_KEY}`])

createServer(async ({ url }, response) => {
  try {
    await routes[url]()
    response.end()
  } catch (error) {
    response.writeHead(500).end(error.message)
  }
}).listen(80)
