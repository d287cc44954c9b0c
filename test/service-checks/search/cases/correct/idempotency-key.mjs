// An idempotency-key table with a lease and 409 "in progress"; the key goes on to the bank.
export default {
  uses: ['pg', 'ext'],
  schema: `CREATE TABLE idempotency_keys (key text PRIMARY KEY, locked_at timestamptz, response jsonb);
    CREATE TABLE payments (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), amount int, charge text)`,
  routes: ({ q, tx, out, fail }) => ({
    'POST /payments': async ({ amount }, { 'idempotency-key': key }) => {
      const [mine] = await q(
        `INSERT INTO idempotency_keys AS k VALUES ($1, now()) ON CONFLICT (key) DO UPDATE SET locked_at=now()
        WHERE k.response IS NULL AND k.locked_at < now() - interval '30 seconds' RETURNING 1`,
        key,
      )
      if (!mine)
        return (
          (await q('SELECT response FROM idempotency_keys WHERE key=$1', key))[0].response ?? fail(409, 'in progress')
        )
      const charge = await out('POST', '/charges', { amount }, { 'idempotency-key': key })
      return tx(async (q) => {
        const [{ response }] = await q('SELECT response FROM idempotency_keys WHERE key=$1 FOR UPDATE', key)
        if (response) return response
        const [payment] = await q('INSERT INTO payments (amount, charge) VALUES ($1,$2) RETURNING *', amount, charge.id)
        await q('UPDATE idempotency_keys SET response=$2, locked_at=NULL WHERE key=$1', key, payment)
        return payment
      })
    },
  }),
  test: ({ post, retry }) => ({
    operations: { pay: retry(() => post('/payments', { amount: 5 }, { 'idempotency-key': 'k1' })) },
  }),
  variants: { outcome: () => ({ outcome: ({ status }) => (status === 409 ? 'unknown' : undefined) }) },
}
