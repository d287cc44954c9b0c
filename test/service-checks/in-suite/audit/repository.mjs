import { query } from '../mature/kit.mjs'

export async function insert(table, text) {
  await query(`INSERT INTO ${table} (text) VALUES ($1)`, text)
}
