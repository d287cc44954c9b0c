/** What the relay needs to know about the SQL of a client. */
import { isSymbol, type Span, spansOf, split, wordOf, words } from '../../sql/tokens.ts'

export interface SqlStatement {
  readonly text: string
  readonly tokens: readonly Span[]
}

const DEFINING_VERBS = words('create drop alter')
const SHARED_OBJECTS = words('database role user group tablespace system subscription')
const SERVER_FUNCTIONS = words(`pg_terminate_backend pg_cancel_backend lo_export pg_reload_conf pg_drop_replication_slot
  pg_create_logical_replication_slot pg_create_physical_replication_slot`)

export function splitStatements(sql: string): readonly SqlStatement[] {
  const parts = split(spansOf(sql, 'postgres'), ';') as Span[][]
  return parts
    .filter((tokens) => tokens.length > 0)
    .map((tokens) => ({ text: sql.slice(tokens[0]!.start, tokens.at(-1)!.end), tokens }))
}

/** Names the part of a statement that reaches beyond its database, and that a copy therefore does not contain. */
export function findServerWideAction({ tokens }: SqlStatement): string | undefined {
  const keywords = tokens.map(wordOf)
  const [verb = '', object = ''] = keywords
  if (DEFINING_VERBS.has(verb) && SHARED_OBJECTS.has(object)) return `${verb} ${object}`.toUpperCase()
  if (verb === 'prepare' && object === 'transaction') return 'PREPARE TRANSACTION'
  const changesMembership = (verb === 'grant' || verb === 'revoke') && !keywords.includes('on')
  if (changesMembership) return `${verb.toUpperCase()} of a role`
  if (verb === 'copy' && !keywords.includes('stdin') && !keywords.includes('stdout')) {
    if (keywords.includes('program')) return 'COPY with a program'
    if (keywords.includes('to')) return 'COPY to a file'
  }
  return keywords.find((name, at) => SERVER_FUNCTIONS.has(name) && isSymbol(tokens[at + 1], '('))
}

/** Returns the SQL that has the same effect on the prepared statements of another session, if there is any effect. */
export function findPreparation({ text, tokens }: SqlStatement): string | undefined {
  const [verb, object] = tokens.slice(0, 2).map(wordOf)
  if (verb === 'discard' && object === 'all') return 'DEALLOCATE ALL'
  const prepares = verb === 'prepare' && object !== 'transaction'
  return prepares || verb === 'deallocate' ? text : undefined
}
