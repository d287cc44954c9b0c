// A saga undoes its steps in reverse order, including one whose outcome is unknown. Bug: it forgets to cancel the hotel.
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { BUG, query, route, start, startProvider } from '../kit.mjs'

const provider = await startProvider()
route('POST /trips', async ({ body }) => {
  const id = randomUUID()
  const undo = []
  try {
    if (!BUG) undo.unshift(() => provider('/cancellations', { id: process.env.WRONG_ID ?? id }, `${id}:cancel`))
    await provider('/hotels', { id, card: body.card }, `${id}:book`)
    undo.unshift(() => query('DELETE FROM trips WHERE id = $1', id))
    return await query('INSERT INTO trips VALUES ($1) RETURNING id', id)
  } catch (error) {
    for (const step of undo) await step()
    throw error
  }
})

const expect = await start({ trips: 'id uuid PRIMARY KEY' })
test('refuses a declined card', () => expect(402, 'POST /trips', { card: 'declined' }))
test('books a trip', () => expect(200, 'POST /trips', { card: 'good' }))
