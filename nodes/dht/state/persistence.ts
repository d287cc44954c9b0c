import type { Disk, PlainData } from '../../../sim/machine/machine.ts'
import { DecodeError } from '../../../sim/encoding/encoding.ts'
import { ringOf } from '../../ring/ring.ts'
import type { Position } from '../../ring/ring.ts'
import {
  appendRecord,
  type Journal,
  JournalDamaged,
  journalImage,
  type Recovered as RecoveredJournal,
  recoverJournal,
  syncJournal,
} from '../../storage/journal.ts'
import { itemOf, positionOf } from './items.ts'
import { filesOf, type KeptSiblings } from './kept-value.ts'
import type { Member } from '../messages/member.ts'
import type { Item, MembershipEvent } from '../messages/messages.ts'
import type { Quorums } from '../messages/quorums.ts'
import type { WideKeys } from '../messages/wide-keys.ts'
import type { Dht, Rules } from './dht.ts'
import type { History, RingFrom } from './history.ts'
import type { DhtState, Identity, RingInForce, StoredItem } from './state.ts'
import { secureFiles } from './value-file.ts'
import type { Clock } from '../../versions/clock.ts'
import { isTombstone } from '../../versions/siblings.ts'

/**
 * All persistent state shares one journal, so a handler needs only one sync. Its records are:
 *
 *     ['node', version, id, name, tokens, quorums]   always first; repeated when the name or quorums change
 *     ['start', generation]
 *     ['events', event, …]             membership events, in arrival order
 *     ['item', key, siblings]          replaces the key's versions
 *     ['filed item', key, siblings]    the same, with values in files (see `long-values.ts`)
 *     ['drop', position, clock]        collects a key's tombstone; only compaction adds its clock
 *     ['gone', position]               removes a key that other members may still have
 *     ['old writers', position, clock] the members have agreed to forget these entries of a key's clock
 *     ['in force', view, member, …]    adds a ring to `inForce`
 *     ['settled', view, member, …]     makes this the only ring in force
 *     ['wide keys', view, keys, …]     precedes a view's events and rings; 0.9 wrote 'wide', with one set of keys
 *     ['out']                          clears `inForce`: the node is no longer a member
 *     ['synced', view]
 */
export const JOURNAL_PATH = 'dht/journal'
const VERSION = 1

export function recordIdentity({ journal, identity, quorums, hasAgreed }: DhtState, disk: Disk): void {
  appendRecord(journal, disk, nodeRecord(identity, hasAgreed ? quorums : undefined))
}

/** Records the events that have led to the node's history. */
export function recordEvents(state: DhtState, disk: Disk, events: readonly MembershipEvent[]): void {
  for (const record of wideRecords([state.history])) appendRecord(state.journal, disk, record)
  appendRecord(state.journal, disk, ['events', ...(events as readonly unknown[] as PlainData[])])
}

function wideRecords(views: readonly (History | RingInForce)[]): PlainData[][] {
  return views.flatMap(({ view, wideKeys }) =>
    wideKeys === undefined ? [] : [['wide keys', view, ...wideKeys.map((keys) => ({ ...keys }))]],
  )
}

export function recordItem({ journal }: DhtState, disk: Disk, item: StoredItem): void {
  appendRecord(journal, disk, itemRecord(item))
}

/** File-backed items have their own record type, so that a reference cannot be mistaken for a value. */
function itemRecord({ key, siblings }: Omit<StoredItem, 'digest' | 'isLost'>): PlainData[] {
  return [filesOf(siblings).length > 0 ? 'filed item' : 'item', key, siblings as unknown as PlainData]
}

/** Only a `drop` has the agreement of all members, which a node needs before it may cut the key's clock. */
export type Removal = 'drop' | 'gone'

export function recordRemoval({ journal }: DhtState, disk: Disk, position: Position, removal: Removal): void {
  appendRecord(journal, disk, [removal, position])
}

export function recordOldWriters({ journal }: DhtState, disk: Disk, position: Position, writers: Clock): void {
  appendRecord(journal, disk, ['old writers', position, writers])
}

export function recordRing({ journal }: DhtState, disk: Disk, how: 'in force' | 'settled', ring: RingInForce): void {
  appendRecord(journal, disk, [how, ring.view, ...(ring.members as readonly unknown[] as PlainData[])])
}

export function recordOut({ journal }: DhtState, disk: Disk): void {
  appendRecord(journal, disk, ['out'])
}

export function recordSynced({ journal, synced }: DhtState, disk: Disk): void {
  appendRecord(journal, disk, ['synced', synced])
}

/** Syncs the journal. Messages sent after this call are held until the sync completes. */
export function makeDurable({ state, ctx }: Dht): void {
  syncJournal(state.journal, ctx.disk)
}

/** The state recovered from the journal. */
export interface Recovered {
  readonly identity: Identity
  /** The ring's quorums. Undefined until the node has agreed on them with a ring. */
  readonly quorums: Quorums | undefined
  readonly generation: number
  readonly journal: Journal
  readonly events: readonly MembershipEvent[]
  readonly items: Map<Position, StoredItem>
  /** Keys with a record that was skipped because its file never became durable. */
  readonly undone: ReadonlySet<Position>
  /** The clocks of collected tombstones and the entries cut from long clocks, oldest first. */
  readonly dropped: readonly (readonly [Position, Clock])[]
  readonly inForce: readonly RingInForce[]
  readonly synced: string
}

/** Returns the disk of a node that is already a member of a settled ring and holds these items. */
export function formatNode(
  identity: Identity,
  events: readonly MembershipEvent[],
  settled: RingInForce,
  items: readonly Item[] = [],
): ReadonlyMap<string, Uint8Array> {
  const ring: PlainData[] = ['settled', settled.view, ...(settled.members as readonly unknown[] as PlainData[])]
  const records = [nodeRecord(identity), ['events', ...(events as readonly unknown[] as PlainData[])], ring]
  return new Map([[JOURNAL_PATH, journalImage([...records, ['synced', settled.view], ...items.map(itemRecord)])]])
}

/** Creates a new journal. The next sync makes it durable. */
export function createJournal(disk: Disk, identity: Identity): Journal {
  const journal: Journal = { path: JOURNAL_PATH, length: 0, syncedLength: 0 }
  appendRecord(journal, disk, nodeRecord(identity))
  return journal
}

export function recordStart({ journal, generation, items }: DhtState, disk: Disk, undone: Iterable<Position>): void {
  for (const position of undone) {
    const item = items.get(position)
    appendRecord(journal, disk, item === undefined ? ['gone', position] : itemRecord(item))
  }
  appendRecord(journal, disk, ['start', generation])
  syncJournal(journal, disk)
}

function nodeRecord({ id, name, tokens }: Identity, quorums?: Quorums): PlainData[] {
  return ['node', VERSION, id, name, tokens, ...(quorums === undefined ? [] : [quorums as unknown as PlainData])]
}

function identityOf([, , id, name, tokens]: readonly PlainData[]): Identity {
  return { id: id as string, name: name as string, tokens: tokens as readonly Position[] }
}

/**
 * Recovers the persistent state. Returns undefined for an empty disk, or an error message if the node must not start
 * because it may have lost acknowledged data.
 */
export function recover(disk: Disk, { ringOf: ringFrom, isIntact }: Rules): Recovered | string | undefined {
  try {
    const recovered = recoverJournal(disk, JOURNAL_PATH)
    return recovered === undefined || recovered.records.length === 0
      ? undefined
      : replay(recovered, (item) => secureFiles(disk, item, isIntact), ringFrom)
  } catch (error) {
    if (error instanceof JournalDamaged || error instanceof DecodeError) return error.message
    throw error
  }
}

function replay(
  { journal, records: all, offsets, durableLength }: RecoveredJournal,
  hasFiles: (siblings: KeptSiblings) => boolean,
  ringFrom: RingFrom,
): Recovered | string {
  const records = all as readonly PlainData[][]
  const [first, version] = records[0]!
  if (first !== 'node' || version !== VERSION) return `the journal does not begin as version ${VERSION} does`
  let [identity, generation, synced] = [identityOf(records[0]!), 0, '']
  let quorums: Quorums | undefined
  const events: MembershipEvent[] = []
  const items = new Map<Position, StoredItem>()
  const dropped: [Position, Clock][] = []
  const undone = new Set<Position>()
  const inForce: RingInForce[] = []
  const wideKeysByView = new Map<string, readonly WideKeys[]>()
  const ringIn = ([view, ...members]: readonly PlainData[]): RingInForce => {
    const wideKeys = wideKeysByView.get(view as string)
    return { ...ringInForce(view as string, members as unknown as Member[], ringFrom), ...(wideKeys && { wideKeys }) }
  }
  for (const [place, [kind, ...fields]] of records.entries()) {
    switch (kind) {
      case 'node':
        identity = identityOf([kind, ...fields])
        quorums = fields[4] as unknown as Quorums | undefined
        break
      case 'start':
        generation = fields[0] as number
        break
      case 'events':
        events.push(...(fields as unknown as MembershipEvent[]))
        break
      case 'item':
      case 'filed item': {
        const item = itemOf(items, fields[0] as string, fields[1] as unknown as KeptSiblings)
        const position = positionOf(item.key)
        if (offsets[place]! < durableLength || hasFiles(item.siblings)) items.set(position, item)
        else undone.add(position)
        break
      }
      case 'drop': {
        const position = fields[0] as Position
        const siblings = items.get(position)?.siblings
        if (fields[1] !== undefined) dropped.push([position, fields[1] as unknown as Clock])
        else if (siblings !== undefined && isTombstone(siblings)) dropped.push([position, siblings.clock])
        items.delete(position)
        break
      }
      case 'gone':
        items.delete(fields[0] as Position)
        break
      case 'old writers':
        dropped.push([fields[0] as Position, fields[1] as unknown as Clock])
        break
      case 'wide':
      case 'wide keys':
        wideKeysByView.set(fields[0] as string, fields.slice(1) as unknown as WideKeys[])
        break
      case 'in force':
        inForce.push(ringIn(fields))
        break
      case 'settled':
        inForce.splice(0, Infinity, ringIn(fields))
        break
      case 'out':
        inForce.length = 0
        break
      case 'synced':
        synced = fields[0] as string
        break
      default:
        return 'the journal holds a record that this version does not know'
    }
  }
  return { identity, quorums, generation, journal, events, items, undone, dropped, inForce, synced }
}

export function ringInForce(view: string, members: readonly Member[], ringFrom: RingFrom = ringOf): RingInForce {
  return { view, members, ring: ringFrom(members) }
}

/** The records with which a compacted journal begins. */
export function firstRecords({ identity, quorums, hasAgreed, generation }: DhtState): PlainData[] {
  return [nodeRecord(identity, hasAgreed ? quorums : undefined), ['start', generation]]
}

/** The records that replace all earlier ones about a key. */
export function recordsAt({ items, collected }: DhtState, position: Position): PlainData[] {
  const item = items.get(position)
  const clock = collected.get(position) as PlainData
  // The clock comes first, because a deleted key may have been written again.
  if (clock !== undefined) return [['drop', position, clock], ...(item === undefined ? [] : [itemRecord(item)])]
  return [item === undefined ? ['gone', position] : itemRecord(item)]
}

/** The records with which a compacted journal ends. They repeat the identity, which may have changed since it began. */
export function lastRecords(state: DhtState): PlainData[] {
  const { identity, quorums, hasAgreed, history, inForce, synced } = state
  return [
    nodeRecord(identity, hasAgreed ? quorums : undefined),
    ...wideRecords([history, ...inForce]),
    ['events', ...(history.events as readonly unknown[] as PlainData[])],
    ...inForce.map(({ view, members }) => ['in force', view, ...(members as readonly unknown[] as PlainData[])]),
    ['synced', synced],
  ]
}
