/** MySQL lets any statement name any database. This points the SQL of a trial at the copy, or refuses it. */
import { Obstructed } from '../../../contract/obstacle.ts'
import { isName, isSymbol, type Span, spansOf, split, wordOf, words } from '../../sql/tokens.ts'

export interface Names {
  readonly original: string
  readonly copy: string
  /** The tables, routines and triggers of each database on the server, all in lower case. */
  readonly objects: ReadonlyMap<string, ReadonlySet<string>>
  /** The views and routines that the copy lacks, because they could not be contained. */
  readonly omitted: ReadonlySet<string>
}

const CONTAINED = words(`select with values table insert update delete replace truncate call do set show describe desc
  explain begin start commit rollback savepoint release lock unlock use`)
const DDL = words('create alter drop rename')
/** By their first two words. */
const ESCAPING = /^(?:set (?:password|statement|default|resource)|start (?!transaction)\w*|begin not|lock instance)$/
const SERVER_SCOPES = words('global persist persist_only')
const ESCAPING_IN_ROUTINES = words('prepare execute create alter drop rename grant revoke kill flush load shutdown')
/** Named locks belong to the whole server. */
const LOCK_FUNCTIONS = words('get_lock release_lock is_free_lock is_used_lock')

type Edit = readonly [start: number, end: number, text: string]

export function containStatements(sql: string, names: Names): string {
  const spans = readable(sql)
  for (const [first, second] of split(spans, ';')) {
    const verb = wordOf(first)
    if (DDL.has(verb)) throw new Obstructed('schema change')
    const isKnown = first === undefined || isSymbol(first, '(') || CONTAINED.has(verb)
    const usesOther = verb === 'use' && second?.text.toLowerCase() !== names.original.toLowerCase()
    if (!isKnown || usesOther || ESCAPING.test(`${verb} ${wordOf(second)}`))
      throw new Obstructed('server-wide', `${verb} ${wordOf(second)}`.trim().toUpperCase())
  }
  return redirected(sql, spans, names)
}

/** For the output of SHOW CREATE. Only an administrator may name another definer. */
export function containDefinition(given: string, names: Names): string {
  const sql = given.replace(/^(CREATE (?:ALGORITHM=\w+ )?)DEFINER=\S+ /, '$1')
  const spans = readable(sql)
  const escape = spans.slice(1).find((span) => ESCAPING_IN_ROUTINES.has(wordOf(span)))
  if (escape !== undefined) throw new Obstructed('server-wide', `${escape.text.toUpperCase()} in stored code`)
  return redirected(sql, spans, names)
}

function readable(sql: string): readonly Span[] {
  const spans = spansOf(sql, 'mysql')
  if (spans.length === 0) throw new Obstructed('server-wide', 'a statement that Petrel cannot read')
  return spans
}

function redirected(sql: string, spans: readonly Span[], names: Names): string {
  const edits = spans.flatMap((_, at) => editsAt(spans, at, names)).sort(([a], [b]) => b - a)
  return edits.reduce((text, [start, end, replacement]) => text.slice(0, start) + replacement + text.slice(end), sql)
}

function editsAt(spans: readonly Span[], at: number, { original, copy, objects, omitted }: Names): readonly Edit[] {
  const [before, span, after, member] = [spans[at - 1], spans[at]!, spans[at + 1], spans[at + 2]]
  if (!isName(span)) return []
  const name = span.text.toLowerCase()
  const isAssigned = (offset: number): boolean => ['=', ':='].some((sign) => isSymbol(spans[at + offset], sign))
  const setsServer =
    SERVER_SCOPES.has(wordOf(span)) &&
    (isSymbol(before, '@') ? isAssigned(3) : isName(after) && (wordOf(before) === 'set' || isAssigned(2)))
  const writesFile = wordOf(before) === 'into' && /^(?:out|dump)file$/.test(wordOf(span))
  if (setsServer || writesFile) throw new Obstructed('server-wide', name.toUpperCase())
  if (omitted.has(name)) throw new Obstructed('server-wide', name)
  if (LOCK_FUNCTIONS.has(name) && isSymbol(after, '(')) {
    const end = endOfArgument(spans.slice(at + 2)) ?? after!.end
    // The name of a lock has at most 64 characters.
    return [
      [after!.start, after!.end, `(SHA2(CONCAT('${copy}', `],
      [end, end, '), 256)'],
    ]
  }
  const isOriginal = name === original.toLowerCase()
  const isQualifier = isSymbol(after, '.') && objects.get(name)?.has(member?.text.toLowerCase() ?? '') === true
  if (isOriginal && (isQualifier || wordOf(before) === 'use')) return [[span.start, span.end, `\`${copy}\``]]
  if (isQualifier) throw new Obstructed('server-wide', `the database ${span.text}`)
  return []
}

function endOfArgument(spans: readonly Span[]): number | undefined {
  let depth = 0
  for (const span of spans) {
    if (depth === 0 && (isSymbol(span, ',') || isSymbol(span, ')'))) return span.start
    depth += Number(isSymbol(span, '(')) - Number(isSymbol(span, ')'))
  }
  return undefined
}
