import { pathAt, words } from '../../sql/tokens.ts'
import type { Names } from './names.ts'
import { NO_OPERATION, refusalOf } from './rewrite-names.ts'
import { rewrite, timeoutIn } from './rewrite.ts'
import type { Edit, Statement } from './statement.ts'
import { isTimeout, type Timeouts } from './timeouts.ts'

/** The text of one Query or Parse message, and what the engine must know before it runs. */
export interface Query {
  /** For the real server. */
  readonly text: string
  readonly edits: readonly Edit[]
  /** Names a statement that the engine cannot run. */
  readonly refusal: string | undefined
  readonly createsDatabase: string | undefined
  readonly commits: boolean
  /** It may write, and means the same inside a transaction. */
  readonly canDelayCommit: boolean
  /** A rollback undoes it, so it can be sent again. */
  readonly isRepeatable: boolean
  readonly locksRows: boolean
  readonly mayChangeSchema: boolean
  /** It may change something that only a new copy of the database restores, such as statistics or privileges. */
  readonly needsNewCopy: boolean
  /** The tables in which it leaves dead rows even if it fails, and so reports none. */
  readonly targets: readonly string[]
  readonly listens: boolean
  /** Undefined unless it mentions a timeout. It has the values that its text sets. */
  readonly timeouts: Partial<Timeouts> | undefined
  /** Where it defines a custom setting, which a backend never forgets. */
  readonly definesSetting: 'here' | 'in a body' | undefined
}

const WRITES = words('insert update delete merge')
const TRANSACTIONAL = words('select insert update delete merge with truncate')
const REPEATABLE = words('select insert update delete merge with truncate lock begin start set execute')
const UNVERSIONED = words('alter grant revoke comment refresh vacuum analyze analyse cluster reindex')
const VERSIONED = words('create drop truncate do')
const AGGREGATES = words('count sum min max avg exists coalesce now')
/** An application repeats a few hundred statements. Long ones are data, and seldom repeat. */
const MAX_CACHED = 5000
const MAX_CACHED_LENGTH = 50_000

function isTransactionalDdl(statement: Statement): boolean {
  return (
    statement.isWord(0, 'create', 'alter') &&
    statement.isWord(1, 'table', 'index', 'unique', 'type', 'schema') &&
    !statement.words.includes('concurrently')
  )
}

function locksRows(statement: Statement): boolean {
  return statement.words.some((word, at) => word === 'for' && statement.isWord(at + 1, 'update', 'share', 'no', 'key'))
}

/** A wrong guess costs a round trip, or leaves out the pause before one commit. */
function mayWrite(statement: Statement): boolean {
  if (statement.verb !== 'select' || locksRows(statement)) return true
  const calls = [1, statement.words.indexOf('from') + 1].map((at) => pathAt(statement.tokens, at))
  return calls.some(({ path, end }) => statement.isSymbol(end, '(') && !AGGREGATES.has(path.at(-1) ?? ''))
}

function isRepeatable(statement: Statement): boolean {
  if (statement.verb === 'set' && statement.isWord(1, 'transaction')) return false
  // A rollback keeps the advisory locks of a session. Their waiters wake one at a time anyway.
  return (
    (REPEATABLE.has(statement.verb) || isTransactionalDdl(statement)) &&
    !statement.words.some((word) => word.includes('advisory_'))
  )
}

function targetsOf(statement: Statement): readonly string[] {
  return statement.words.flatMap((word, at) => {
    if (!WRITES.has(word) && word !== 'copy') return []
    return pathAt(statement.tokens, at + (statement.isWord(at + 1, 'into', 'only') ? 2 : 1)).path.slice(-1)
  })
}

function definesSetting(statement: Statement): boolean {
  if (statement.verb === 'set') return statement.tokens.slice(1, 4).some(({ text }) => text.includes('.'))
  const isBuiltIn = (at: number): boolean =>
    statement.tokens[at]?.kind === 'string' && !statement.text(at).includes('.')
  return statement.words.some((word, at) => word === 'set_config' && !isBuiltIn(at + 2))
}

function queryOf(sql: string, names: Names): Query {
  const { text, edits, statements, nested } = rewrite(sql, names)
  const [first] = statements
  const all = [...statements, ...nested]
  const createsDatabase =
    statements.length === 1 && first!.verb === 'create' && first!.isWord(1, 'database') ? first!.text(2) : undefined
  const assigned = all.map(timeoutIn).flatMap((one) => (one?.value === undefined ? [] : [[one.name, one.value]]))
  return {
    text: createsDatabase === undefined ? text : NO_OPERATION,
    edits,
    refusal: statements.map((statement) => refusalOf(statement, names)).find(Boolean),
    createsDatabase,
    commits: first?.isWord(0, 'commit', 'end') === true,
    canDelayCommit:
      statements.every((one) => TRANSACTIONAL.has(one.verb) || isTransactionalDdl(one)) && statements.some(mayWrite),
    // Alone, BEGIN and SET never wait, and after a savepoint they cannot choose an isolation level.
    isRepeatable: statements.every(isRepeatable) && !statements.every((one) => one.isWord(0, 'begin', 'start', 'set')),
    locksRows: statements.some(locksRows),
    mayChangeSchema: statements.some(({ verb }) => VERSIONED.has(verb) || UNVERSIONED.has(verb)),
    needsNewCopy: all.some(({ verb }) => UNVERSIONED.has(verb)),
    targets: all.flatMap(targetsOf),
    listens: all.some(({ verb }) => verb === 'listen'),
    timeouts: all.some(({ tokens }) => tokens.some((token) => isTimeout(token.text)))
      ? Object.fromEntries(assigned)
      : undefined,
    definesSetting: nested.some(definesSetting) ? 'in a body' : statements.some(definesSetting) ? 'here' : undefined,
  }
}

export function queryReader(names: Names): (sql: string) => Query {
  const cache = new Map<string, Query>()
  return (sql) => {
    const query = cache.get(sql) ?? queryOf(sql, names)
    if (cache.size >= MAX_CACHED) cache.clear()
    if (sql.length <= MAX_CACHED_LENGTH) cache.set(sql, query)
    return query
  }
}
