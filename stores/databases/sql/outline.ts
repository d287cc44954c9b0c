/** Says how a statement uses the tables and columns that it names. The severity of a finding depends on this. */
import type { ColumnUse, StatementOutline } from '../../contract/data-access.ts'
import { parseRequest, type Script } from './script.ts'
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

const ORDER = words('order')
const AFTER_ORDER = words('limit offset fetch for lock returning')
const UPSERT_KEYWORDS = ['conflict', 'duplicate', 'ignore']
const ANY_COLUMN: ColumnUse = { values: 'all', sortKeys: [] }

/**
 * The outline of each script. Scripts are cached by their text, so this saves reading a statement again in every run.
 */
const outlines = new WeakMap<Script, StatementOutline>()

export function outlineSql(sql: string, dialect: Dialect): StatementOutline {
  const script = parseRequest(sql, dialect)
  const cached = outlines.get(script)
  if (cached !== undefined) return cached
  const assigned = script.relations.flatMap(({ assignments }) => [...(assignments?.keys() ?? [])])
  // The result of an upsert tells whether its row was there, so it is a read too.
  const dependsOnRows = UPSERT_KEYWORDS.some((keyword) => script.keywords.has(keyword))
  const outline = {
    tables: script.relations.map(({ path, verb }) => ({
      name: path.at(-1)!.toLowerCase(),
      isInsert: verb === 'insert' && !dependsOnRows,
    })),
    columns: script.isOpaque ? ANY_COLUMN : findColumnUse(tokenize(sql, dialect) ?? []),
    assigned: assigned.map((column) => column.toLowerCase()),
    isLocking: isLockingRead(script),
  }
  outlines.set(script, outline)
  return outline
}

function isLockingRead({ relations, keywords }: Script): boolean {
  return relations.every(({ verb }) => verb === 'read') && keywords.has('for') && keywords.has('update')
}

function findColumnUse(tokens: readonly Token[]): ColumnUse {
  const [statement = [], ...others] = split(tokens, ';').filter(({ length }) => length > 0)
  if (others.length > 0) return ANY_COLUMN
  if (wordOf(statement[0]) === 'insert') return { values: [], sortKeys: [] }

  const orderStart = findKeyword(statement, ORDER)
  const orderEnd = findKeyword(statement, AFTER_ORDER, orderStart)
  const terms = split(statement.slice(orderStart + 2, orderEnd), ',')
  // Nothing breaks a tie in the last term, so its values show in the order of the rows.
  const lastTerm = terms.pop() ?? []
  const values = listNames([...statement.slice(0, orderStart), ...lastTerm, ...statement.slice(orderEnd)])
  return { values: values.includes('*') ? 'all' : [...new Set(values)], sortKeys: listNames(terms.flat()) }
}

/** Lists names and `*`, but not those in `max(column)` and `count(*)`, whose results do not reveal equal values. */
function listNames(tokens: readonly Token[]): string[] {
  return tokens.flatMap((token, index) => {
    if (isName(token) || isSymbol(token, '*')) return [token.text.toLowerCase()]
    const callee = wordOf(tokens[index - 1])
    if (callee === 'count' && isSymbol(token.items[0], '*')) return []
    if (callee === 'max' && pathAt(token.items, 0).end === token.items.length) return []
    return listNames(token.items)
  })
}
