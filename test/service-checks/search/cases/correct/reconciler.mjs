// A pending row, the outside call, then the result. A reconciler finishes pending rows. FIXED=1: after 30 s; FIXED=0: after 15 minutes.
const finish = async ({ q, out }, id) => {
  const payout = await out('POST', '/payouts', { id }, { 'idempotency-key': id })
  await q(`UPDATE payouts SET status='sent', reference=$2 WHERE id=$1`, id, payout.id)
}
export default {
  uses: ['pg', 'ext'],
  schema: `CREATE TABLE payouts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), status text DEFAULT 'pending', reference text, created_at timestamptz DEFAULT now())`,
  routes: (h) => ({
    'POST /payouts': async () => finish(h, (await h.q('INSERT INTO payouts DEFAULT VALUES RETURNING id'))[0].id),
  }),
  worker: (h) =>
    void h.every(h.fixed ? 30000 : 300000, async () => {
      for (const { id } of await h.q(
        `SELECT id FROM payouts WHERE status='pending' AND created_at < now() - $1::interval`,
        h.fixed ? '30s' : '15m',
      ))
        await finish(h, id)
    }),
  test: ({ post }) => ({ operations: { payout: () => post('/payouts') } }),
  variants: { settle: () => ({ settle: '25m' }) },
}
