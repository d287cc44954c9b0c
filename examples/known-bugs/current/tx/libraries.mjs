// Each entry returns `transaction(work)`, written as the library's documentation shows.
const url = process.env.DATABASE_URL ?? 'postgres://postgres@db/postgres'
const log = (error) => console.log('error event:', error.message)
const timeouts = {
  connectionTimeoutMillis: 3000,
  keepAlive: true,
  keepAliveInitialDelayMillis: 5000,
  ...(process.env.QUERY_TIMEOUT && { query_timeout: 3000 }),
}
async function pool() {
  const { default: pg } = await import('pg')
  return new pg.Pool({ connectionString: url, max: 2, ...timeouts })
    .on('error', log)
    .on('connect', (client) => client.on('error', log))
}
export const libraries = {
  async knex() {
    const db = (await import('knex')).default({
      client: 'pg',
      connection: { connectionString: url, ...timeouts },
      pool: { min: 0, max: 2 },
    })
    return (work) => db.transaction((tx) => work((text) => tx.raw(text)))
  },
  async drizzle() {
    const db = (await import('drizzle-orm/node-postgres')).drizzle(await pool())
    return (work) => db.transaction((tx) => work((text) => tx.execute(text)))
  },
  async sequelize() {
    const { Sequelize } = await import('sequelize')
    const db = new Sequelize(url, { logging: false, pool: { max: 2 }, dialectOptions: timeouts })
    return (work) => db.transaction((transaction) => work((text) => db.query(text, { transaction })))
  },
}
