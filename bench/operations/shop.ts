/** The correct service of the `operations` benchmark. Each route authenticates, runs a transaction and writes an audit row. */
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import pg from 'pg'

type Query = (text: string, ...values: readonly unknown[]) => Promise<readonly Record<string, number>[]>

const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'] })
const ignore = (): void => {}
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore))

const queryOn =
  (client: pg.Pool | pg.PoolClient): Query =>
  async (text, ...values) =>
    (await client.query(text, [...values])).rows as Record<string, number>[]

/** Each shop has one order, one product and one account, all with the shop's id. */
const ROUTES: Readonly<Record<string, (query: Query, shop: number) => Promise<unknown>>> = {
  add: async (query, shop) => {
    const [order] = await query('SELECT total FROM orders WHERE id = $1 FOR UPDATE', shop)
    const [product] = await query('UPDATE products SET stock = stock - 1 WHERE id = $1 RETURNING price', shop)
    await query('INSERT INTO items (order_id, price) VALUES ($1, $2)', shop, product!['price'])
    await query('UPDATE orders SET total = $2 WHERE id = $1', shop, order!['total']! + product!['price']!)
  },
  pay: async (query, shop) => {
    const [order] = await query('SELECT total FROM orders WHERE id = $1 FOR UPDATE', shop)
    await query('UPDATE accounts SET balance = balance - $2 WHERE id = $1', shop, order!['total'])
    await query('UPDATE orders SET total = 0 WHERE id = $1', shop)
  },
  restock: (query, shop) => query('UPDATE products SET stock = stock + 10 WHERE id = $1', shop),
  deposit: (query, shop) => query('UPDATE accounts SET balance = balance + 50 WHERE id = $1', shop),
}

async function handle(action: string, shop: number): Promise<void> {
  const [session] = await queryOn(pool)('SELECT user_id FROM sessions WHERE token = $1', 'token')
  const client = await pool.connect()
  const query = queryOn(client)
  try {
    await query('BEGIN')
    await ROUTES[action]!(query, shop)
    await query('INSERT INTO audit_log (user_id, action) VALUES ($1, $2)', session!['user_id'], action)
    await query('COMMIT')
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
}

const server = createServer(({ url = '' }, response) => {
  const [, action = '', shop] = url.split('/')
  handle(action, Number(shop)).then(
    () => response.end(),
    () => response.writeHead(500).end(),
  )
}).listen(Number(process.env['PORT']), '127.0.0.1', () =>
  process.stdout.write(`${(server.address() as AddressInfo).port}\n`),
)
