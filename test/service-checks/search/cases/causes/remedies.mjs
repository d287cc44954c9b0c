// One bug for each remedy, on tables of its own. Each fix does what the report says, and nothing else.
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: (fixed) => `
    CREATE TABLE stock (id int PRIMARY KEY, reserved int); INSERT INTO stock VALUES (1, 4);
    CREATE TABLE "Profile" (id int PRIMARY KEY, tags text); INSERT INTO "Profile" VALUES (1, '');
    CREATE TABLE members (id serial PRIMARY KEY, email text ${fixed ? 'UNIQUE' : ''});
    CREATE TABLE coupons (id int PRIMARY KEY, state text); INSERT INTO coupons VALUES (1, 'open');
    CREATE TABLE accounts (id int PRIMARY KEY, cents int); INSERT INTO accounts VALUES (1, 100), (2, 0);
    CREATE TABLE orders (id int PRIMARY KEY, paid bool); INSERT INTO orders VALUES (1, false);
    CREATE TABLE invites (id serial PRIMARY KEY, email text);
    CREATE TABLE outbox (id serial PRIMARY KEY, done bool DEFAULT false)`,
  routes: ({ q, tx, out, every, fixed, fail }) => {
    const sendInvites = async () => {
      for (const { id } of await q('SELECT id FROM outbox WHERE NOT done')) {
        await out('POST', '/mails', { to: 'a' }, { 'idempotency-key': `mail-${id}` })
        await q('UPDATE outbox SET done = true WHERE id = $1', id)
      }
    }
    if (fixed) void every(10_000, sendInvites)
    const tag = async (q) => {
      const [{ tags }] = await q(`SELECT tags FROM "Profile" WHERE id = 1 ${fixed ? 'FOR UPDATE' : ''}`)
      await q('UPDATE "Profile" SET tags = $1 WHERE id = 1', `${tags}x`)
    }
    const transfer = async (q) => {
      await q('UPDATE accounts SET cents = cents - 10 WHERE id = 1')
      await q('UPDATE accounts SET cents = cents + 10 WHERE id = 2')
    }
    return {
      'POST /reserve': () =>
        tx(async (q) => {
          const [row] = await q('SELECT reserved FROM stock WHERE id = 1 FOR UPDATE')
          await q('UPDATE stock SET reserved = $1 WHERE id = 1', row.reserved + 2)
        }),
      'POST /release': async () => {
        if (fixed) return void (await q('UPDATE stock SET reserved = reserved - 1 WHERE id = 1'))
        const [row] = await q('SELECT reserved FROM stock WHERE id = 1')
        await q('UPDATE stock SET reserved = $1 WHERE id = 1', row.reserved - 1)
      },
      'POST /tag': () => (fixed ? tx(tag) : tag(q)),
      'POST /join': async ({ email }) => {
        if ((await q('SELECT id FROM members WHERE email = $1', email))[0]) fail(409)
        await q('INSERT INTO members (email) VALUES ($1)', email).catch((error) =>
          fixed && error.code === '23505' ? fail(409) : Promise.reject(error),
        )
      },
      'POST /redeem': async () => {
        if ((await q('SELECT state FROM coupons WHERE id = 1'))[0].state !== 'open') fail(409)
        const condition = fixed ? "AND state = 'open'" : ''
        if (!(await q(`UPDATE coupons SET state = 'used' WHERE id = 1 ${condition} RETURNING id`))[0]) fail(409)
      },
      'POST /transfer': () => (fixed ? tx(transfer) : transfer(q)),
      'POST /pay': async () => {
        await out('POST', '/charges', { cents: 500 }, fixed ? { 'idempotency-key': 'order-1' } : {})
        await q('UPDATE orders SET paid = true WHERE id = 1')
      },
      'POST /invite': async () => {
        const insert = (q) => q("INSERT INTO invites (email) VALUES ('a')")
        if (fixed) return void (await tx(async (q) => [await insert(q), await q('INSERT INTO outbox DEFAULT VALUES')]))
        await insert(q)
        await out('POST', '/mails', { to: 'a' })
      },
    }
  },
  test: ({ post, retry }) => ({
    deriveArguments: false,
    operations: {
      reserve: () => post('/reserve'),
      release: () => post('/release'),
      tag: () => post('/tag'),
      join: () => post('/join', { email: 'a' }),
      redeem: () => post('/redeem'),
      transfer: () => post('/transfer'),
      pay: retry(() => post('/pay')),
      invite: () => post('/invite'),
    },
  }),
}
