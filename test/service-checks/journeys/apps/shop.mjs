// A shop with one shallow bug (S) and four that need a deep state (D1 to D4). FIXED=1 repairs them all.
import { randomBytes } from 'node:crypto'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import pg from 'pg'

const FIXED = process.env.FIXED === '1'
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {})
const need = (value, status = 409) => {
  if (!value) throw Object.assign(new Error('refused'), { status })
  return value
}
const first =
  (client) =>
  async (sql, ...values) =>
    (await client.query(sql, values)).rows[0]
const plain = first(pool)
async function transaction(work) {
  const client = await pool.connect()
  const ignore = () => {}
  client.on('error', ignore)
  try {
    await client.query('BEGIN')
    const result = await work(first(client))
    await client.query('COMMIT')
    client.off('error', ignore).release()
    return result
  } catch (error) {
    client.release(true)
    throw error
  }
}
const order = async (q, { id, user }, statuses, lock = true) => {
  const row = need(
    await q(`SELECT * FROM orders WHERE id = $1 AND user_id = $2 ${lock ? 'FOR UPDATE' : ''}`, id, user.id),
    404,
  )
  return need(statuses.includes(row.status)) && row
}
const credit = (q, user, amount) => q('UPDATE users SET wallet = wallet + $2 WHERE id = $1', user.id, amount)
const restock = (q, id) =>
  q(
    `UPDATE products p SET stock = stock + (SELECT coalesce(sum(quantity), 0) FROM lines WHERE order_id = $1 AND product_id = p.id)`,
    id,
  )
const setStatus = (q, id, status) => q('UPDATE orders SET status = $2 WHERE id = $1 RETURNING id, status', id, status)

const routes = {
  'POST /orders': ({ user }) => plain('INSERT INTO orders (user_id) VALUES ($1) RETURNING id', user.id),
  'POST /orders/:id/lines': (call) =>
    transaction(async (q) => {
      const { total } = await order(q, call, ['cart'], FIXED) // S: a lost update of the total
      const { productId, quantity } = call.body
      const price = quantity * need(await q('SELECT price FROM products WHERE id = $1', productId), 404).price
      await q('UPDATE orders SET total = $2 WHERE id = $1', call.id, total + price)
      return q(
        'INSERT INTO lines (order_id, product_id, quantity, price) VALUES ($1, $2, $3, $4) RETURNING id',
        call.id,
        productId,
        quantity,
        price,
      )
    }),
  'POST /orders/:id/coupons': (call) =>
    transaction(async (q) => {
      const coupon = need(
        await q(`SELECT * FROM coupons WHERE code = $1 ${FIXED ? 'FOR UPDATE' : ''}`, call.body.code),
        404,
      )
      need(coupon.uses < coupon.max_uses) // D1: harmless until one use is left
      await order(q, call, ['cart'])
      await q('UPDATE coupons SET uses = uses + 1 WHERE code = $1', coupon.code)
      return q('UPDATE orders SET total = total - 5 WHERE id = $1 RETURNING total', call.id)
    }),
  'POST /orders/:id/payment': (call) =>
    transaction(async (q) => {
      const { total } = await order(q, call, ['cart'])
      need(await q('SELECT 1 FROM lines WHERE order_id = $1', call.id))
      await credit(q, call.user, -total)
      await q(
        `UPDATE products p SET stock = stock - (SELECT coalesce(sum(quantity), 0) FROM lines WHERE order_id = $1 AND product_id = p.id)`,
        call.id,
      )
      return setStatus(q, call.id, 'paid')
    }),
  async 'POST /orders/:id/cancellation'(call) {
    const undo = async (q, { status, total }) => {
      if (status !== 'paid') return
      await credit(q, call.user, total)
      await restock(q, call.id)
    }
    const old = await transaction(async (q) => {
      const row = await order(q, call, ['cart', 'paid'])
      await setStatus(q, call.id, 'cancelled')
      if (FIXED) await undo(q, row)
      return row
    })
    if (!FIXED) await undo(plain, old) // D2: only a paid order has work after the commit
    return { status: 'cancelled' }
  },
  'POST /orders/:id/shipments': (call) =>
    transaction(async (q) => {
      await order(q, call, ['paid', 'partial'])
      need(
        await q(
          `UPDATE lines SET status = 'shipped' WHERE id = $1 AND order_id = $2 AND status = 'open' RETURNING id`,
          call.body.lineId,
          call.id,
        ),
      )
      return setStatus(
        q,
        call.id,
        (await q(`SELECT 1 FROM lines WHERE order_id = $1 AND status = 'open'`, call.id)) ? 'partial' : 'shipped',
      )
    }),
  'POST /orders/:id/refunds': (call) =>
    transaction(async (q) => {
      await order(q, call, ['partial'], FIXED)
      const { due } = await q(
        `SELECT sum(price)::int AS due FROM lines WHERE order_id = $1 AND status = 'open'`,
        call.id,
      )
      // D3: safe against a second refund, but a line that is shipped meanwhile is refunded too
      need(await q(`UPDATE orders SET status = 'shipped' WHERE id = $1 AND status = 'partial' RETURNING id`, call.id))
      await q(`UPDATE lines SET status = 'refunded' WHERE order_id = $1 AND status = 'open'`, call.id)
      await credit(q, call.user, due)
      return { due }
    }),
  'POST /orders/:id/returns': (call) =>
    transaction(async (q) => {
      await order(q, call, ['shipped'], FIXED) // D4: a line can be returned twice
      const line = need(
        await q(
          `SELECT * FROM lines WHERE id = $1 AND order_id = $2 AND status = 'shipped'`,
          call.body.lineId,
          call.id,
        ),
      )
      await credit(q, call.user, line.price)
      return q(`UPDATE lines SET status = 'returned' WHERE id = $1 RETURNING status`, line.id)
    }),
  'GET /orders/:id': ({ id }) => plain('SELECT * FROM orders WHERE id = $1', id),
}

createServer(async (request, response) => {
  try {
    const body = await json(request).catch(() => ({}))
    if (request.url === '/users') {
      const [session, csrf] = [0, 1].map(() => randomBytes(12).toString('hex'))
      const user = need(
        await plain(
          'INSERT INTO users (name, session, csrf) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING RETURNING id',
          body.name,
          session,
          csrf,
        ),
      )
      return response.writeHead(201, { 'set-cookie': `sid=${session}; HttpOnly` }).end(JSON.stringify(user))
    }
    const user = need(
      await plain('SELECT * FROM users WHERE session = $1', /sid=(\w+)/.exec(request.headers.cookie)?.[1]),
      401,
    )
    if (request.url === '/') return response.end(`<html><meta name="csrf" content="${user.csrf}"></html>`)
    need(request.method === 'GET' || request.headers['x-csrf'] === user.csrf, 403)
    const route = need(routes[`${request.method} ${request.url.replace(/\d+/, ':id')}`], 404)
    response.end(JSON.stringify(await route({ id: /\d+/.exec(request.url)?.[0], user, body })))
  } catch (error) {
    response.writeHead(error.status ?? 500).end('{}')
  }
}).listen(process.env.PORT ?? 3000, '127.0.0.1')
