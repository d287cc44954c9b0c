/** Asks the server what a session has set up, so that it does not matter which statement or function has done that. */
import { isDeepStrictEqual } from 'node:util'
import pg from 'pg'
import { Obstructed } from '../../../contract/obstacle.ts'
import { textOf } from '../../../../sim/protocols/decoder.ts'
import { isSymbol, pathAt, spansOf, wordOf, words } from '../../sql/tokens.ts'
import { quoted } from '../catalog.ts'
import type { Backend } from './backend.ts'
import type { Message } from './messages.ts'

export interface SessionState {
  readonly settings: Readonly<Record<string, string>>
  /**
   * The settings that the session has changed itself, or may have. The role is last, because it may lack the right to
   * set the others.
   */
  readonly ownSettings: readonly string[]
  readonly channels: readonly string[]
}

const CUSTOM_NAME = /[\p{L}_][\p{L}\d_$]*(?:\.[\p{L}_][\p{L}\d_$]*)+/gu
/** Bounds the query for a session's state. Most strings with a dot are data, such as the names of hosts. */
const MAX_NAMES_FROM_VALUES = 1000
/**
 * How much of a value is searched for names. The name of a setting is among the first parameters. Searching all of a
 * large value would delay the tests.
 */
const MAX_SEARCHED_LENGTH = 500
/** These settings keep the source `session` after the transaction that has set them. */
const TRANSACTION_SETTINGS = "'transaction_isolation', 'transaction_read_only', 'transaction_deferrable'"
const SETTING_VERBS = words('set session show')
const SETTING_FUNCTIONS = words('set_config current_setting')
/** How many levels of quoting are searched. A name can be within dynamic SQL, within the body of a DO block. */
const MAX_QUOTING_DEPTH = 3

/** The server lists no custom setting such as `app.tenant`, so this collects the names that may be one. */
export class CustomSettings {
  private readonly fromCode = new Set<string>()
  private readonly fromValues = new Set<string>()

  get names(): readonly string[] {
    return [...new Set([...this.fromCode, ...this.fromValues])]
  }

  learnFromMessage({ type, sql = '', body }: Message): void {
    if (type === 'Q' || type === 'P') this.learnFromSql(sql)
    if (type === 'B') this.learnFromValue(textOf(body))
  }

  learnFromSql(sql: string, depth = 0): void {
    const tokens = spansOf(sql, 'postgres')
    for (const [at, token] of tokens.entries()) {
      if (SETTING_VERBS.has(wordOf(token))) this.addName(pathAt(tokens, at + 1).path.join('.'))
      if (SETTING_FUNCTIONS.has(wordOf(token)) && isSymbol(tokens[at + 1], '('))
        this.addName(tokens[at + 2]?.text ?? '')
      const mayHaveName = (token.kind === 'string' || token.kind === 'literal') && token.text.includes('.')
      if (!mayHaveName) continue
      this.learnFromValue(token.text)
      if (depth < MAX_QUOTING_DEPTH) this.learnFromSql(token.text, depth + 1)
    }
  }

  private addName(name: string): void {
    if (name.includes('.')) this.fromCode.add(name)
  }

  private learnFromValue(text: string): void {
    if (this.fromValues.size >= MAX_NAMES_FROM_VALUES) return
    for (const [name] of text.slice(0, MAX_SEARCHED_LENGTH).matchAll(CUSTOM_NAME)) this.fromValues.add(name)
  }
}

export async function readSessionState(backend: Backend, customNames: readonly string[]): Promise<SessionState> {
  const unlisted = [...customNames, 'session_authorization', 'role'].map((name) => pg.escapeLiteral(name))
  const json = await backend.run(`WITH settings AS (
      SELECT name, setting, source = 'session' AS is_own, 0 AS position FROM pg_catalog.pg_settings
        WHERE source NOT IN ('default', 'override') AND name NOT IN (${TRANSACTION_SETTINGS})
      UNION ALL SELECT name, pg_catalog.current_setting(name, true), true, position
        FROM pg_catalog.unnest(ARRAY[${unlisted.join()}]) WITH ORDINALITY unlisted(name, position)
        WHERE name NOT IN (SELECT name FROM pg_catalog.pg_settings))
    SELECT json_build_object(
      'settings', json_object_agg(name, setting ORDER BY position),
      'ownSettings', json_agg(name ORDER BY position) FILTER (WHERE is_own),
      'channels', ARRAY(SELECT pg_catalog.pg_listening_channels() ORDER BY 1))
    FROM settings WHERE setting IS NOT NULL`)
  return JSON.parse(json) as SessionState
}

export async function applySessionState(
  backend: Backend,
  { settings, ownSettings, channels }: SessionState,
): Promise<void> {
  const calls = ownSettings.map(
    (name) => `pg_catalog.set_config(${pg.escapeLiteral(name)}, ${pg.escapeLiteral(settings[name]!)}, false)`,
  )
  await backend.run(`SELECT ${calls.join()}`)
  for (const channel of channels) await backend.run(`LISTEN ${quoted(channel)}`)
}

/**
 * Throws if two sessions differ in their settings or channels. A new session also differs if the defaults of its role
 * or database have changed since the old one began.
 */
export function refuseDifference(expected: SessionState, actual: SessionState): void {
  const names = Object.keys({ ...expected.settings, ...actual.settings })
  const differing = names.find((name) => expected.settings[name] !== actual.settings[name])
  if (differing !== undefined) throw new Obstructed('session state', `its own value of ${differing}`)
  if (!isDeepStrictEqual(expected.channels, actual.channels)) throw new Obstructed('session state', 'a LISTEN')
}

/** Throws if the session has something that no other session can be given. */
export async function refuseUnmovableState(backend: Backend): Promise<void> {
  const held = await backend.run(`SELECT CASE
    WHEN EXISTS (SELECT FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass AND refobjid = pg_my_temp_schema())
      THEN 'a temporary object'
    WHEN EXISTS (SELECT FROM pg_locks WHERE pid = pg_backend_pid() AND locktype = 'advisory') THEN 'an advisory lock'
    WHEN EXISTS (SELECT FROM pg_cursors WHERE is_holdable) THEN 'a cursor'
    ELSE '' END`)
  if (held !== '') throw new Obstructed('session state', held)
}
