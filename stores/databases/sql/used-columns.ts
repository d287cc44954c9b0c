/** Finds the columns on which a plain query can depend, so that an update of other columns does not conflict with it. */
import type { Script } from './script.ts'
import { type Dialect, isName, isSymbol, type Token, tokenize, wordOf, words } from './tokens.ts'

/** These use columns that the text does not name, or lock the rows. */
const UNNAMED_USES = words('natural table xmin xmax cmin cmax ctid for lock')
/** Anything else that is written like a call may be a function of a whole row, or an alias that renames columns. */
const HARMLESS_CALLS = words('count sum min max avg coalesce in and or not on from where join select exists any')

/** Every name in the query, in lower case. Undefined if it may use other columns, as `*` or a whole row does. */
export function usedNames(sql: string, dialect: Dialect, script: Script): readonly string[] | undefined {
  const tokens = flatten(tokenize(sql, dialect) ?? [])
  const hasUnnamedUse = tokens.some((token, index) => {
    const isCountAll = wordOf(tokens[index - 2]) === 'count' && tokens[index - 1]!.kind === 'group'
    return UNNAMED_USES.has(wordOf(token)) || (isSymbol(token, '*') && !isCountAll)
  })
  const hasCall = [...script.calls].some((name) => !HARMLESS_CALLS.has(name))
  if (wordOf(tokens[0]) !== 'select' || hasUnnamedUse || hasCall || usesWholeRow(tokens, script)) return undefined
  return [...new Set(tokens.filter(isName).map(({ text }) => text.toLowerCase()))]
}

/** A group stays in front of its items. */
function flatten(tokens: readonly Token[]): readonly Token[] {
  return tokens.flatMap((token) => [token, ...flatten(token.items)])
}

/** A table or its alias stands for the whole row wherever it appears without a column, except where it is introduced. */
function usesWholeRow(tokens: readonly Token[], { relations }: Script): boolean {
  const nameAt = (index: number): string | undefined =>
    isName(tokens[index]) && !isSymbol(tokens[index + 1], '.') ? tokens[index]!.text.toLowerCase() : undefined
  const bare = tokens.map((_, index) => nameAt(index))
  const tables = relations.map(({ path }) => path.at(-1)!.toLowerCase())
  const aliases = bare.flatMap((name, index) =>
    name !== undefined && tables.includes(name)
      ? (nameAt(index + (wordOf(tokens[index + 1]) === 'as' ? 2 : 1)) ?? [])
      : [],
  )
  const introduced = [...tables, ...aliases]
  const countIn = (names: readonly (string | undefined)[], name: string): number =>
    names.filter((one) => one === name).length
  return introduced.some((name) => countIn(bare, name) > countIn(introduced, name))
}
