// Correct code. One statement stores values that come from the clock, from ids and from elapsed time in indirect ways.
import { createHash, createHmac, randomInt } from 'node:crypto'
const base64 = (value) => Buffer.from(JSON.stringify(value)).toString('base64url')
const sign = (text) => `${text}.${createHmac('sha256', 'key').update(text).digest('base64url')}`
export default {
  schema: `CREATE TABLE t (id serial, small smallserial, v jsonb, day date DEFAULT current_date, minute timestamptz DEFAULT date_trunc('minute', now()),
    pg_uuid uuid DEFAULT gen_random_uuid(), shard int GENERATED ALWAYS AS (id % 16) STORED, xact text DEFAULT txid_current())`,
  routes: ({ q }) => ({
    'POST /t': async () => {
      const beganMs = performance.now()
      await q('SELECT 1')
      await q('INSERT INTO t (v) VALUES ($1)', {
        code: randomInt(1000, 10000),
        hash: createHash('md5').update(String(Date.now())).digest('hex'),
        jwt: sign(`${base64({ alg: 'HS256' })}.${base64({ role: 'admin', iat: Math.floor(Date.now() / 1000) })}`),
        slot: new Date(Math.ceil(Date.now() / 1_800_000) * 1_800_000),
        expires: new Date(Date.now() + 30 * 86_400_000),
        jittered: new Date(Date.now() + 60_000 * Math.random()),
        tookMs: Math.round(performance.now() - beganMs),
      })
    },
  }),
  test: ({ post }) => ({ operations: { add: () => post('/t') } }),
}
