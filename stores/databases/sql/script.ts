import { type Mentions, mentionsIn } from './mentions.ts'
import { type Dialect, split, type Token, tokenize, wordOf, words } from './tokens.ts'

export type Boundary = 'begin' | 'commit' | 'rollback'

/** What the text of one or more statements says, before its names are looked up. */
export interface Script extends Mentions {
  /** It has a statement that may do anything, such as DDL or dynamic SQL. */
  readonly isOpaque: boolean
  /** The starts and ends of transactions in it, in order. */
  readonly boundaries: readonly Boundary[]
}

/** Longer statements are bulk loads, which are not worth the time. */
const MAX_PARSED_LENGTH = 2 ** 18
const MAX_CACHED_CHARACTERS = 2 ** 21
const OPAQUE: Script = { relations: [], calls: new Set(), keywords: new Set(), isOpaque: true, boundaries: [] }
const QUERIES = words(
  'select with values table insert update delete replace merge truncate call notify explain declare fetch move set',
)
const WITHOUT_DATA =
  words(`begin start commit end rollback abort savepoint release reset show use listen unlisten discard
  deallocate close describe desc unlock`)
/** The second words that turn a harmless statement into another one, as in COMMIT PREPARED and SET STATEMENT … FOR. */
const OPAQUE_VARIANTS = words('prepared not statement global')
const OPAQUE_IN_ROUTINES = words('execute create alter drop rename refresh copy load')

const caches = { postgres: new Map<string, Script>(), mysql: new Map<string, Script>() }
let cachedCharacters = 0

/** Parses what a client sends. The result is cached, because every run sends the same statements. */
export function parseRequest(sql: string, dialect: Dialect): Script {
  if (sql.length > MAX_PARSED_LENGTH) return OPAQUE
  let script = caches[dialect].get(sql)
  if (script !== undefined) return script
  cachedCharacters += sql.length
  if (cachedCharacters > MAX_CACHED_CHARACTERS) {
    for (const cache of Object.values(caches)) cache.clear()
    cachedCharacters = sql.length
  }
  const tokens = tokenize(sql, dialect)
  script = tokens === undefined ? OPAQUE : requestOf(tokens, dialect)
  caches[dialect].set(sql, script)
  return script
}

function requestOf(tokens: readonly Token[], dialect: Dialect): Script {
  const statements = split(tokens, ';').filter(({ length }) => length > 0)
  const separator = tokens.find(({ kind, text }) => kind === 'symbol' && text === ';') ?? []
  const queries = statements.filter(([first]) => !WITHOUT_DATA.has(wordOf(first)))
  return {
    ...mentionsIn(
      queries.flatMap((query) => query.concat(separator)),
      dialect,
      true,
    ),
    isOpaque: statements.some((statement) => isOpaque(statement, dialect)),
    boundaries: statements.flatMap(boundariesOf),
  }
}

function isOpaque(statement: readonly Token[], dialect: Dialect): boolean {
  const [first = '', second = ''] = statement.slice(0, 2).map(wordOf)
  if (WITHOUT_DATA.has(first) || first === 'set') return OPAQUE_VARIANTS.has(second)
  // SELECT … INTO creates a table, and EXPLAIN ANALYZE runs any statement.
  const has = (word: string): boolean => statement.some((token) => wordOf(token) === word)
  if (dialect === 'postgres' && has('into') && !has('insert') && !has('merge')) return true
  if (first === 'explain' && (has('execute') || has('create'))) return true
  return !QUERIES.has(first) && statement[0]!.kind !== 'group'
}

function boundariesOf(statement: readonly Token[]): readonly Boundary[] {
  const all = statement.slice(0, 6).map(({ text }) => text)
  const first = wordOf(statement[0])
  const next: Boundary[] = all.includes('chain') && !all.includes('no') ? ['begin'] : []
  if (first === 'begin' || (first === 'start' && all[1] === 'transaction')) return ['begin']
  if (first === 'commit' || first === 'end') return ['commit', ...next]
  if (first === 'rollback' || first === 'abort') return all.includes('to') ? [] : ['rollback', ...next]
  if (first !== 'set' || !all.includes('autocommit')) return []
  return ['0', 'off', 'false'].includes(statement.at(-1)!.text.toLowerCase()) ? ['begin'] : ['commit']
}

/** Parses the body of a routine or trigger, the query of a view, or an expression. Null stands for unreadable code. */
export function parseDefinition(sql: string | null, dialect: Dialect): Script {
  const tokens = sql === null ? undefined : tokenize(sql, dialect)
  if (tokens === undefined) return OPAQUE
  const mentions = mentionsIn(tokens, dialect, false)
  const hasOpaqueWord = [...OPAQUE_IN_ROUTINES].some((word) => mentions.keywords.has(word))
  return { ...mentions, isOpaque: hasOpaqueWord, boundaries: [] }
}
