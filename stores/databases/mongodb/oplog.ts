import type { Document } from 'bson'
import type { StoreQuery } from '../../contract/service-provider.ts'
import { EXACT } from './codec.ts'

export const SYSTEM_DATABASES: ReadonlySet<string> = new Set(['admin', 'config', 'local'])
const FIELDS = ['op', 'ns', 'o._id', 'o2._id']
const PROJECTION = Object.fromEntries(
  ['ts', 't', ...FIELDS, ...FIELDS.map((path) => `o.applyOps.${path}`)].map((path) => [path, 1]),
)
/** Fits into one reply. After more writes than this, reading everything is about as fast. */
const MAX_ENTRIES = 5000

export interface Write {
  readonly $db: string
  readonly collection: string
  readonly id: unknown
}

/** Follows the log from which a replica set copies its writes. It has a transaction's writes once they are committed. */
export class Oplog {
  private readonly query: StoreQuery
  /** The last entry that has been read. */
  private last: Document | undefined

  constructor(query: StoreQuery) {
    this.query = query
  }

  /** The documents that have been written since the previous call. Undefined if anything may have changed. */
  async writes(): Promise<readonly Write[] | undefined> {
    const { last } = this
    // Unlike the newest entry, the majority's has no earlier write still in progress.
    const start = last?.['ts'] ?? (await this.query<Document>('hello', [{}, EXACT]))['lastWrite'].majorityOpTime.ts
    const [first, ...entries] = await this.query<Document[]>('find', [
      {
        find: 'oplog.rs',
        $db: 'local',
        filter: { ts: { $gte: start } },
        projection: PROJECTION,
        limit: MAX_ENTRIES + 1,
      },
      EXACT,
    ])
    const isComplete = entries.length < MAX_ENTRIES
    this.last = isComplete ? (entries.at(-1) ?? first) : undefined
    // The log has overwritten the entry, or a crash has lost it.
    const continues =
      last !== undefined && first?.['ts'].equals(start) === true && String(first['t']) === String(last['t'])
    if (!continues || !isComplete) return undefined
    const writes = entries.flatMap((entry) => entry['o']?.applyOps ?? entry).flatMap(writeOf)
    return writes.every((write) => write !== undefined) ? writes : undefined
  }
}

/** Undefined stands for a command, or for a write that belongs to a view or a time series. */
function writeOf({ op, ns, o, o2 }: Document): readonly (Write | undefined)[] {
  const [$db = '', collection = ''] = String(ns).split(/\.(.*)/s)
  if (op === 'n' || (SYSTEM_DATABASES.has($db) && (op !== 'c' || $db !== 'admin'))) return []
  const isDocumentWrite = (op === 'i' || op === 'u' || op === 'd') && !collection.startsWith('system.')
  const { _id: id } = (op === 'u' ? o2 : o) ?? {}
  return [isDocumentWrite && id !== undefined ? { $db, collection, id } : undefined]
}
