// The same few operations in each library. `scope` has the variables that its snippets use.
export const TABLES = ['counters', 'seats', 'claims', 'tickets', 'names', 'debits', 'credits', 'members']
const url = process.env.DATABASE_URL
/** The kind of store, from the scheme of the URL. The URL of SQLite is the path of its file. */
export const store = /^(\w+):/.exec(url)?.[1] ?? 'sqlite'
const DRIVERS = { postgres: 'pg', mysql: 'mysql2', sqlite: 'better-sqlite3' }
const BY_ID = { id: 1 }

export async function connectKnex() {
  const { default: connect } = await import('knex')
  const connection = store === 'sqlite' ? { filename: url } : url
  return connect({ client: DRIVERS[store], connection, useNullAsDefault: true })
}

function defineModels(define) {
  const models = {}
  for (const table of TABLES) models[table] = models[table[0].toUpperCase() + table.slice(1)] = define(table)
  return models
}

async function connectPrisma() {
  if (store === 'mysql') {
    const { PrismaClient } = await import('./node_modules/.prisma/mysql/index.js')
    const { PrismaMariaDb } = await import('@prisma/adapter-mariadb')
    const { hostname: host, port, username: user, pathname } = new URL(url)
    return new PrismaClient({
      adapter: new PrismaMariaDb({ host, port: Number(port), user, database: pathname.slice(1) }),
    })
  }
  const { PrismaClient } = await import('@prisma/client')
  const { PrismaPg } = await import('@prisma/adapter-pg')
  // A small pool is soon empty if trials lose connections.
  return new PrismaClient({ adapter: new PrismaPg({ connectionString: url, max: 3 }) })
}

async function openPrisma() {
  const prisma = await connectPrisma()
  return {
    scope: { prisma },
    find: async (table, where = BY_ID, tx = prisma) => await tx[table].findFirst({ where }),
    transact: (work) => prisma.$transaction(work),
    set: async (table, n, tx = prisma) => await tx[table].updateMany({ where: { id: 1 }, data: { n } }),
    insert: async (table, tx = prisma) => await tx[table].create({ data: { id: 1, n: 10 } }),
    remove: async (table) => await prisma[table].deleteMany({ where: { id: 1 } }),
  }
}

async function openDrizzle() {
  const { and, eq, sql } = await import('drizzle-orm')
  const { drizzle } = await import(`drizzle-orm/${store === 'postgres' ? 'node-postgres' : DRIVERS[store]}`)
  const dialect = store === 'postgres' ? 'pg' : store
  const { int, integer = int, [`${dialect}Table`]: defineTable } = await import(`drizzle-orm/${dialect}-core`)
  const db = drizzle(url)
  const models = defineModels((table) =>
    defineTable(table, { id: integer().primaryKey(), n: integer(), code: integer().default(7) }),
  )
  const isFirst = (table, { id, code } = BY_ID) => (id ? eq(models[table].id, id) : eq(models[table].code, code))
  return {
    scope: { db, and, eq, sql, ...models },
    find: async (table, where, tx = db) => (await tx.select().from(models[table]).where(isFirst(table, where)))[0],
    transact: (work) => db.transaction(work),
    set: async (table, n, tx = db) => await tx.update(models[table]).set({ n }).where(isFirst(table)),
    insert: async (table, tx = db) => await tx.insert(models[table]).values({ id: 1, n: 10 }),
    remove: async (table) => await db.delete(models[table]).where(isFirst(table)),
  }
}

async function openTypeOrm() {
  const { DataSource, EntitySchema } = await import('typeorm')
  const columns = { id: { type: 'int', primary: true }, n: { type: 'int' }, code: { type: 'int', insert: false } }
  const models = defineModels((name) => new EntitySchema({ name, columns }))
  const entities = TABLES.map((table) => models[table])
  const address = store === 'sqlite' ? { type: DRIVERS.sqlite, database: url } : { type: store, url }
  const { manager } = await new DataSource({ ...address, entities }).initialize()
  return {
    scope: { manager, ...models },
    find: async (table, where = BY_ID, tx = manager) => await tx.findOneBy(table, where),
    transact: (work) => manager.transaction(work),
    set: async (table, n, tx = manager) => await tx.update(table, { id: 1 }, { n }),
    insert: async (table, tx = manager) => await tx.insert(table, { id: 1, n: 10 }),
    remove: async (table) => await manager.delete(table, { id: 1 }),
  }
}

async function openSequelize() {
  const { DataTypes, Sequelize } = await import('sequelize')
  const sequelize = new Sequelize(url, { logging: false })
  const models = defineModels((table) =>
    sequelize.define(table, { n: DataTypes.INTEGER, code: DataTypes.INTEGER }, { timestamps: false }),
  )
  return {
    scope: { sequelize, ...models },
    find: async (table, where = BY_ID, tx) => await models[table].findOne({ where, transaction: tx }),
    transact: (work) => sequelize.transaction(work),
    set: async (table, n, tx) => await models[table].update({ n }, { where: { id: 1 }, transaction: tx }),
    insert: async (table, tx) => await models[table].create({ id: 1, n: 10 }, { transaction: tx }),
    remove: async (table) => await models[table].destroy({ where: { id: 1 } }),
  }
}

async function openKnex() {
  const knex = await connectKnex()
  return {
    scope: { knex },
    find: async (table, where = BY_ID, tx = knex) => await tx(table).where(where).first(),
    transact: (work) => knex.transaction(work),
    set: async (table, n, tx = knex) => await tx(table).where({ id: 1 }).update({ n }),
    insert: async (table, tx = knex) => await tx(table).insert({ id: 1, n: 10 }),
    remove: async (table) => await knex(table).where({ id: 1 }).delete(),
  }
}

async function openMongoose(packageName, options) {
  const { default: mongoose } = await import(packageName)
  await mongoose.connect(url, options)
  const schema = new mongoose.Schema({ _id: Number, n: Number })
  // No write may be blamed on this hook. Mongoose 9 has no next().
  if (packageName !== 'mongoose') schema.pre('save', (next) => next())
  const models = defineModels((table) => mongoose.model(table, schema))
  for (const table of TABLES) await models[table].init()
  return {
    scope: { mongoose, ...models },
    find: async (table) => await models[table].findById(1),
    set: async (table, n, tx) => await models[table].updateOne({ _id: 1 }, { n }, { session: tx }),
    insert: async (table) => await new models[table]({ _id: 1, n: 10 }).save(),
    remove: async (table) => await models[table].deleteOne({ _id: 1 }),
  }
}

export const LIBRARIES = {
  prisma: openPrisma,
  drizzle: openDrizzle,
  typeorm: openTypeOrm,
  sequelize: openSequelize,
  knex: openKnex,
  mongoose: () => openMongoose('mongoose'),
  mongoose7: () => openMongoose('./older/mongoose.cjs'),
  mongoose5: () => openMongoose('./oldest/mongoose.cjs', { useNewUrlParser: true, useUnifiedTopology: true }),
}
