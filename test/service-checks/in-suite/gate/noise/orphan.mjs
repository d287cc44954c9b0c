// A failure leaves a list without an owner, which its user never sees. With SHOWN, a request shows it now or in a later test.
import { test } from 'node:test'
import { serve, sql } from '../bugs/kit.mjs'

const call = await serve(
  'CREATE TABLE lists (id serial PRIMARY KEY, title text); CREATE TABLE owners (list_id int, name text)',
  {
    'POST /lists': async ({ body }) => {
      const [list] = await sql('INSERT INTO lists (title) VALUES ($1) RETURNING id', body.title)
      await sql("INSERT INTO owners VALUES ($1, 'ann')", list.id)
      return [201, list]
    },
    'GET /mine': async () => [200, await sql('SELECT title FROM lists JOIN owners ON list_id = id')],
    'GET /all': async () => [200, await sql('SELECT title FROM lists')],
  },
)
test('adds a list', async () => {
  await call('POST /lists', 201, { title: 'Books' })
  await call(process.env.SHOWN === 'now' ? 'GET /all' : 'GET /mine', 200)
})
if (process.env.SHOWN === 'later') test('shows all lists', () => call('GET /all', 200))
