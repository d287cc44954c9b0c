// A duplicate check outside the transaction. Fix: derive the primary key from the content.
import { createHash } from 'node:crypto'
export default {
  schema: `CREATE TABLE subjects (id text PRIMARY KEY, external_id text);
    CREATE TABLE consents (id text PRIMARY KEY, subject text, domain text, policy text, given_at timestamptz);
    CREATE TABLE audit (id serial, consent text, action text, at timestamptz DEFAULT now())`,
  routes: ({ q, tx, fixed }) => ({
    'POST /subjects': async ({ subject, domain, policy, givenAt }) => {
      await q('INSERT INTO subjects VALUES ($1) ON CONFLICT DO NOTHING', subject)
      const find = async () =>
        (
          await q(
            'SELECT * FROM consents WHERE subject=$1 AND domain=$2 AND policy=$3 AND given_at=$4',
            subject,
            domain,
            policy,
            givenAt,
          )
        )[0]
      const id =
        'cns_' +
        (fixed
          ? createHash('sha256').update([subject, domain, policy, givenAt].join()).digest('hex').slice(0, 24)
          : crypto.randomUUID())
      return (
        (await find()) ??
        tx(async (q) => {
          const [row] = await q(
            'INSERT INTO consents VALUES ($1,$2,$3,$4,$5) RETURNING *',
            id,
            subject,
            domain,
            policy,
            givenAt,
          )
          await q(`INSERT INTO audit (consent, action) VALUES ($1, 'given')`, id)
          return row
        }).catch((error) => (fixed && error.code === '23505' ? find() : Promise.reject(error)))
      )
    },
    'PATCH /subjects/:id': ({ id, externalId }) => q('UPDATE subjects SET external_id=$2 WHERE id=$1', id, externalId),
    'GET /subjects/:id': ({ id }) => q('SELECT * FROM consents WHERE subject=$1 ORDER BY given_at', id),
  }),
  test: ({ post, patch, get, make, read }) => ({
    setup: () => make('/subjects', { subject: 's1', domain: 'a.test', policy: 'v1', givenAt: '2020-01-01T10:00:00Z' }),
    operations: {
      consent: () =>
        post('/subjects', { subject: 's1', domain: 'a.test', policy: 'v2', givenAt: '2020-02-01T10:00:00Z' }),
      link: () => patch('/subjects/s1', { externalId: 'u7' }),
      show: read(() => get('/subjects/s1')),
    },
  }),
}
