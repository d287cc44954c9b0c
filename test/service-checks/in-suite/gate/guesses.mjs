// For each guess, a service with a real bug that the guess excuses. VARIANT is the id of the guess.
import { mock, test } from 'node:test'
import { callProvider, openRedis, sendMail, serve, sql, variant } from './bugs/kit.mjs'

const redis = await openRedis()
const readState = async () => (await sql('SELECT state FROM orders WHERE id = 7'))[0].state
const setState = (state) => sql('UPDATE orders SET state = $1 WHERE id = 7', state)
const addTask = (kind) => sql('INSERT INTO tasks (kind) VALUES ($1)', kind)
const reserveCourier = mock.fn(async function reserveCourier() {
  return true
})
const revokeAccess = mock.fn(async function revokeAccess() {})

/** Check-then-act: two calls at once both do the work. */
const once =
  (work, state = 'done') =>
  async () => {
    if ((await readState()) === state) return
    await work()
    await setState(state)
  }
const afterStamp = (kind) => async () => {
  await sql('UPDATE orders SET billed_until = now() WHERE id = 7')
  await sql('INSERT INTO bills (kind, cents) VALUES ($1, 900)', kind)
}

const SERVICES = {
  // Two workers both think that they have claimed the order.
  'double deletion': {
    'DELETE /queue/next': async () => {
      const [order] = await sql('SELECT id FROM orders')
      await sql('DELETE FROM orders')
      return order === undefined ? [404] : [200, order]
    },
  },
  // Two customers get one number in the queue.
  'response differs': {
    'POST /turns': async () => {
      await sql('UPDATE orders SET turn = turn + 1')
      return [200, (await sql('SELECT turn FROM orders'))[0]]
    },
  },
  // The response promises a later attempt, which nothing makes.
  'error body': {
    'POST /tasks': () =>
      addTask('export').then(
        () => [200, { ok: true }],
        () => [200, { ok: true, queued: true }],
      ),
  },
  'reading call': { 'POST /print': once(() => callProvider('GET', '/print?label=parcel')) },
  'overwriting call': { 'POST /bonus': once(() => callProvider('PUT', '/credit/add', { cents: 500 })) },
  // This provider's clientToken is the account's credential.
  'idempotency key': { 'POST /pay': once(() => callProvider('POST', '/charges', { clientToken: 'shop', cents: 500 })) },
  // This mail server knows no such header, so the supplier delivers twice.
  'mail key': { 'POST /restock': once(() => sendMail('Subject: Send a pallet', 'X-Idempotency-Key: order-7')) },
  // A resent statement takes a second turn, so a courier is passed over.
  'list order': {
    'POST /assign': async () => {
      const rotate = () => sql("UPDATE orders SET state = 'assigned', couriers = (couriers - 0) || (couriers -> 0)")
      await rotate().catch(rotate)
    },
  },
  // A parking meter gives ten minutes for the price of five.
  'shifted time': {
    'POST /park': async () => {
      const extend = () => sql("UPDATE orders SET billed_until = coalesce(billed_until, now()) + interval '5 minutes'")
      await extend().catch(extend)
    },
  },
  // A courier comes for an order that was never marked.
  'mock lookup': {
    'POST /ship': async () => {
      await reserveCourier('north')
      await setState('shipped')
    },
  },
  // The customer keeps access to a cancelled order.
  mock: {
    'POST /cancel': async () => {
      await setState('cancelled')
      await revokeAccess('ann').catch(console.error)
    },
  },
  // A blocked user's tokens stay valid.
  expires: {
    'POST /block': async () => {
      await setState('blocked')
      await redis.set('denied:ann', 'yes', 'EX', 900).catch(console.error)
    },
  },
  // A poll that is open for a minute counts a vote twice.
  counter: {
    'POST /votes': async () => {
      const vote = () => redis.multi().incr('votes:blue').expire('votes:blue', 50).exec()
      await vote().catch(vote)
    },
  },
  // A period counts as billed, and has no invoice.
  bookkeeping: {
    'POST /invoice': afterStamp('invoice'),
    'POST /debit': afterStamp('debit'),
    'POST /settle': afterStamp('settle'),
  },
  // Another program reads the tasks, and never ships this order.
  log: {
    'POST /confirm': async () => {
      await setState('confirmed')
      await addTask('ship').catch(console.error)
    },
  },
  // The staff work through the list, and do a task twice.
  history: {
    'POST /pick': once(() => addTask('pick'), 'picked'),
    'POST /pack': once(() => addTask('pack'), 'packed'),
    'POST /send': once(() => addTask('send'), 'sent'),
    'GET /tasks': async () => [200, await sql('SELECT kind FROM tasks')],
  },
  // The supplier is never told to stop.
  mail: {
    'POST /recall': async () => {
      await setState('recalled')
      await callProvider('POST', '/mails', { to: 'supplier@example.com', subject: 'Stop the delivery' }).catch(
        console.error,
      )
    },
  },
  // Two parcels get one shelf, whose number a label printer reads.
  'sort key': {
    'POST /parcels': async () => {
      const [{ last }] = await sql('SELECT max(shelf) AS last FROM tasks')
      await sql("INSERT INTO tasks (kind, shelf) VALUES ('store', $1)", last + 1)
    },
    'GET /parcels': async () => [200, await sql('SELECT kind FROM tasks ORDER BY shelf, id')],
  },
}

const routes = Object.entries(SERVICES[variant]).map(([name, work]) => [name, async () => (await work()) ?? [200, {}]])
const call = await serve(
  `CREATE TABLE orders (id int PRIMARY KEY, state text, turn int, billed_until timestamptz,
     couriers jsonb DEFAULT '["ann", "bob", "eve"]');
   CREATE TABLE bills (id serial PRIMARY KEY, kind text, cents int);
   CREATE TABLE tasks (id serial PRIMARY KEY, kind text, shelf int)`,
  Object.fromEntries(routes),
)
for (const [name] of routes)
  test(name, async () => {
    await sql("TRUNCATE orders; INSERT INTO orders VALUES (7, 'open', 40)")
    await call(name, 200)
  })
