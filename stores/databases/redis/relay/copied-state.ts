/** The state of a database that is both copied and compared. */
import { withoutIds } from '../../../../sim/protocols/steps.ts'
import type { Entry } from '../../data/table-copy.ts'
import { type Found, READABLE_TYPES } from '../entries.ts'
import { decoded } from '../knowledge.ts'
import { RedisState } from '../state.ts'

interface UnreadableKey {
  /** In reports. */
  readonly name: string
  readonly dump: string
}

/** Of a stream, only the entries are compared. Clients create a group before each use, which changes nothing. */
const CHANGES_GROUP = /^(?:XREADGROUP|XN?ACK\w*|XCLAIM|XAUTOCLAIM|XGROUP (?!CREATE)\w+) /i

export function changesConsumerGroup([name, subcommand]: readonly string[]): boolean {
  return CHANGES_GROUP.test(`${name} ${subcommand} `)
}

/** Copies the keys of types that Petrel cannot read, and leaves their contents out of comparisons. */
export class RelayedState extends RedisState {
  /** By key. The map is replaced after each read. */
  unreadableKeys: ReadonlyMap<string, UnreadableKey> = new Map()
  private beingRead = new Map<string, UnreadableKey>()

  protected override async refresh(): Promise<number> {
    const held = await super.refresh()
    this.unreadableKeys = this.beingRead
    this.beingRead = new Map()
    return held
  }

  protected override entryOf(found: Found): Entry {
    const [, key, type, , dump] = found
    const entry = super.entryOf(found)
    if (READABLE_TYPES.has(type)) return entry
    this.beingRead.set(key, { name: `the ${type} key ${withoutIds(decoded(key))}`, dump })
    return { ...entry, rows: entry.rows.map((row) => ({ ...row, value: type })) }
  }
}
