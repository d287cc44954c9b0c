// A courier has many areas, and the test happens to send one. With TEXT=1 they come in a text instead of an array.
import { test } from 'node:test'
import { query, route, start, transaction } from '../mature/kit.mjs'

const replaceAreas = ({ params, body }) =>
  transaction(async (run) => {
    if (process.env.LOCK) await run('SELECT 1 FROM couriers WHERE id = $1 FOR UPDATE', params.id)
    const old = await run('SELECT id FROM areas WHERE courier_id = $1', params.id)
    for (const { id } of old) await run('DELETE FROM areas WHERE id = $1', id)
    for (const code of String(body.areas).split(','))
      await run('INSERT INTO areas (courier_id, code) VALUES ($1, $2)', params.id, code)
  })
route('PUT /couriers/:id', replaceAreas)

// Nothing shows whether another route may give a courier a second van.
route('POST /couriers/:id/default-van', async ({ params }) => {
  const vans = await query('SELECT id FROM vans WHERE courier_id = $1', params.id)
  if (vans.length === 0) await query('INSERT INTO vans (courier_id) VALUES ($1)', params.id)
})

const expect = await start(
  {
    couriers: 'id int PRIMARY KEY',
    areas: 'id serial PRIMARY KEY, courier_id int, code text',
    vans: 'id serial PRIMARY KEY, courier_id int',
  },
  'INSERT INTO couriers VALUES (1)',
)
test('sets the areas', () => expect(200, 'PUT /couriers/1', { areas: process.env.TEXT ? '10115' : ['10115'] }))
test('gives a van', () => expect(200, 'POST /couriers/1/default-van'))
