import { isSymbol, spansOf, wordOf, words } from '../sql/tokens.ts'

/**
 * How a virtual table gets into a copy. SQLite lets no statement write the shadow tables in which it keeps its data.
 * - `rows`: it is read and written like any table.
 * - `rebuild`: it is a full-text index of another table.
 * - `omit`: its contents cannot be read back, or may be outside the database.
 */
export type CopyMethod = 'rows' | 'rebuild' | 'omit'

const FULL_TEXT_MODULES = words('fts3 fts4 fts5')

export function chooseCopyMethod(definition: string): CopyMethod {
  const tokens = spansOf(definition, 'mysql')
  const module = tokens.find((_token, at) => wordOf(tokens[at - 1]) === 'using')
  if (!FULL_TEXT_MODULES.has(module?.text.toLowerCase() ?? '')) return 'omit'
  const content = tokens.find((_token, at) => wordOf(tokens[at - 2]) === 'content' && isSymbol(tokens[at - 1], '='))
  if (content === undefined) return 'rows'
  return content.text === '' ? 'omit' : 'rebuild'
}
