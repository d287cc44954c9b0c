/**
 * Names SQL statements. Saved tokens contain these keys, and the guessed effect picks the statement that names a message
 * and its commit, so neither may change without a `formerKey`. What a statement really does is decided in requests.ts.
 */
import { shortKey, type StepRequest } from '../../../sim/protocols/steps.ts'

const TOKEN =
  /"[^"]*"|`[^`]*`|--.*|\/\*[^]*?\*\/|\$(\w*)\$[^]*?\$\1\$|'[^']*(?:''[^']*)*'?|\$\d+|-?\b\d[\d.]*\b|\b(?:true|false)\b/gi
const WRITE =
  /\b(?:insert|(?<!for |key )update|delete|merge|truncate|(?:pg_)?notify|\w+_lock|\w+_unlock)\b|^(?:call|do|execute|replace|create|alter|drop|copy|lock|refresh)\b/i
/** Matches function calls, because a SELECT that calls a function may write. */
const CALL =
  /^(?:call|do|execute)\b|^select (?:\* from )?(?!(?:count|sum|max|min|avg|now|exists|coalesce|distinct|version|current_\w+|\w*json\w*)\()[\w.]+\(/i
const TABLE = /\b(?:from|join|into|(?<!for |key |do )update|table|truncate) (?:only )?(?:\w+\.)?(\w+)/gi
const LIST_OF_TABLES = /\b(?:from|update) [\w.]+(?: (?:as )?\w+)? ?,|\busing \w/i
/** The alias of a table or of a subquery. */
const ALIAS = /(?:\b(?:from|join|update) (?:only )?([\w.]+)|\))(?= (?:as )?(\w+))/gi
const HEXADECIMAL = /(?=[a-f]{0,5}\d)[\da-f]{6}/i
const MIN_GENERATED_LENGTH = 5
const MAX_EXAMINED_LENGTH = 65_536
const MAX_CACHED = 2000

interface ParsedSql extends Omit<StepRequest, 'effect'> {
  readonly writes: boolean
  readonly boundary: 'begin' | 'commit' | 'rollback' | undefined
}

/** Caches the analysis of statements. Every run sends the same ones, and those of an ORM are long. */
const cache = new Map<string, ParsedSql>()

function parse(sql: string): ParsedSql {
  const text = sql
    .replaceAll(TOKEN, (token) => (/^["`]/.test(token) ? token.slice(1, -1) : /^(?:--|\/\*)/.test(token) ? ' ' : '?'))
    .replaceAll(/\s+/g, ' ')
    .replace(/ ?; ?$/, '')
    .trim()
  const isCall = CALL.test(text)
  const boundary = boundaryOf(text)
  return {
    label: sql.replaceAll(/\s+/g, ' ').trim(),
    ...keysOf(keyOf(withoutGeneratedAliases(text)), keyOf(text)),
    tables:
      isCall || LIST_OF_TABLES.test(text)
        ? undefined
        : [...new Set(Array.from(text.matchAll(TABLE), ([, name]) => name!.toLowerCase()))],
    writes: isCall || WRITE.test(text),
    boundary,
    form: boundary === 'begin' ? 'begin' : 'sql',
  }
}

function keyOf(text: string): string {
  return shortKey(
    text
      .replace(/^(select) (?:(?! from ).){30,}(?= from )/i, '$1 …')
      .replace(/^(insert into [\w.]+) ?(?:\([^)]*\) ?)?values\b.*/i, '$1')
      .replace(/(savepoint) \S+/i, '$1')
      .replaceAll(/\?(?:, ?\?)+/g, '?'),
  )
}

/** Reports, `known` entries and older tokens have the statement with its own aliases. */
function keysOf(key: string, withAliases: string): Pick<StepRequest, 'key' | 'name' | 'formerKey'> {
  return key === withAliases ? { key } : { key, name: withAliases, formerKey: withAliases }
}

/** Some query builders make up a new alias each time, which would make each call of a statement another step. */
function withoutGeneratedAliases(text: string): string {
  const aliases = Array.from(text.matchAll(ALIAS))
    .filter(([, table = '', alias]) => text.includes(`${alias}.`) && mayBeGenerated(alias!, table))
    .map(([, , alias]) => alias!)
  if (aliases.length === 0) return text
  return text.replaceAll(/(?<![\w.])\w+/g, (word) =>
    aliases.includes(word) ? `alias${aliases.indexOf(word) + 1}` : word,
  )
}

/** People and most ORMs choose a short alias, or one that follows the name of its table. */
function mayBeGenerated(alias: string, table: string): boolean {
  const stemsOf = (name: string): string[] => Array.from(name.toLowerCase().matchAll(/(?<![a-z])[a-z]{3}/g), String)
  const followsTable = stemsOf(alias).some((stem) => stemsOf(table).includes(stem))
  return HEXADECIMAL.test(alias) || (alias.length >= MIN_GENERATED_LENGTH && !followsTable)
}

function boundaryOf(text: string): ParsedSql['boundary'] {
  if (/(?:^|; ?)(?:commit|end)\b/i.test(text)) return 'commit'
  if (/(?:^|; ?)(?:begin|start transaction)\b/i.test(text)) return 'begin'
  return /^(?:rollback|abort)\b(?!.* to )/i.test(text) ? 'rollback' : undefined
}

/** Returns a function that names the SQL statements of one connection, which it must be given in order. */
export function sqlSteps(): (sql: string) => StepRequest {
  /** The writes of the open transaction. */
  let open: ParsedSql[] | undefined
  return (whole) => {
    const sql = whole.slice(0, MAX_EXAMINED_LENGTH)
    if (cache.size > MAX_CACHED) cache.clear()
    const parsed = cache.get(sql) ?? parse(sql)
    cache.set(sql, parsed)
    const { writes, boundary, ...step } = parsed
    const written = open ?? []
    if (boundary !== undefined) open = boundary === 'begin' ? [] : undefined
    if (writes) open?.push(parsed)
    if (writes) return { ...step, effect: open === undefined ? 'commit' : 'write' }
    if (boundary !== 'commit' || written.length === 0) return { ...step, effect: 'read' }
    // Include the first write in the key, to distinguish this commit from those of other transactions.
    const { key, formerKey = key } = written[0]!
    const commitOf = (write: string): string => `COMMIT (${write.split(/ (?:set|where|select) |\(/i)[0]!.trim()})`
    return {
      label: 'COMMIT',
      ...keysOf(commitOf(key), commitOf(formerKey)),
      effect: 'commit',
      form: 'sql',
      tables: written.every(({ tables }) => tables)
        ? [...new Set(written.flatMap(({ tables }) => tables!))]
        : undefined,
    }
  }
}
