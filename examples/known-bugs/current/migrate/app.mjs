import knex from 'knex'
const migrationSource = {
  getMigrations: async () => ['one', 'two'],
  getMigrationName: (name) => name,
  getMigration: async (name) => ({ up: (db) => db('applied').insert({ name }), down: async () => {} }),
}
const db = knex({
  client: 'pg',
  connection: process.env.DATABASE_URL ?? 'postgres://postgres@db/postgres',
  migrations: { migrationSource },
})
console.log('ready')
for (let done = false; !done;) {
  await new Promise((next) => setTimeout(next, 2000))
  done = await db.migrate.latest().then(
    () => true,
    (error) => console.log('failed:', error.message),
  )
}
console.log('migrated')
await db.destroy()
