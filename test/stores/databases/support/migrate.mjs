import pg from 'pg'

const client = new pg.Client(process.env.DATABASE_URL)
await client.connect()
process.stdout.write('migrating\n')
await client.query(process.argv[2] ?? 'CREATE TABLE migrated AS SELECT now() AS at, count(*)::int AS rows FROM t')
if (!process.env.STAYS) await client.end()
