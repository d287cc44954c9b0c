import { createPool } from 'mysql2/promise'
import { MYSQL_URL } from '../connection.mjs'

const pool = createPool(MYSQL_URL)

export async function increment() {
  const [{ insertId }] = await pool.execute('UPDATE counter SET n = LAST_INSERT_ID(n + 1) WHERE id = ?', [1])
  return insertId
}
