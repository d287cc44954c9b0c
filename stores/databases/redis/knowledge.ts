import { createHash } from 'node:crypto'
import { withoutIds } from '../../../sim/protocols/steps.ts'
import type { DataAccess } from '../../contract/data-access.ts'
import type { RowFilter } from '../../contract/row-filters.ts'
import { accessTo, type Filters, READS_EVERYTHING, WRITES_EVERYTHING } from '../data/access.ts'
import type { CommandTable, CommandUse } from './command-table.ts'

export const SCRIPT = /^(?:EVAL|EVALSHA|FCALL)(?:_RO)?$/i
/** Messages reach other clients without passing through a key. */
const PUBLISH = /^S?PUBLISH$/i

/** What the commands of a script have done. */
interface ScriptUse {
  readonly keys: Set<string>
  usesAnyKey: boolean
  hasWritten: boolean
}

/** Words are strings with one character for each byte. Snapshots show them as UTF-8. */
export function decoded(word: string): string {
  return Buffer.from(word, 'latin1').toString()
}

function filtersOf(keys: readonly string[]): Filters {
  const filters = new Map<string, RowFilter[]>()
  for (const key of keys.map(decoded)) {
    const table = withoutIds(key)
    if (!filters.has(table)) filters.set(table, [])
    filters.get(table)!.push([{ column: 'key', comparison: 'text', values: [key] }])
  }
  return filters
}

function digestOf(words: readonly string[]): string {
  return createHash('sha1').update(JSON.stringify(words)).digest('base64')
}

/** What one run knows about a Redis server. */
export class Knowledge {
  readonly commands: CommandTable
  /** The keys of blocking commands. The server changes them later, without a further command. */
  readonly awaitedKeys = new Set<string>()
  /** By the digest of the command that called the script. */
  private readonly scripts = new Map<string, ScriptUse>()
  private running: ScriptUse | undefined

  constructor(commands: CommandTable) {
    this.commands = commands
  }

  /** Notes a command that a client has sent. */
  sent(words: readonly string[]): CommandUse {
    const use = this.commands.useOf(words)
    if (use.flags.includes('blocking')) for (const key of use.writtenKeys ?? []) this.awaitedKeys.add(key)
    return use
  }

  /** Notes a command that the server has run. Returns the keys that it may have changed, or undefined for any. */
  ran(words: readonly string[], isFromScript: boolean): readonly string[] | undefined {
    if (SCRIPT.test(words[0] ?? '')) {
      const digest = digestOf(words)
      this.running = this.scripts.get(digest) ?? { keys: new Set(), usesAnyKey: false, hasWritten: false }
      this.scripts.set(digest, this.running)
      return []
    }
    const { flags, keys, writtenKeys } = this.sent(words)
    if (isFromScript && this.running !== undefined) {
      for (const key of keys ?? []) this.running.keys.add(key)
      this.running.usesAnyKey ||= keys === undefined || PUBLISH.test(words[0] ?? '')
      this.running.hasWritten ||= flags.includes('write')
    }
    return writtenKeys
  }

  /** What a command does outside a transaction. */
  accessOf(words: readonly string[], { flags, keys, writtenKeys }: CommandUse): DataAccess {
    if (SCRIPT.test(words[0] ?? '')) return this.accessOfScript(words, keys)
    const written = flags.includes('write') ? writtenKeys : []
    if (written === undefined || PUBLISH.test(words[0] ?? '')) return WRITES_EVERYTHING
    if (keys === undefined) return written.length > 0 ? WRITES_EVERYTHING : READS_EVERYTHING
    return accessTo(filtersOf(keys), filtersOf(written))
  }

  /** A script can use keys that it does not declare, and may write next time what it has only read this time. */
  private accessOfScript(words: readonly string[], declared: readonly string[] | undefined): DataAccess {
    const isReadOnly = /_RO$/i.test(words[0]!)
    const use = this.scripts.size === 0 ? undefined : this.scripts.get(digestOf(words))
    if (use === undefined || use.usesAnyKey || declared === undefined)
      return isReadOnly ? READS_EVERYTHING : WRITES_EVERYTHING
    const filters = filtersOf([...declared, ...use.keys])
    if (isReadOnly) return accessTo(filters, new Map())
    return { ...accessTo(filters, filters), effect: 'commit', changed: use.hasWritten ? undefined : [] }
  }
}
