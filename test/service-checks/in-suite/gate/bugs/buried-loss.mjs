// Bug: each route saves the whole row that it has read, so one of two concurrent changes is lost.
// Two equal requests only put back an older updated_at.
import { test } from 'node:test'
import { serve, sql } from './kit.mjs'

const change =
  (column) =>
  async ({ id, body }) => {
    const [old] = await sql('SELECT * FROM profiles WHERE id = $1', id)
    const row = { ...old, [column]: body.value }
    const stamp = `CASE WHEN ${column} IS DISTINCT FROM $5 THEN now() ELSE $4 END`
    await sql(
      `UPDATE profiles SET phone = $2, city = $3, updated_at = ${stamp} WHERE id = $1`,
      id,
      row.phone,
      row.city,
      old.updated_at,
      body.value,
    )
    return [204]
  }
const call = await serve(
  `CREATE TABLE profiles (id int PRIMARY KEY, phone text, city text, updated_at timestamptz DEFAULT now()); INSERT INTO profiles (id) VALUES (3)`,
  { 'PUT /profiles/:id/phone': change('phone'), 'PUT /profiles/:id/city': change('city') },
)
test('changes a profile', async () => {
  await call('PUT /profiles/3/phone', 204, { value: '5550100' })
  await call('PUT /profiles/3/city', 204, { value: 'Graz' })
})
