/** Reads SQLite's statements with the shared SQL reader. Like SQLite, its MySQL dialect has backquotes and `?`. */
import type { Statement } from '../../contract/statements.ts'
import type { StatementOutline } from '../../contract/data-access.ts'
import { outlineSql } from '../sql/outline.ts'
import { type Boundary, parseRequest } from '../sql/script.ts'
import { describeSql } from '../sql/statement.ts'
import { isSymbol, type Span, spansOf, split, wordOf } from '../sql/tokens.ts'

export class SqliteText {
  private readonly sql: string

  constructor(sql: string) {
    this.sql = sql
  }

  get boundaries(): readonly Boundary[] {
    return parseRequest(this.sql, 'mysql').boundaries
  }

  get isPragma(): boolean {
    if (!parseRequest(this.sql, 'mysql').isOpaque) return false
    const statements = split(spansOf(this.sql, 'mysql'), ';').filter(({ length }) => length > 0)
    return statements.length === 1 && wordOf(statements[0]![0]) === 'pragma'
  }

  get mayWrite(): boolean {
    const { isOpaque, relations } = parseRequest(this.sql, 'mysql')
    if (isOpaque) return !this.isPragma
    return relations.some(({ verb }) => verb !== 'read')
  }

  describe(): Statement {
    return { ...describeSql(this.toMysql(), 'mysql', []), store: 'sqlite' }
  }

  outline(): StatementOutline {
    return outlineSql(this.toMysql(), 'mysql')
  }

  /** Turns the parameters `?1`, `:name`, `@name` and `$name` into `?`. */
  private toMysql(): string {
    const spans = spansOf(this.sql, 'mysql')
    let text = ''
    let copiedUntil = 0
    for (const [index, span] of spans.entries()) {
      const end = findParameterEnd(span, spans[index + 1])
      if (end === undefined) continue
      text += `${this.sql.slice(copiedUntil, span.start)}?`
      copiedUntil = end
    }
    return text + this.sql.slice(copiedUntil)
  }
}

function findParameterEnd(span: Span, next: Span | undefined): number | undefined {
  if (wordOf(span).startsWith('$')) return span.end
  const isPrefix = span.kind === 'parameter' || isSymbol(span, ':') || isSymbol(span, '@')
  const isNamed = next?.start === span.end && (next.kind === 'word' || next.kind === 'number')
  return isPrefix && isNamed ? next.end : undefined
}
