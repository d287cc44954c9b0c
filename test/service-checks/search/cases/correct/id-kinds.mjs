// Ids of many kinds, in columns and inside JSON with times in several formats. One atomic statement.
import { randomBytes } from 'node:crypto'
const pick = (alphabet, n) => [...randomBytes(n)].map((b) => alphabet[b % alphabet.length]).join('')
const base36 = '0123456789abcdefghijklmnopqrstuvwxyz'
let counter = 0
const ids = () => {
  const hex = Date.now().toString(16).padStart(12, '0'),
    r = crypto.randomUUID()
  return {
    uuid7: `${hex.slice(0, 8)}-${hex.slice(8)}-7${r.slice(15)}`,
    cuid: `c${Date.now().toString(36)}${(counter++).toString(36).padStart(4, '0')}${pick(base36, 12)}`,
    nanoid: pick(`${base36}ABCDEFGHIJKLMNOPQRSTUVWXYZ_-`, 21),
    snowflake: String(
      ((BigInt(Date.now()) - 1288834974657n) << 22n) | (BigInt(process.pid % 1024) << 12n) | BigInt(counter % 4096),
    ),
  }
}
export default {
  schema: 'CREATE TABLE events (uuid7 uuid PRIMARY KEY, cuid text, nanoid text, snowflake bigint, payload jsonb)',
  routes: ({ q }) => ({
    'POST /events': async () => {
      const { uuid7, cuid, nanoid, snowflake } = ids(),
        now = new Date()
      await q('INSERT INTO events VALUES ($1,$2,$3,$4,$5)', uuid7, cuid, nanoid, snowflake, {
        ...ids(),
        iso: now,
        ms: +now,
        s: Math.floor(now / 1000),
        http: now.toUTCString(),
        byId: { [nanoid]: 1 },
      })
    },
  }),
  test: ({ post }) => ({ operations: { emit: () => post('/events') } }),
}
