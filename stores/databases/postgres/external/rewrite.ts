/** Points SQL at the substitutes for the clock, random values and timeouts. */
import { isName } from '../../sql/tokens.ts'
import type { Names } from './names.ts'
import { readsCatalog, rewriteNames } from './rewrite-names.ts'
import { type Edit, type Statement, statementsOf } from './statement.ts'
import { CLOCK_KEYWORDS, SUBSTITUTED } from './substitutes.ts'
import { durationMs, isTimeout, type TimeoutName } from './timeouts.ts'

export interface Rewritten {
  readonly text: string
  /** In the order of the text. */
  readonly edits: readonly Edit[]
  readonly statements: readonly Statement[]
  /** The statements in the bodies of its functions and DO blocks. */
  readonly nested: readonly Statement[]
}

/** After these, a name with parentheses is not a call. */
const BEFORE_DEFINITION = [
  'function',
  'procedure',
  'routine',
  'exists',
  'into',
  'table',
  'references',
  'view',
  'with',
  'copy',
]
/** Where extensions are usually installed. A function of the same name elsewhere is the application's own. */
const EXTENSION_SCHEMAS = new Set(['public', 'extensions'])
const TIME_TYPES = ['timestamp', 'timestamptz', 'date', 'time', 'timetz']
const TIME_LITERALS: ReadonlyMap<string, string> = new Map([
  ['now', '_petrel.now()'],
  ['now()', '_petrel.now()'],
  ['today', '_petrel."current_date"()'],
  ['tomorrow', '(_petrel."current_date"() + 1)'],
  ['yesterday', '(_petrel."current_date"() - 1)'],
])

function rewriteCall(statement: Statement, at: number): void {
  const name = statement.text(at)
  if (statement.argumentCount(at + 1) !== SUBSTITUTED.get(name)) return
  const first = statement.isSymbol(at - 1, '.') && at >= 2 ? at - 2 : at
  const schema = first === at ? 'pg_catalog' : statement.text(first)
  const isBuiltIn = schema === 'pg_catalog' || (EXTENSION_SCHEMAS.has(schema) && /^(?:uuid|gen)_/.test(name))
  if (!isBuiltIn || statement.isWord(first - 1, ...BEFORE_DEFINITION)) return
  if (name !== 'pg_backend_pid' || !readsCatalog(statement)) statement.replace(first, `_petrel.${name}`, at)
}

function rewriteKeyword(statement: Statement, at: number): void {
  const word = statement.words[at]!
  const isSubstituted = Object.hasOwn(CLOCK_KEYWORDS, word) || (word === 'current_user' && !readsCatalog(statement))
  if (!isSubstituted || statement.isWord(at - 1, 'as') || statement.isSymbol(at - 1, '.')) return
  statement.replace(at, `_petrel."${word}"${statement.isSymbol(at + 1, '(') ? '' : '()'}`)
}

function rewriteString(statement: Statement, at: number): void {
  const value = statement.text(at).toLowerCase()
  if (isTimeout(value) && statement.isWord(at - 2, 'set_config', 'current_setting'))
    statement.replace(at, `'_petrel.${value}'`)
  const time = TIME_LITERALS.get(value)
  if (time === undefined) return
  // TypeORM and old dumps write ('now'::text)::timestamp.
  const isThroughText =
    statement.isWord(at + 2, 'text') && statement.isSymbol(at + 4, '::') && statement.isWord(at + 5, ...TIME_TYPES)
  if (statement.isWord(at - 1, ...TIME_TYPES)) statement.replace(at - 1, `${time}::${statement.text(at - 1)}`, at)
  else if (statement.isSymbol(at + 1, '::') && (statement.isWord(at + 2, ...TIME_TYPES) || isThroughText))
    statement.replace(at, time)
}

/** The timeout that a SET, RESET or SHOW is about. An invalid value is left for the server to reject. */
export function timeoutIn(
  statement: Statement,
): { readonly at: number; readonly name: TimeoutName; readonly value?: string } | undefined {
  const at = statement.isWord(1, 'local', 'session') ? 2 : 1
  const name = statement.text(at).toLowerCase()
  if (!statement.isWord(0, 'set', 'reset', 'show') || !isTimeout(name)) return undefined
  if (statement.verb !== 'set' || statement.isWord(at + 2, 'default')) return { at, name }
  const value = statement.text(at + 2)
  return Number.isNaN(durationMs(value)) ? undefined : { at, name, value }
}

/** Whether a string is the body of a function or a DO block, or the text of a dynamic statement. */
function isCode(statement: Statement, at: number): boolean {
  if (statement.verb === 'do' || statement.isWord(at - 1, 'execute')) return true
  if (statement.isWord(at - 2, 'format') && statement.isWord(at - 3, 'execute')) return true
  return statement.verb === 'create' && statement.isWord(at - 1, 'as')
}

/** Returns the statements of the body. */
function rewriteBody(statement: Statement, at: number, names: Names): readonly Statement[] {
  const { text, edits, statements, nested } = rewrite(statement.text(at), names, true)
  // A string with backslash escapes is left alone.
  const quote = /^(?:'|\$[^$]*\$)/.exec(statement.source(at))?.[0]
  if (edits.length > 0 && quote !== undefined)
    statement.replace(at, quote + (quote === "'" ? text.replaceAll("'", "''") : text) + quote)
  return [...statements, ...nested]
}

export function rewrite(sql: string, names: Names, isBody = false): Rewritten {
  const statements = statementsOf(sql, isBody)
  const nested: Statement[] = []
  for (const statement of statements) {
    rewriteNames(statement, names)
    const timeout = timeoutIn(statement)
    if (timeout !== undefined && statement.verb === 'show')
      statement.replaceAll(`SELECT current_setting('_petrel.${timeout.name}') AS ${timeout.name}`)
    else if (timeout !== undefined) statement.replace(timeout.at, `_petrel.${timeout.name}`)
    for (const [at, token] of statement.tokens.entries()) {
      const isString = token.kind === 'string' || token.kind === 'literal'
      if (isString && isCode(statement, at)) nested.push(...rewriteBody(statement, at, names))
      else if (isString) rewriteString(statement, at)
      else if (isName(token) && SUBSTITUTED.has(token.text)) rewriteCall(statement, at)
      else rewriteKeyword(statement, at)
    }
  }
  const edits = statements.flatMap((statement) => statement.edits).sort((a, b) => a.start - b.start)
  const parts = edits.map(({ start, text }, at) => sql.slice(edits[at - 1]?.end ?? 0, start) + text)
  return { text: parts.join('') + sql.slice(edits.at(-1)?.end ?? 0), edits, statements, nested }
}

/** Where an error is in the text that the client has sent. */
export function originalPosition(position: number, edits: readonly Edit[]): number {
  let original = position
  for (const { start, end, text } of edits)
    if (original > start + 1) original = Math.max(start + 1, original - text.length + end - start)
  return original
}
