// The transaction is serializable, so no lock is missing. The only bug is that the error of its COMMIT is dropped.
import { after, test } from 'node:test'
import pg from 'pg'
import { route, start } from '../mature/kit.mjs'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
after(() => pool.end())

route('POST /orders/:id/cancel', async ({ params: { id } }) => {
  const client = await pool.connect()
  try {
    await client.query('BEGIN ISOLATION LEVEL SERIALIZABLE')
    const { rows } = await client.query('SELECT * FROM orders WHERE shop = 5')
    // JavaScript has no microseconds, so this shortens the time.
    const { added_at } = rows.find((order) => order.id === Number(id))
    await client.query("UPDATE orders SET added_at = $2, state = 'cancelled' WHERE id = $1", [id, added_at])
    await client.query('COMMIT').catch(() => {})
  } catch (error) {
    await client.query('ROLLBACK')
    throw Object.assign(error, { status: 503 })
  } finally {
    client.release()
  }
})

const expect = await start(
  { orders: "id int PRIMARY KEY, shop int, added_at timestamp DEFAULT '2026-01-01 10:00:00.123456', state text" },
  "INSERT INTO orders (id, shop, state) VALUES (1, 5, 'open'), (2, 5, 'open')",
)
test('cancels an order', () => expect(200, 'POST /orders/1/cancel'))
