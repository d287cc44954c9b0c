/** The fixes in the API of each data library. `.ci/extended libraries` runs every snippet against its library. */
import type { DataLibrary } from '../../results/finding-cause.ts'
import type { StatementStore } from '../../../stores/contract/statements.ts'

/** The names for a snippet. Its free variables are the columns that find the row, `amount`, `changes`, and `row` for what was read. */
export interface Target {
  readonly table: string
  /** The table as an identifier, such as `orderLines`, and as a class, such as `OrderLines`. */
  readonly model: string
  readonly entity: string
  /** The fields of an object that selects the row, such as `id, state: row.state`. */
  readonly where: string
  readonly conditions: readonly Condition[]
  readonly quote: (column: string) => string
}

export interface Condition {
  readonly column: string
  /** The JavaScript expression with which the column is compared. */
  readonly value: string
  readonly mayBeNull: boolean
}

export interface Counter {
  readonly column: string
  readonly sign: '+' | '-'
}

export interface LibrarySnippets {
  readonly title: string
  readonly increment: (target: Target, counters: readonly Counter[]) => string
  /** The snippets of `update` and `delete` set `count` to the number of changed rows. */
  readonly update: (target: Target, store: StatementStore) => string
  readonly delete: (target: Target, store: StatementStore) => string
  /** The snippet that locks the row within `transaction`. MongoDB has no such lock. */
  readonly lock?: (target: Target) => string
  readonly transaction: string
  readonly sqliteTransaction?: { readonly code: string; readonly note: string }
  /** Runs SQL within `transaction`. */
  readonly execute?: (sql: string) => string
  /** How a statement joins that transaction. */
  readonly joining: string
  /** The condition under which `error` is that of a unique constraint. `testCode` tests the driver's code. */
  readonly isDuplicate: (testCode: (code: string) => string) => string
}

function listCounters(counters: readonly Counter[], write: (counter: Counter) => string): string {
  return counters.map((counter) => `${counter.column}: ${write(counter)}`).join(', ')
}

function listAmounts(counters: readonly Counter[]): string {
  return listCounters(counters, ({ sign }) => (sign === '-' ? '-amount' : 'amount'))
}

function writeDrizzleWhere({ model, conditions }: Target): string {
  const tests = conditions.map(({ column, value, mayBeNull }) => {
    const isNull = `isNull(${model}.${column})`
    const isEqual = `eq(${model}.${column}, ${value})`
    if (value === 'null') return isNull
    return mayBeNull ? `${value} === null ? ${isNull} : ${isEqual}` : isEqual
  })
  return tests.length === 1 ? `where(${tests[0]})` : `where(and(${tests.join(', ')}))`
}

function countDrizzleRows(query: string, store: StatementStore): string {
  if (store === 'mysql') return `const [{ affectedRows: count }] = await ${query}`
  return `const { length: count } = await ${query}.returning()`
}

/** Writes a TypeORM condition. It uses `IsNull()`, because TypeORM ignores or rejects a plain null. */
function writeTypeOrmWhere({ conditions }: Target): string {
  const fields = conditions.map(({ column, value, mayBeNull }) => {
    if (value === column) return column
    if (value === 'null') return `${column}: IsNull()`
    return mayBeNull ? `${column}: ${value} ?? IsNull()` : `${column}: ${value}`
  })
  return `{ ${fields.join(', ')} }`
}

export const LIBRARY_SNIPPETS: Readonly<Record<DataLibrary, LibrarySnippets>> = {
  prisma: {
    title: 'Prisma',
    increment: ({ model, where }, counters) => {
      const data = listCounters(counters, ({ sign }) => `{ ${sign === '-' ? 'decrement' : 'increment'}: amount }`)
      return `await prisma.${model}.updateMany({ where: { ${where} }, data: { ${data} } })`
    },
    update: ({ model, where }) =>
      `const { count } = await prisma.${model}.updateMany({ where: { ${where} }, data: changes })`,
    delete: ({ model, where }) => `const { count } = await prisma.${model}.deleteMany({ where: { ${where} } })`,
    lock: ({ table, conditions, quote }) => {
      const condition = conditions
        .map(({ column, value }) => `${quote(column)} ${value === 'null' ? 'IS NULL' : `= \${${value}}`}`)
        .join(' AND ')
      const statement = `SELECT * FROM ${quote(table)} WHERE ${condition} FOR UPDATE`
      return `const [row] = await tx.$queryRaw\`${statement.replaceAll('`', '\\`')}\``
    },
    transaction: 'await prisma.$transaction(async (tx) => { ... })',
    execute: (sql) => `await tx.$executeRaw\`${sql}\``,
    joining: 'Use tx instead of prisma for every query in it.',
    isDuplicate: () => "error.code === 'P2002'",
  },
  drizzle: {
    title: 'Drizzle',
    increment: (target, counters) => {
      const values = listCounters(
        counters,
        ({ column, sign }) => `sql\`\${${target.model}.${column}} ${sign} \${amount}\``,
      )
      return `await db.update(${target.model}).set({ ${values} }).${writeDrizzleWhere(target)}`
    },
    update: (target, store) =>
      countDrizzleRows(`db.update(${target.model}).set(changes).${writeDrizzleWhere(target)}`, store),
    delete: (target, store) => countDrizzleRows(`db.delete(${target.model}).${writeDrizzleWhere(target)}`, store),
    lock: (target) =>
      `const [row] = await tx.select().from(${target.model}).${writeDrizzleWhere(target)}.for('update')`,
    transaction: 'await db.transaction(async (tx) => { ... })',
    sqliteTransaction: {
      code: 'db.transaction((tx) => { ... })',
      note: 'With a synchronous driver, the callback must not be async. End each query in it with .run(), .get() or .all().',
    },
    execute: (sql) => `await tx.execute(sql\`${sql}\`)`,
    joining: 'Use tx instead of db for every query in it.',
    isDuplicate: (testCode) => testCode('(error.cause ?? error).code'),
  },
  typeorm: {
    title: 'TypeORM',
    increment: ({ entity, where }, counters) => {
      const calls = counters.map(
        ({ column, sign }) =>
          `await manager.${sign === '-' ? 'decrement' : 'increment'}(${entity}, { ${where} }, '${column}', amount)`,
      )
      return calls.join('; ')
    },
    update: (target) =>
      `const { affected: count } = await manager.update(${target.entity}, ${writeTypeOrmWhere(target)}, changes)`,
    delete: (target) =>
      `const { affected: count } = await manager.delete(${target.entity}, ${writeTypeOrmWhere(target)})`,
    lock: (target) =>
      `const row = await tx.findOne(${target.entity}, { where: ${writeTypeOrmWhere(target)}, lock: { mode: 'pessimistic_write' } })`,
    transaction: 'await manager.transaction(async (tx) => { ... })',
    execute: (sql) => `await tx.query('${sql}')`,
    joining: 'Use tx or tx.getRepository() for every query in it.',
    isDuplicate: (testCode) => testCode('error.code'),
  },
  sequelize: {
    title: 'Sequelize',
    increment: ({ entity, where }, counters) =>
      `await ${entity}.increment({ ${listAmounts(counters)} }, { where: { ${where} } })`,
    update: ({ entity, where }) => `const [count] = await ${entity}.update(changes, { where: { ${where} } })`,
    delete: ({ entity, where }) => `const count = await ${entity}.destroy({ where: { ${where} } })`,
    lock: ({ entity, where }) =>
      `const row = await ${entity}.findOne({ where: { ${where} }, transaction: tx, lock: tx.LOCK.UPDATE })`,
    transaction: 'await sequelize.transaction(async (tx) => { ... })',
    execute: (sql) => `await sequelize.query('${sql}', { transaction: tx })`,
    joining: 'Pass { transaction: tx } to every query in it.',
    isDuplicate: () => "error.name === 'SequelizeUniqueConstraintError'",
  },
  knex: {
    title: 'Knex',
    increment: ({ table, where }, counters) =>
      `await knex('${table}').where({ ${where} }).increment({ ${listAmounts(counters)} })`,
    update: ({ table, where }) => `const count = await knex('${table}').where({ ${where} }).update(changes)`,
    delete: ({ table, where }) => `const count = await knex('${table}').where({ ${where} }).delete()`,
    lock: ({ table, where }) => `const row = await tx('${table}').where({ ${where} }).forUpdate().first()`,
    transaction: 'await knex.transaction(async (tx) => { ... })',
    sqliteTransaction: {
      code: "await knex.transaction(async (tx) => { ... }).catch(async (error) => { if (error.code === 'SQLITE_BUSY' && error.message.startsWith('COMMIT')) await knex.raw('ROLLBACK'); throw error })",
      note: 'SQLite keeps a transaction open if its COMMIT finds the database busy, and Knex does not roll it back.',
    },
    execute: (sql) => `await tx.raw('${sql}')`,
    joining: 'Use tx instead of knex for every query in it.',
    isDuplicate: (testCode) => testCode('error.code'),
  },
  mongoose: {
    title: 'Mongoose',
    increment: ({ entity, where }, counters) =>
      `await ${entity}.updateOne({ ${where} }, { $inc: { ${listAmounts(counters)} } })`,
    // Mongoose 5 has only `n`.
    update: ({ entity, where }) =>
      `const { n, matchedCount: count = n } = await ${entity}.updateOne({ ${where} }, changes)`,
    delete: ({ entity, where }) => `const { deletedCount: count } = await ${entity}.deleteOne({ ${where} })`,
    transaction: 'await mongoose.connection.transaction(async (tx) => { ... })',
    joining:
      'Pass { session: tx } to every query in it, as in Model.create([document], { session: tx }). The callback can run again, so load and change documents within it.',
    isDuplicate: (testCode) => testCode('error.code'),
  },
}
