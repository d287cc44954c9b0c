/** The statements that a client has prepared. Its driver relies on them, so every session that serves it must have them. */
import { Fields } from '../../../../sim/protocols/postgres.ts'
import type { Backend } from './backend.ts'
import { type Message, message, query, SYNC } from './messages.ts'
import { findPreparation, type SqlStatement } from './statements.ts'

export class PreparedStatements {
  /** Each group of messages repeats one change, in their order. A later equal change replaces the earlier one. */
  private readonly changes = new Map<string, readonly Message[]>()
  private readonly applied = new WeakMap<Backend, WeakSet<object>>()

  /** Follows the Parse and Close messages of an exchange. */
  followMessages(backend: Backend, sent: readonly Message[], answer: readonly Message[]): void {
    const parsedCount = answer.filter(({ type }) => type === '1').length
    const parsed = new Set(sent.filter(({ type }) => type === 'P').slice(0, parsedCount))
    for (const one of sent) {
      if (one.type !== 'C' && !parsed.has(one)) continue
      const name = new Fields(one.body).string()
      if (one.type === 'P' && name !== '') this.add(backend, `S${name}`, [message('C', `S${name}\0`), one, SYNC])
      if (one.type === 'C' && this.changes.has(name)) this.add(backend, name, [one, SYNC])
    }
  }

  /** Follows PREPARE and DEALLOCATE, which a rollback does not undo. */
  followSql(backend: Backend, statements: readonly SqlStatement[], answer: readonly Message[]): void {
    const completedCount = answer.filter(({ type }) => type === 'C').length
    for (const statement of statements.slice(0, completedCount)) {
      const sql = findPreparation(statement)
      if (sql !== undefined) this.add(backend, sql, [query(sql)])
    }
  }

  /**
   * Repeats the changes that a session lacks. A change that no longer works, such as a statement on a dropped table,
   * fails when the client uses it.
   */
  async applyTo(backend: Backend): Promise<void> {
    const applied = this.appliedTo(backend)
    for (const messages of this.changes.values()) {
      if (!applied.has(messages)) await backend.exchange(messages)
      applied.add(messages)
    }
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
