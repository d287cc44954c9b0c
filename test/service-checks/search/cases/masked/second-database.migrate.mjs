import pg from 'pg'
for (const [name, sql] of [
  ['postgres', 'CREATE DATABASE billing'],
  ['billing', 'CREATE TABLE accounts (balance int); INSERT INTO accounts VALUES (100)'],
]) {
  const client = new pg.Client(process.env.DATABASE_URL.replace(/[^/]*$/, name))
  await client.connect()
  await client.query(sql)
  await client.end()
}
