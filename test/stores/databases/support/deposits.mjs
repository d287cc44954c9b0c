// Repeats the statement in STATEMENT if its reply is lost, and so can deposit twice.
import { createServer } from 'node:http'
import mysql from 'mysql2/promise'
import pg from 'pg'

const { DATABASE_URL: url, STATEMENT: statement } = process.env
const pool = url.startsWith('mysql') ? mysql.createPool(url) : new pg.Pool({ connectionString: url })
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
const deposit = () => pool.query(statement)

createServer(async (_request, response) => {
  // After another read, a statement that is taken for one gets fewer faults.
  const status = await pool
    .query('SELECT credits FROM accounts')
    .then(() => deposit().catch(deposit))
    .then(
      () => 200,
      () => 500,
    )
  response.writeHead(status).end()
}).listen(80)
