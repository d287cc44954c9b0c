/** Trials share a session with the tests, so this gives back the variables that their statements have set. */
import { isName, isSymbol, spansOf, split, type Token, tokenize, wordOf, words } from '../../sql/tokens.ts'
import { quoted } from '../catalog.ts'
import type { MysqlSession } from './session.ts'

const CHARACTER_SET_WORDS = words('names character charset')
const CHARACTER_SET_VARIABLES = ['character_set_client', 'character_set_results', 'collation_connection']
/**
 * The variables that set the mode of transactions. MariaDB before 11.1 has only the last two names, and MySQL 8 only
 * the first two.
 */
const TRANSACTION_VARIABLES = ['transaction_isolation', 'transaction_read_only', 'tx_isolation', 'tx_read_only']

export class SavedVariables {
  private readonly session: MysqlSession
  /** The user variable that keeps each value with its type. Undefined for a variable that the server does not have. */
  private readonly keepers = new Map<string, string | undefined>()

  constructor(session: MysqlSession) {
    this.session = session
  }

  async saveBefore(sql: string): Promise<void> {
    for (const variable of [sessionVariable('last_insert_id'), ...findVariables(sql)]) {
      if (this.keepers.has(variable)) continue
      const keeper = `@petrel_saved_${this.keepers.size}`
      const [saving] = await Promise.allSettled([this.session.run(`SET ${keeper} = ${variable}`)])
      this.keepers.set(variable, saving.status === 'fulfilled' ? keeper : undefined)
    }
  }

  async restore(): Promise<void> {
    for (const [variable, keeper] of [...this.keepers].reverse())
      if (keeper !== undefined) await this.session.run(`SET ${variable} = ${keeper}, ${keeper} = NULL`)
    this.keepers.clear()
  }
}

function sessionVariable(name: string): string {
  return `@@session.${quoted(name)}`
}

/**
 * Lists the variables that the SQL may set. Any statement can assign a user variable, so all that it mentions count.
 */
function findVariables(sql: string): readonly string[] {
  const spans = spansOf(sql, 'mysql')
  const userVariables = spans.filter((span, at) => isName(span) && isUserVariable(spans, at))
  const assignments = split(tokenize(sql, 'mysql') ?? [], ';')
    .filter(([verb]) => wordOf(verb) === 'set')
    .flatMap((statement) => split(statement.slice(1), ','))
  return [
    ...userVariables.map(({ text }) => `@${quoted(text)}`),
    ...assignments.flatMap(findSettings).map(sessionVariable),
  ]
}

function isUserVariable(tokens: readonly Token[], at: number): boolean {
  return isSymbol(tokens[at - 1], '@') && !isSymbol(tokens[at - 2], '@')
}

function findSettings(assignment: readonly Token[]): readonly string[] {
  if (CHARACTER_SET_WORDS.has(wordOf(assignment[0]))) return CHARACTER_SET_VARIABLES
  if (wordOf(assignment[1]) === 'transaction') return TRANSACTION_VARIABLES
  const nameAt = assignment.findIndex((token) => isSymbol(token, '=') || isSymbol(token, ':=')) - 1
  return nameAt < 0 || isUserVariable(assignment, nameAt) ? [] : [assignment[nameAt]!.text]
}
