/** What a client has set up in its session. A driver relies on it, so every backend that serves the client must have it. */
import { Fields } from '../../../../sim/protocols/postgres.ts'
import type { Backend } from './backend.ts'
import { isStatement, type Message, message, query, SYNC } from './messages.ts'

const QUOTED = /'[^']*'|"[^"]*"|(\$\w*\$)[^]*?\1|--.*|\/\*[^]*?\*\/|;/g
const SETTING =
  /^(?:set\s+(?!local\s|transaction\s|constraints\s)|reset\s|discard\s|listen\s|unlisten\s|prepare\s+(?!transaction\s)|deallocate\s|select\s+(?:pg_catalog\.)?set_config\s*\([^()]*\)\s*$)/i

/** The statements of a text, without their comments. */
export function statementsIn(sql: string): readonly string[] {
  const marked = sql.replaceAll(QUOTED, (token) => (token === ';' ? '\0' : /^[-/]/.test(token) ? ' ' : token))
  return marked.split('\0').map((statement) => statement.trim())
}

export class SessionState {
  /** Each group of messages repeats one change, in their order. A later equal change replaces the earlier one. */
  private readonly changes = new Map<string, readonly Message[]>()
  private readonly applied = new WeakMap<Backend, WeakSet<object>>()
  /** The settings of the open transaction, which a rollback undoes. */
  private uncommitted: (readonly Message[])[] = []
  private unnamedParse: Message | undefined

  get isEmpty(): boolean {
    return this.changes.size === 0
  }

  /** Call this after each exchange of the client. */
  follow(backend: Backend, sent: readonly Message[], answer: readonly Message[]): void {
    let parsed = answer.filter(({ type }) => type === '1').length
    for (const one of sent) {
      const name = one.type === 'P' || one.type === 'C' ? new Fields(one.body).string() : undefined
      if (one.type === 'P' && parsed-- > 0) {
        if (name === '') this.unnamedParse = one
        else this.add(backend, `S${name}`, [message('C', `S${name}\0`), one, SYNC])
      }
      if (one.type === 'C' && this.changes.has(name!)) this.add(backend, name!, [one, SYNC])
      if (isStatement(one)) this.uncommitted.push(...this.settingsOf(one, sent))
    }
    const isUndone = answer.some(
      ({ type, body }) => type === 'E' || (type === 'C' && new Fields(body).string() === 'ROLLBACK'),
    )
    if (backend.status !== 'I') return
    for (const messages of isUndone ? [] : this.uncommitted)
      this.add(backend, Buffer.concat(messages.map(({ body }) => body)).toString('base64'), messages)
    this.uncommitted = []
  }

  /** A change that no longer works, such as a statement on a dropped table, fails when the client uses it. */
  async applyTo(backend: Backend): Promise<void> {
    const applied = this.appliedTo(backend)
    for (const messages of this.changes.values()) {
      if (!applied.has(messages)) await backend.exchange(messages)
      applied.add(messages)
    }
  }

  private settingsOf({ type, sql = '', body }: Message, sent: readonly Message[]): (readonly Message[])[] {
    const settings = statementsIn(sql).filter((statement) => SETTING.test(statement))
    if (type === 'Q' || settings.length === 0) return settings.map((statement) => [query(statement)])
    const bind = sent.find((one) => one.type === 'B' && one.sql === sql)
    const parse = this.unnamedParse?.sql === sql ? [this.unnamedParse] : []
    return bind === undefined ? [] : [[...parse, bind, { type, body }, SYNC]]
  }

  private add(backend: Backend, key: string, messages: readonly Message[]): void {
    this.changes.delete(key)
    this.changes.set(key, messages)
    this.appliedTo(backend).add(messages)
  }

  private appliedTo(backend: Backend): WeakSet<object> {
    if (!this.applied.has(backend)) this.applied.set(backend, new WeakSet())
    return this.applied.get(backend)!
  }
}
