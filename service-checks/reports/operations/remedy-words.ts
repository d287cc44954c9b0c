/** Words the fixes of a finding, with the names of the application's tables and columns. */
import type { ColumnValue, Remedy } from '../../results/finding-cause.ts'
import type { StatementStore } from '../../../stores/contract/statements.ts'

/** One fix: what to do, a sketch of the statement, and what else it takes. */
export interface Fix {
  readonly kind: Remedy['kind']
  readonly sentence: string
  readonly code?: string | undefined
  readonly notes: readonly string[]
}

type Of<Kind extends Remedy['kind']> = Extract<Remedy, { kind: Kind }>
type Wording = Omit<Fix, 'kind'>

/** Where the manual is, seen from a project. Each kind of remedy is an anchor of that page. */
export const RECIPES = 'node_modules/petrel/docs/guides/recipes.md'

/** Reserved words that are common names of tables and columns. */
const RESERVED = new Set([
  'user',
  'order',
  'group',
  'key',
  'limit',
  'table',
  'from',
  'to',
  'end',
  'default',
  'index',
  'rank',
])
const DUPLICATE_ERRORS: Readonly<Record<StatementStore, string>> = {
  postgres: 'unique_violation (23505)',
  mysql: 'ER_DUP_ENTRY (1062)',
  mongodb: 'the duplicate key error (11000)',
  redis: 'the error',
  sqlite: 'SQLITE_CONSTRAINT_UNIQUE or SQLITE_CONSTRAINT_PRIMARYKEY',
}

const USE_SAVEPOINT = 'The error aborts the open transaction, so within your try block, wrap the insert in a savepoint:'

export function fixOf(remedy: Remedy): Fix {
  const wording = wordingOf(remedy)
  return { kind: remedy.kind, ...wording, notes: [...wording.notes, ...describeLoop(remedy)] }
}

function describeLoop(remedy: Remedy): readonly string[] {
  if (!('key' in remedy) || remedy.hasSeveralRows !== true || remedy.store === 'redis') return []
  if (remedy.kind === 'row-lock' && !remedy.isOnRow) return []
  const order = listed(remedy.lookup?.columns ?? remedy.key) || 'their key'
  return [
    `A request can change several rows, so do this for each, sorted by ${order} to avoid deadlocks.`,
    'Use one transaction for the loop and the other writes, and throw to refuse, which undoes the earlier rows.',
  ]
}

function wordingOf(remedy: Remedy): Wording {
  switch (remedy.kind) {
    case 'atomic-update':
      return atomicUpdate(remedy)
    case 'row-lock':
      return rowLock(remedy)
    case 'conditional-update':
      return conditionalUpdate(remedy)
    case 'unique-constraint':
      return uniqueConstraint(remedy)
    case 'one-transaction':
      return oneTransaction(remedy)
    case 'checked-commit':
      return checkedCommit(remedy)
    case 'lock-order':
      return {
        sentence: `Lock the rows of ${listed(remedy.tables)} in the same order in every transaction, before changing any.`,
        notes: ['Within one table, use SELECT ... ORDER BY its key FOR UPDATE.'],
      }
    case 'idempotency-key':
      return idempotencyKey(remedy)
    case 'outbox':
      return outbox(remedy)
  }
}

function checkedCommit({ isRolledBack, refusal, isConflict }: Of<'checked-commit'>): Wording {
  if (refusal !== undefined)
    return {
      sentence: `Answer with a 5xx status when the database or a provider fails. ${refusal} tells the client that nothing has happened.`,
      notes: [
        'Catch only the errors that mean a refusal, and rethrow the others. A transaction does not help, because the reply to its COMMIT can be lost too.',
      ],
    }
  if (isRolledBack === true)
    return {
      sentence:
        'COMMIT was answered with ROLLBACK, because the error of this statement was caught. Let it fail the request.',
      notes: ['If the statement is optional, run it after the COMMIT, or within a SAVEPOINT.'],
    }
  const notes = isConflict === true ? ['The database has refused it, so retry the transaction or answer 503.'] : []
  return { sentence: 'Wait for the COMMIT, and let its error fail the request.', notes }
}

function oneTransaction(remedy: Of<'one-transaction'>): Wording {
  const { tables, isAcknowledged, hasEmptyTransaction, bypassingTables, needsReplicaSet } = remedy
  const notes = [
    ...(isAcknowledged ? ['Answer only after it has committed, and let an error fail the request.'] : []),
    ...(needsReplicaSet === true ? ['MongoDB needs a replica set for this.'] : []),
  ]
  if (bypassingTables !== undefined)
    return {
      sentence: `The write to ${listed(bypassingTables)} bypasses the open transaction. Send it on that transaction's connection, unless it must outlast a rollback.`,
      notes,
    }
  if (hasEmptyTransaction !== true)
    return { sentence: `Make the writes to ${listed(tables)} in one transaction, on one connection.`, notes }
  return {
    sentence: `The transaction was empty. Make the writes to ${listed(tables)} on its connection, before it ends.`,
    notes: ['A synchronous transaction, as in better-sqlite3, commits at the first await.', ...notes],
  }
}

function listed(names: readonly string[]): string {
  return names.length < 2 ? names.join() : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

export function sqlName(name: string, store: StatementStore): string {
  const isPlain = (part: string): boolean =>
    (store === 'mysql' ? /^[a-z_]\w*$/i : /^[a-z_][a-z\d_]*$/).test(part) && !RESERVED.has(part.toLowerCase())
  const quote = store === 'mysql' ? '`' : '"'
  return name
    .split('.')
    .map((part) => (isPlain(part) ? part : quote + part.replaceAll(quote, quote + quote) + quote))
    .join('.')
}

function keyCondition(key: readonly string[], store: StatementStore): string {
  return key.map((column) => `${sqlName(column, store)} = ?`).join(' AND ') || '...'
}

function mongoFields(columns: readonly string[], value: string): string {
  return columns.map((column) => `${/^\w+$/.test(column) ? column : `'${column}'`}: ${value}`).join(', ')
}

function sameIn(alsoIn: string | undefined): readonly string[] {
  return alsoIn === undefined ? [] : [`Do the same in ${alsoIn}.`]
}

function atomicUpdate({ store, table, key, columns, debits = [], alsoIn }: Of<'atomic-update'>): Wording {
  const signOf = (column: string): string => (debits.includes(column) ? '-' : '')
  if (store === 'redis') {
    const field = /^value\.(.+)/.exec(columns[0]!)?.[1]
    return {
      sentence: `Let Redis change ${table}, instead of writing back a value that was read:`,
      code:
        field === undefined
          ? `${debits.length > 0 ? 'DECRBY' : 'INCRBY'} <key> <amount>`
          : `HINCRBY <key> ${field} ${signOf(columns[0]!)}<amount>`,
      notes: ['If there is a limit, check the value that this returns.', ...sameIn(alsoIn)],
    }
  }
  const assignments = columns
    .map((column) => `${sqlName(column, store)} = ${sqlName(column, store)} ${signOf(column) || '+'} ?`)
    .join(', ')
  const example = debits.length > 0 && store !== 'mongodb' ? `, such as ${sqlName(debits[0]!, store)} >= ?,` : ''
  return {
    sentence: `Let the database compute ${listed(columns.map((column) => `${table}.${column}`))}:`,
    code:
      store === 'mongodb'
        ? `${table}.updateOne({ _id }, { $inc: { ${columns.map((column) => mongoFields([column], `${signOf(column)}amount`)).join(', ')} } })`
        : `UPDATE ${sqlName(table, store)} SET ${assignments} WHERE ${keyCondition(key, store)}`,
    notes: [
      `Move any check of the old value${example} into its condition, and refuse if no row has changed.`,
      ...sameIn(alsoIn),
    ],
  }
}

function rowLock({ store, table, key, lookup, isOnRow, parentKey, alsoIn }: Of<'row-lock'>): Wording {
  const nullTests = (lookup?.nullColumns ?? []).map((column) => sqlCondition({ column, value: null }, store))
  const condition = [keyCondition(lookup?.columns ?? key, store), ...nullTests].join(' AND ')
  const other = alsoIn === undefined ? [] : [`Take the same lock in ${alsoIn}, before it reads anything.`]
  if (isOnRow)
    return {
      sentence: `Read and write in one transaction that begins by locking the row of ${table}:`,
      code: `SELECT ... FROM ${sqlName(table, store)} WHERE ${condition} FOR UPDATE`,
      notes: other,
    }
  if (parentKey !== undefined)
    return {
      sentence: `Read and write in one transaction that begins by locking the parent row, to which ${listed(parentKey.map((column) => `${table}.${column}`))} refers, with SELECT ... FOR UPDATE.`,
      notes: other,
    }
  const advisory = store === 'postgres' ? ', or call pg_advisory_xact_lock(id)' : ''
  return {
    sentence: `Read and write in one transaction that begins with a lock which every writer of ${table} takes.`,
    notes: [
      `Locking what the read returns does not stop new rows. Lock their parent row with SELECT ... FOR UPDATE${advisory}.`,
      ...other,
    ],
  }
}

function conditionalUpdate({
  store,
  table,
  key,
  verb,
  columns,
  nullColumns,
  isSetOnce,
  alsoIn,
}: Of<'conditional-update'>): Wording {
  const forNull = isSetOnce === true ? 'IS NULL' : `${store === 'mysql' ? '<=>' : 'IS NOT DISTINCT FROM'} <as read>`
  const conditions = columns
    .map((column) => ` AND ${sqlName(column, store)} ${nullColumns.includes(column) ? forNull : '= <as read>'}`)
    .join('')
  const filter = `{ ${['_id', mongoFields(columns, '<as read>')].filter(Boolean).join(', ')} }`
  const statement =
    verb === 'delete' ? `DELETE FROM ${sqlName(table, store)}` : `UPDATE ${sqlName(table, store)} SET ...`
  return {
    sentence: `Let the write to ${table} decide which call wins:`,
    code:
      store === 'mongodb'
        ? `${table}.${verb === 'delete' ? `deleteOne(${filter})` : `updateOne(${filter}, ...)`}`
        : `${statement} WHERE ${keyCondition(key, store)}${conditions}`,
    notes: ['Do this before any other effect. If no row has changed, read again or refuse.', ...sameIn(alsoIn)],
  }
}

function sqlCondition({ column, value }: ColumnValue, store: StatementStore): string {
  const constant = typeof value === 'string' ? `'${value.replaceAll("'", "''")}'` : value
  return `${sqlName(column, store)} ${value === null ? 'IS NULL' : `= ${constant}`}`
}

function indexStatement({ store, table, columns = [], where = [] }: Of<'unique-constraint'>): string {
  if (store === 'mongodb') {
    const filter = where.map(({ column, value }) => mongoFields([column], JSON.stringify(value))).join(', ')
    return `${table}.createIndex({ ${mongoFields(columns, '1')} }, { unique: true${filter && `, partialFilterExpression: { ${filter} }`} })`
  }
  const names = columns.map((column) => sqlName(column, store)).join(', ')
  const index = sqlName(`${table.split('.').at(-1)}_${columns.join('_')}_key`.toLowerCase(), store)
  const head = `CREATE UNIQUE INDEX ${index} ON ${sqlName(table, store)}`
  const condition = where.map((one) => sqlCondition(one, store)).join(' AND ')
  if (condition === '') return `${head} (${names})`
  // MySQL has no partial indexes, but lets rows repeat in which a part of the key is NULL.
  return store === 'mysql' ? `${head} (${names}, (IF(${condition}, 1, NULL)))` : `${head} (${names}) WHERE ${condition}`
}

/**
 * Writes the snippet that guards a statement with a savepoint. `execute` returns the code that runs a statement in the
 * open transaction.
 */
function writeSavepoint(execute: (sql: string) => string): string {
  const rollBack = execute('ROLLBACK TO SAVEPOINT attempt')
  return `${execute('SAVEPOINT attempt')}; try { ... } catch (error) { ${rollBack}; throw error }`
}

export function uniqueConstraint(
  remedy: Of<'unique-constraint'>,
  error: string = DUPLICATE_ERRORS[remedy.store],
  execute: (sql: string) => string = (sql) => `await client.query('${sql}')`,
): Wording {
  const { store, table, columns, where = [] } = remedy
  const reaction = `catch ${error} and do what the code does when the row exists`
  const savepoint = remedy.needsSavepoint === true ? writeSavepoint(execute) : undefined
  const rollbackNote =
    savepoint === undefined ? 'Inside a transaction, roll back first.' : `${USE_SAVEPOINT} ${savepoint}`
  const afterRollback = store === 'mysql' || store === 'sqlite' ? [] : [rollbackNote]
  if (columns === undefined) {
    const sentence = `A unique constraint of ${table} rejects the second insert. At that insert, ${reaction}.`
    if (savepoint === undefined) return { sentence, notes: afterRollback }
    return { sentence: `${sentence} ${USE_SAVEPOINT}`, code: savepoint, notes: [] }
  }
  const forMariaDb = store === 'mysql' && where.length > 0 ? ['In MariaDB, put the IF into a generated column.'] : []
  return {
    sentence: `Let the database reject the second row of ${table}:`,
    code: indexStatement(remedy),
    notes: [`At the insert, ${reaction}.`, ...afterRollback, ...forMariaDb],
  }
}

function idempotencyKey({ tables, calls }: Of<'idempotency-key'>): Wording {
  const stable =
    'It must be the same in every attempt, like the id of the order, event or job, or a key that the client sends.'
  const outgoing = `an idempotency key with ${listed(calls)}, if the provider supports one.`
  if (tables.length === 0) return { sentence: `Send ${outgoing}`, notes: [stable] }
  return {
    sentence: `Store an idempotency key under a unique constraint, in one transaction with the writes to ${listed(tables)}.`,
    notes: [
      stable,
      'If it is already stored, skip the writes and answer as before.',
      ...(calls.length > 0 ? [`Also send ${outgoing}`] : []),
    ],
  }
}

function outbox({ tables, calls, isCallFirst }: Of<'outbox'>): Wording {
  const worker = `Let a worker send ${listed(calls)} for each such row until it succeeds, with the row's id as an idempotency key if the receiver takes one.`
  if (!isCallFirst)
    return {
      sentence: `Use an outbox: insert a row for the work that remains, in one transaction with the writes to ${listed(tables)}.`,
      notes: [worker, 'Then it marks the row as done.'],
    }
  return {
    sentence: 'Use an outbox: commit a row that records the intent before anything is sent.',
    notes: [worker, `Then it writes to ${listed(tables)} and marks the row as done, in one transaction.`],
  }
}
