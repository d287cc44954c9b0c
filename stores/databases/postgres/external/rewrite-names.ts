/**
 * Points the names of roles and databases at scratch ones. Safety does not depend on this: the server refuses what the
 * scratch role may not do.
 */
import { isName, words } from '../../sql/tokens.ts'
import { quoted } from '../catalog.ts'
import { literal, type Names } from './names.ts'
import type { Statement } from './statement.ts'
import { PRIVILEGED_EXTENSIONS } from './substitutes.ts'

export const NO_OPERATION = "DO 'BEGIN END'"
const ROLE_KINDS = ['role', 'user', 'group']
const SPECIAL_ROLES = words('public none default current_user current_role session_user')
/** The columns of the catalog that tools compare with a name from their configuration. */
const ROLE_COLUMNS = words('rolname usename tableowner')
const DATABASE_COLUMNS = words('datname catalog_name table_catalog constraint_catalog sequence_catalog')
const OUTSIDE_EXTENSIONS = words('dblink postgres_fdw file_fdw adminpack pg_cron pg_net http')

/** The position of the name in CREATE EXTENSION [IF NOT EXISTS]. */
function extensionAt(statement: Statement): number {
  return statement.isWord(2, 'if') ? 5 : 2
}

/** Names the statement if it concerns the whole server. */
export function refusalOf(statement: Statement, names: Names): string | undefined {
  const { verb, words: all } = statement
  const command = all.slice(0, 2).join(' ').toUpperCase()
  if (verb === 'prepare' && statement.isWord(1, 'transaction')) return command
  if (verb === 'set' && statement.isWord(2, 'authorization')) return 'SET SESSION AUTHORIZATION'
  if (!statement.isWord(0, 'create', 'alter', 'drop', 'reassign')) return undefined
  if (statement.isWord(1, 'system', 'tablespace', 'subscription', 'owned', 'server')) return command
  if (statement.isWord(1, 'event')) return `${command} TRIGGER`
  const extension = statement.text(extensionAt(statement))
  if (command === 'CREATE EXTENSION' && OUTSIDE_EXTENSIONS.has(extension)) return `The extension ${extension}`
  if (!statement.isWord(1, 'database', ...ROLE_KINDS)) return undefined
  if (verb === 'create') {
    const option = all.slice(3).find((word) => ['superuser', 'template', 'in', 'role', 'admin'].includes(word))
    const isEmptyTemplate = statement.tokens.some(({ text }) => text === 'template0' || text === 'template1')
    return option === undefined || isEmptyTemplate ? undefined : `${command} … ${option.toUpperCase()}`
  }
  const isOwn = statement.isWord(1, 'database') || names.role(statement.text(2)) === names.owner
  return verb === 'alter' && isOwn && statement.isWord(3, 'set') ? undefined : command
}

/** Where a list of roles starts. */
function rolePositions(statement: Statement): readonly number[] {
  const { verb, words: all } = statement
  const after = (...phrase: readonly string[]): number[] =>
    all.flatMap((_, at) => (phrase.every((word, offset) => all[at + offset] === word) ? at + phrase.length : []))
  if (verb === 'set') {
    const name = statement.isWord(1, 'local', 'session') ? 2 : 1
    if (!statement.isWord(name, 'role') || statement.isSymbol(name + 1, '.')) return []
    return [statement.tokens.length - 1]
  }
  if (verb === 'grant' || verb === 'revoke' || (verb === 'alter' && statement.isWord(1, 'default')))
    return [
      ...(all.includes('on') ? [] : [1]),
      ...after('to'),
      ...after('from'),
      ...after('for', 'role'),
      ...after('for', 'user'),
    ]
  if ((verb !== 'create' && verb !== 'alter') || all.includes('rename')) return []
  if (statement.isWord(1, ...ROLE_KINDS)) return [2]
  if (statement.isWord(1, 'policy'))
    return after('to').filter((at) => !statement.tokens.slice(0, at).some(({ text }) => text === '('))
  return [...after('owner', 'to'), ...(statement.isWord(1, 'schema') ? after('authorization') : [])]
}

function rewriteRoles(statement: Statement, first: number, names: Names): void {
  for (let at = first; isName(statement.tokens[at]) || statement.tokens[at]?.kind === 'string'; at += 2) {
    const name = statement.text(at)
    const isSpecial = SPECIAL_ROLES.has(name) || name.startsWith('pg_')
    statement.replace(at, isSpecial ? statement.source(at) : quoted(names.role(name)))
    if (!statement.isSymbol(at + 1, ',')) return
  }
}

/** The scratch role may do none of these itself. */
function rewritePrivileged(statement: Statement): void {
  const { verb, words: all } = statement
  const isPrivileged = (at: number): boolean => PRIVILEGED_EXTENSIONS.includes(statement.text(at))
  if (verb === 'checkpoint' && all.length === 1) statement.replaceAll(NO_OPERATION)
  if (verb === 'comment' && statement.isWord(2, 'extension')) statement.replaceAll(NO_OPERATION)
  if (verb !== 'create') return
  if (statement.isWord(1, ...ROLE_KINDS) && isName(statement.tokens[2]))
    statement.replaceAll(
      `CALL _petrel.create_role(${literal(statement.text(2))}, ${!all.includes('noinherit')}, ${all.includes('bypassrls')})`,
    )
  if (statement.isWord(1, 'extension') && isPrivileged(extensionAt(statement))) {
    const schema = all.includes('schema') ? literal(statement.text(all.indexOf('schema') + 1)) : 'current_schema'
    statement.replaceAll(`CALL _petrel.create_extension('${statement.text(extensionAt(statement))}', ${schema})`)
  }
}

export function rewriteNames(statement: Statement, names: Names): void {
  rewritePrivileged(statement)
  for (const first of rolePositions(statement)) rewriteRoles(statement, first, names)
  const wrap = (at: number, mapping: string): void => {
    const kind = statement.tokens[at]?.kind
    if (kind === 'string' || kind === 'parameter') statement.replace(at, `_petrel.${mapping}(${statement.source(at)})`)
  }
  const isAboutCatalog = readsCatalog(statement)
  const canNameDatabase = statement.isWord(0, 'alter', 'grant', 'revoke', 'comment')
  for (const [at, { text }] of statement.tokens.entries()) {
    const isDatabase =
      canNameDatabase && statement.isWord(at - 1, 'database') && (at === 2 || statement.isWord(at - 2, 'on'))
    if (isDatabase && isName(statement.tokens[at])) statement.replace(at, quoted(names.database(text)))
    if (text === 'set_config' && statement.text(at + 2) === 'role') wrap(at + 4, 'role_name')
    if (!isAboutCatalog || !statement.isSymbol(at + 1, '=')) continue
    if (ROLE_COLUMNS.has(text)) wrap(at + 2, 'role_name')
    if (DATABASE_COLUMNS.has(text)) wrap(at + 2, 'database_name')
  }
}

/** The catalog has the real names and process ids. */
export function readsCatalog({ tokens }: Statement): boolean {
  return tokens.some(
    (token) =>
      isName(token) &&
      /^(?:pg_(?!backend_pid|sleep|notify|catalog)|has_\w+_privilege$|information_schema$)/.test(token.text),
  )
}
