/** Reads the clauses that say which rows a statement touches. Whatever does not fit the simplest forms stays unknown. */
import { findKeyword, isName, isSymbol, pathAt, split, type Token, wordOf, words } from './tokens.ts'

/** A value in a statement. `list` is a parameter that holds an array, as in `id = ANY($1)`. */
export type Term =
  | { readonly kind: 'value'; readonly value: string | bigint | null }
  | { readonly kind: 'parameter' | 'list'; readonly index: number }
  | { readonly kind: 'default' | 'unknown' }

/** `column = term` or `column IN (terms)`. */
export interface Equality {
  /** The names before the column's own. */
  readonly qualifier: readonly string[]
  readonly column: string
  readonly terms: readonly Term[]
}

export type Assignments = ReadonlyMap<string, Term>

/** The rows of an INSERT. Without `columns`, they have all columns in order. */
export interface NewRows {
  readonly columns: readonly string[] | undefined
  readonly rows: readonly (readonly Term[])[]
}

const UNKNOWN: Term = { kind: 'unknown' }
const WHERE = words('where')
const AFTER_WHERE = words('group having window order limit offset fetch for returning lock')
const AFTER_ASSIGNMENTS = words('where from returning order limit on as')
const SET_OPERATIONS = words('union except intersect minus')
const DISJUNCTIONS = words('or xor')
/** Casts that leave a value as it is, or fail. */
const EXACT_CASTS = words('int int2 int4 int8 integer smallint bigint text varchar')
/** These call a function, even if the table has a column of the same name. */
const NOT_COLUMNS = words('user current_user session_user system_user current_role current_schema current_catalog')

function termOf(tokens: readonly Token[]): Term {
  const [first, second, third] = tokens
  if (tokens.length === 3 && isSymbol(second, '::') && EXACT_CASTS.has(wordOf(third))) return termOf([first!])
  if (tokens.length !== 1) return UNKNOWN
  const { kind, text } = first!
  if (kind === 'parameter') return { kind, index: Number(text) }
  if (kind === 'string') return { kind: 'value', value: text }
  if (kind === 'number' && /^\d+$/.test(text)) return { kind: 'value', value: BigInt(text) }
  if (wordOf(first) === 'null') return { kind: 'value', value: null }
  return wordOf(first) === 'default' ? { kind: 'default' } : UNKNOWN
}

/** The equalities that every row of a SELECT, UPDATE or DELETE must satisfy. */
export function equalitiesOf(statement: readonly Token[]): readonly Equality[] {
  if (findKeyword(statement, SET_OPERATIONS) < statement.length) return []
  const start = findKeyword(statement, WHERE) + 1
  const end = findKeyword(statement, AFTER_WHERE, start)
  // A word that seems to end the clause may be a column, with an OR after it.
  return hasDisjunction(statement.slice(end)) ? [] : equalitiesIn(statement.slice(start, end))
}

function hasDisjunction(tokens: readonly Token[]): boolean {
  // In MySQL, || means OR, and := binds even more loosely.
  return tokens.some((token) => DISJUNCTIONS.has(wordOf(token)) || isSymbol(token, '||') || isSymbol(token, ':='))
}

function equalitiesIn(condition: readonly Token[]): readonly Equality[] {
  if (hasDisjunction(condition) || ['select', 'with'].includes(wordOf(condition[0]))) return []
  return conjunctsOf(condition).flatMap((conjunct) =>
    conjunct.length === 1 ? equalitiesIn(conjunct[0]!.items) : (equalityOf(conjunct) ?? []),
  )
}

/** Splits at each AND that belongs to neither a BETWEEN nor a CASE. */
function conjunctsOf(condition: readonly Token[]): readonly (readonly Token[])[] {
  const conjuncts: Token[][] = [[]]
  let [openCases, openBetweens] = [0, 0]
  for (const [at, token] of condition.entries()) {
    const word = isSymbol(condition[at - 1], '.') ? '' : wordOf(token)
    if (word === 'case') openCases++
    else if (word === 'end' && openCases > 0) openCases--
    else if (word === 'between' && openCases === 0) openBetweens++
    const isAnd = word === 'and' && openCases === 0
    if (isAnd && openBetweens === 0) conjuncts.push([])
    else conjuncts.at(-1)!.push(token)
    if (isAnd && openBetweens > 0) openBetweens--
  }
  return conjuncts
}

function equalityOf(tokens: readonly Token[]): Equality | undefined {
  const { path, end } = pathAt(tokens, 0)
  if (path.length === 0 || NOT_COLUMNS.has(wordOf(tokens[0]))) return undefined
  const [operator, ...operand] = tokens.slice(end)
  const names = { qualifier: path.slice(0, -1), column: path.at(-1)! }
  if (wordOf(operator) === 'in' && operand.length === 1)
    return { ...names, terms: split(operand[0]!.items, ',').map(termOf) }
  if (!isSymbol(operator, '=')) return undefined
  const array = wordOf(operand[0]) === 'any' && operand.length === 2 ? termOf(operand[1]!.items) : UNKNOWN
  return { ...names, terms: [array.kind === 'parameter' ? { kind: 'list', index: array.index } : termOf(operand)] }
}

/** Reads `a = 1, b = 2` from `start` on. Undefined if the assigned columns are not certain. */
export function assignmentsAt(tokens: readonly Token[], start: number): Assignments | undefined {
  let end = findKeyword(tokens, AFTER_ASSIGNMENTS, start)
  while (wordOf(tokens[end - 1]) === 'distinct' && end < tokens.length)
    end = findKeyword(tokens, AFTER_ASSIGNMENTS, end + 1)
  const assignments = new Map<string, Term>()
  for (const part of split(tokens.slice(start, end), ',')) {
    const { path, end: operator } = pathAt(part, 0)
    if (path.length === 0 || !isSymbol(part[operator], '=')) return undefined
    assignments.set(path.at(-1)!, termOf(part.slice(operator + 1)))
  }
  return assignments
}

/** Reads what follows the table of an INSERT. Undefined if not even the columns are known. */
export function newRowsAt(tokens: readonly Token[], start: number): NewRows | undefined {
  let at = wordOf(tokens[start]) === 'as' ? start + 2 : start
  if (wordOf(tokens[at]) === 'default') return { columns: [], rows: [[]] }
  if (wordOf(tokens[at]) === 'set') {
    const assignments = assignmentsAt(tokens, at + 1)
    return assignments && { columns: [...assignments.keys()], rows: [[...assignments.values()]] }
  }
  const list = tokens[at]?.kind === 'group' ? itemsOf(tokens[at++]!) : undefined
  if (list?.some((item) => item.length !== 1 || !isName(item[0])) === true) return undefined
  const columns = list?.map(([name]) => name!.text)
  if (wordOf(tokens[at]) !== 'values' || findKeyword(tokens, SET_OPERATIONS, at) < tokens.length)
    return columns && { columns, rows: [columns.map(() => UNKNOWN)] }
  const rows: Term[][] = []
  do {
    if (tokens[at + 1]?.kind !== 'group') return undefined
    rows.push(itemsOf(tokens[at + 1]!).map(termOf))
    at += 2
  } while (isSymbol(tokens[at], ','))
  return { columns, rows }
}

function itemsOf(group: Token): readonly (readonly Token[])[] {
  return group.items.length === 0 ? [] : split(group.items, ',')
}
