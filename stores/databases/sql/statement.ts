/** Describes one SQL statement for the explanation of a finding. Where in doubt it says less, so that no remedy fits. */
import type { Statement } from '../../contract/statements.ts'
import type { Parameter } from './known-values.ts'
import { parseRequest } from './script.ts'
import {
  type Dialect,
  findKeyword,
  isName,
  isSymbol,
  pathAt,
  split,
  type Token,
  tokenize,
  wordOf,
  words,
} from './tokens.ts'

/** Longer statements are bulk loads. */
const MAX_DESCRIBED_LENGTH = 16_384
/** An ORM names every column, which leaves no room for the table and the condition. */
const MAX_LISTED_COLUMNS = 4
const KEYWORDS = words(`select insert into update delete from where set values and or not null is in as on join left
  right inner order group by having limit offset for share returning conflict do nothing with exists distinct desc asc
  case when then else end like between union all skip locked duplicate key default true false`)
const AGGREGATES = words('count sum min max avg exists group distinct')
const [FROM, SET, WHERE, RETURNING] = [words('from'), words('set'), words('where'), words('returning')]
const AFTER_ASSIGNMENTS = words('where from returning order limit')
const AFTER_CONDITION = words('group having order limit offset fetch for returning lock')
const VALUE_KINDS = new Set<Token['kind']>(['string', 'literal', 'number', 'parameter'])

export function describeSql(sql: string, dialect: Dialect, parameters: readonly Parameter[]): Statement {
  const all = sql.length > MAX_DESCRIBED_LENGTH ? undefined : tokenize(sql, dialect)
  const [tokens, ...others] = split(all ?? [], ';').filter(({ length }) => length > 0)
  const { boundaries, relations, keywords } = parseRequest(sql, dialect)
  if (relations.length === 0 && (boundaries.at(-1) === 'commit' || boundaries.at(-1) === 'rollback'))
    return { store: dialect, verb: boundaries.at(-1) as 'commit' | 'rollback' }
  if (tokens === undefined || others.length > 0) return { store: dialect, verb: 'other' }

  const first = wordOf(tokens[0])
  const isRead = first === 'select' && relations.every(({ verb }) => verb === 'read')
  const written = relations.filter(({ verb }) => verb !== 'read')
  const isPlainWrite = written.length === 1 && written[0]!.verb === first && written[0]!.isUpsert !== true
  const comparisons = relations.length === 1 ? comparisonsOf(tokens) : undefined
  return {
    store: dialect,
    verb: isRead ? 'read' : isPlainWrite ? (first as 'insert' | 'update' | 'delete') : 'other',
    text: textOf(abridged(tokens), parameters),
    matches: comparisons && columnsOf(comparisons.filter(({ isNull }) => !isNull)),
    matchesNull: comparisons && columnsOf(comparisons.filter(({ isNull }) => isNull)),
    matchesList: relations.length === 1 ? findListedColumn(tokens.slice(findKeyword(tokens, WHERE))) : undefined,
    overwrites: first === 'update' ? overwrittenColumns(tokens) : undefined,
    isLocking: isRead && (keywords.has('for') || keywords.has('lock')) && keywords.has('update'),
    isAggregate: isRead && [...AGGREGATES].some((word) => keywords.has(word)),
  }
}

interface Comparison {
  readonly column: string
  readonly isNull: boolean
}

function columnsOf(comparisons: readonly Comparison[]): readonly string[] {
  return [...new Set(comparisons.map(({ column }) => column))]
}

function comparisonsOf(tokens: readonly Token[]): readonly Comparison[] | undefined {
  const start = findKeyword(tokens, WHERE) + 1
  if (start > tokens.length) return undefined
  const parts = comparisonsIn(tokens.slice(start, findKeyword(tokens, AFTER_CONDITION, start)))
  return parts.every((part) => part !== undefined) ? parts : undefined
}

/** Each comparison in a conjunction, or undefined for a part of another form. */
function comparisonsIn(condition: readonly Token[]): (Comparison | undefined)[] {
  const parts: Token[][] = [[]]
  for (const token of condition)
    if (wordOf(token) === 'and') parts.push([])
    else parts.at(-1)!.push(token)
  return parts.flatMap((part) => {
    if (part.length === 1 && part[0]!.kind === 'group') return comparisonsIn(part[0]!.items)
    // Prisma pads its conditions with 1=1.
    if (part.map(({ text }) => text).join('') === '1=1') return []
    const { path, end } = pathAt(part, 0)
    const [column, operand] = [path.at(-1), part.slice(end + 1)]
    const isNull = part.slice(end).map(wordOf).join(' ') === 'is null'
    const isEquality = isSymbol(part[end], '=') && isValue(operand)
    return [column !== undefined && (isNull || isEquality) ? { column, isNull } : undefined]
  })
}

function findListedColumn(condition: readonly Token[]): string | undefined {
  for (const [at, token] of condition.entries()) {
    const [operator, operand] = condition.slice(at + 1, at + 3)
    const isList = wordOf(operator) === 'in' || (isSymbol(operator, '=') && wordOf(operand) === 'any')
    const column = isList && isName(token) && wordOf(token) !== 'not' ? token.text : findListedColumn(token.items)
    if (column !== undefined) return column
  }
  return undefined
}

/** Prisma casts the value of an enum. */
function isValue([first, second, ...rest]: readonly Token[]): boolean {
  if (first === undefined || rest.length > 0) return false
  if (second === undefined) return VALUE_KINDS.has(first.kind) || ['true', 'false'].includes(wordOf(first))
  return wordOf(first) === 'cast' && isValue(second.items.slice(0, 1))
}

function overwrittenColumns(tokens: readonly Token[]): readonly string[] {
  const start = findKeyword(tokens, SET) + 1
  const assignments = split(tokens.slice(start, findKeyword(tokens, AFTER_ASSIGNMENTS, start)), ',')
  const mentions = (items: readonly Token[], column: string): boolean =>
    items.some((token) => (isName(token) && token.text === column) || mentions(token.items, column))
  return assignments.flatMap((assignment) => {
    const { path, end } = pathAt(assignment, 0)
    const column = path.at(-1)
    return column !== undefined && isSymbol(assignment[end], '=') && !mentions(assignment.slice(end), column)
      ? [column]
      : []
  })
}

const ELLIPSIS: Token = { kind: 'word', text: '…', items: [] }

/** Leaves out long select lists, RETURNING, and the values of an INSERT, which may be credentials without their names. */
function abridged(statement: readonly Token[]): readonly Token[] {
  const tokens = statement.slice(0, findKeyword(statement, RETURNING))
  const first = wordOf(tokens[0])
  if (first === 'insert' || first === 'replace') {
    const end = tokens.findIndex(
      (token) => token.kind === 'group' || ['values', 'select', 'set'].includes(wordOf(token)),
    )
    return end < 0 ? tokens : [...tokens.slice(0, end), ELLIPSIS]
  }
  const from = findKeyword(tokens, FROM)
  const isLong = first === 'select' && split(tokens.slice(1, from), ',').length > MAX_LISTED_COLUMNS
  return isLong ? [tokens[0]!, ELLIPSIS, ...tokens.slice(from)] : tokens
}

/** Names lose their quotes, and quoted ones their qualifiers, which ORMs repeat before every column. */
function textOf(tokens: readonly Token[], parameters: readonly Parameter[]): string {
  let text = ''
  for (let at = 0; at < tokens.length; at++) {
    const token = tokens[at]!
    if (token.kind === 'name' && isSymbol(tokens[at + 1], '.')) {
      at++
      continue
    }
    const previous = tokens[at - 1]
    const isCall = token.kind === 'group' && previous?.kind === 'word' && !KEYWORDS.has(previous.text)
    const isTight = isCall || [',', '.', '::'].some((sign) => isSymbol(token, sign)) || /(?:^|\w\.|::)$/.test(text)
    text += (isTight ? '' : ' ') + tokenText(token, parameters)
  }
  return text
}

function tokenText({ kind, text, items }: Token, parameters: readonly Parameter[]): string {
  if (kind === 'group') return `${text}${textOf(items, parameters)}${text === '(' ? ')' : ']'}`
  if (kind === 'word') return KEYWORDS.has(text) ? text.toUpperCase() : text
  if (kind === 'string' || kind === 'literal') return `'${text.replaceAll("'", "''")}'`
  if (kind !== 'parameter') return text
  const value = parameters[Number(text)]
  if (value === undefined) return '?'
  if (value === null) return 'NULL'
  return typeof value === 'bigint' || /^-?\d+(?:\.\d+)?$/.test(value)
    ? String(value)
    : `'${value.replaceAll("'", "''")}'`
}
