// The same few operations in each library. `scope` has the variables that its snippets use.
export const TABLES = ['counters', 'seats', 'claims', 'tickets', 'names', 'debits', 'credits']
const url = process.env.DATABASE_URL

function defineModels(define) {
  const models = {}
  for (const table of TABLES) models[table] = models[table[0].toUpperCase() + table.slice(1)] = define(table)
  return models
}

async function openPrisma() {
  const { PrismaClient } = await import('@prisma/client')
  const { PrismaPg } = await import('@prisma/adapter-pg')
  // A small pool is soon empty if trials lose connections.
  const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url, max: 3 }) })
  return {
    scope: { prisma },
    find: async (table) => await prisma[table].findFirst({ where: { id: 1 } }),
    set: async (table, n, tx = prisma) => await tx[table].updateMany({ where: { id: 1 }, data: { n } }),
    insert: async (table) => await prisma[table].create({ data: { id: 1, n: 10 } }),
    remove: async (table) => await prisma[table].deleteMany({ where: { id: 1 } }),
  }
}

async function openDrizzle() {
  const { and, eq, sql } = await import('drizzle-orm')
  const { drizzle } = await import('drizzle-orm/node-postgres')
  const { integer, pgTable } = await import('drizzle-orm/pg-core')
  const db = drizzle(url)
  const models = defineModels((table) => pgTable(table, { id: integer().primaryKey(), n: integer() }))
  const isFirst = (table) => eq(models[table].id, 1)
  return {
    scope: { db, and, eq, sql, ...models },
    find: async (table) => (await db.select().from(models[table]).where(isFirst(table)))[0],
    set: async (table, n, tx = db) => await tx.update(models[table]).set({ n }).where(isFirst(table)),
    insert: async (table) => await db.insert(models[table]).values({ id: 1, n: 10 }),
    remove: async (table) => await db.delete(models[table]).where(isFirst(table)),
  }
}

async function openTypeOrm() {
  const { DataSource, EntitySchema } = await import('typeorm')
  const columns = { id: { type: 'int', primary: true }, n: { type: 'int' } }
  const models = defineModels((name) => new EntitySchema({ name, columns }))
  const entities = TABLES.map((table) => models[table])
  const { manager } = await new DataSource({ type: 'postgres', url, entities }).initialize()
  return {
    scope: { manager, ...models },
    find: async (table) => await manager.findOneBy(table, { id: 1 }),
    set: async (table, n, tx = manager) => await tx.update(table, { id: 1 }, { n }),
    insert: async (table) => await manager.insert(table, { id: 1, n: 10 }),
    remove: async (table) => await manager.delete(table, { id: 1 }),
  }
}

async function openSequelize() {
  const { DataTypes, Sequelize } = await import('sequelize')
  const sequelize = new Sequelize(url, { logging: false })
  const models = defineModels((table) => sequelize.define(table, { n: DataTypes.INTEGER }, { timestamps: false }))
  return {
    scope: { sequelize, ...models },
    find: async (table) => await models[table].findByPk(1),
    set: async (table, n, tx) => await models[table].update({ n }, { where: { id: 1 }, transaction: tx }),
    insert: async (table) => await models[table].create({ id: 1, n: 10 }),
    remove: async (table) => await models[table].destroy({ where: { id: 1 } }),
  }
}

async function openKnex() {
  const { default: connect } = await import('knex')
  const knex = connect({ client: 'pg', connection: url })
  return {
    scope: { knex },
    find: async (table) => await knex(table).where({ id: 1 }).first(),
    set: async (table, n, tx = knex) => await tx(table).where({ id: 1 }).update({ n }),
    insert: async (table) => await knex(table).insert({ id: 1, n: 10 }),
    remove: async (table) => await knex(table).where({ id: 1 }).delete(),
  }
}

async function openMongoose(packageName) {
  const { default: mongoose } = await import(packageName)
  await mongoose.connect(url)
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
}
