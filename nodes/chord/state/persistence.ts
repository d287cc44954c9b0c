import type { Disk, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { DecodeError } from '../../../sim/encoding/encoding.ts'
import { prepareFile, publishFile } from '../../storage/atomic-file.ts'
import {
  appendRecord,
  type Journal,
  JournalDamaged,
  journalImage,
  openJournal,
  syncJournal,
} from '../../storage/journal.ts'
import type { Chord } from './chord.ts'
import type { Pair } from '../messages/messages.ts'
import type { ChordState } from './state.ts'

/**
 * A node's persistent state is one journal with these records:
 *
 *     ['node', version, name]           always first: the node that owns this disk
 *     ['first']                         start as an initial member
 *     ['member', boolean]               whether the node should be in the ring
 *     ['known', [name, …]]              contacts for rejoining
 *     ['pair', key, value, version]     stores a pair
 *     ['drop', key]                     removes a pair
 *
 * Ring pointers are not restored, because they could skip nodes that joined during the downtime. A restarted node joins
 * again instead.
 */
const JOURNAL_PATH = 'chord/journal'
const VERSION = 1

/** Returns the disk of a new node, which is either an initial member or waits for a join command. */
export function formatNode(node: NodeId, role: 'first' | 'outside'): ReadonlyMap<string, Uint8Array> {
  const begins = role === 'first' ? ['first'] : ['member', false]
  return new Map([[JOURNAL_PATH, journalImage([['node', VERSION, node], begins])]])
}

export function persistMembership(chord: Chord, member: boolean): void {
  const { state } = chord
  const { disk } = chord.ctx
  if (state.recordedMember === member) return
  state.recordedMember = member
  appendRecord(state.journal, disk, ['member', member])
  syncJournal(state.journal, disk)
}

/** Needs no sync: if the record is lost, the node rejoins through the initial members. */
export function persistNeighbours(chord: Chord): void {
  const { journal, predecessor, successors } = chord.state
  const { disk } = chord.ctx
  const names = successors.map(({ node }) => node)
  appendRecord(journal, disk, ['known', predecessor === null ? names : [...names, predecessor.node]])
}

export function persistPair(chord: Chord, { key, value, version }: Pair): void {
  const { journal } = chord.state
  const { disk } = chord.ctx
  appendRecord(journal, disk, ['pair', key, value, version])
}

export function persistDrop(chord: Chord, key: string): void {
  const { journal } = chord.state
  const { disk } = chord.ctx
  appendRecord(journal, disk, ['drop', key])
}

/** Rewrites the journal once it has grown by `compactAfterBytes`. */
export function compact(chord: Chord): void {
  const { state } = chord
  const { disk } = chord.ctx
  const { journal } = state
  if (journal.length - state.compactedBytes < chord.options.compactAfterBytes) return
  const image = journalImage(recordsOf(state))
  prepareFile(disk, JOURNAL_PATH, image)
  disk.sync()
  publishFile(disk, JOURNAL_PATH)
  // The rename must be durable before records appended to the new file are acknowledged.
  disk.sync()
  journal.length = image.length
  journal.syncedLength = image.length
  state.compactedBytes = image.length
}

function recordsOf({ self, recordedMember, known, pairs }: ChordState): PlainData[] {
  return [
    ['node', VERSION, self.node],
    ['member', recordedMember],
    ['known', known.map(({ node }) => node)],
    ...[...pairs.values()].map(({ key, value, version }) => ['pair', key, value, version]),
  ]
}

export interface Recovered {
  readonly journal: Journal
  /** How the node starts. `new` means that its disk has no membership record. */
  readonly role: 'first' | 'outside' | 'member' | 'new'
  readonly known: readonly NodeId[]
  readonly pairs: ReadonlyMap<string, Omit<Pair, 'place'>>
}

/** Recovers the persistent state, or returns an error message if the node must not start. */
export function recoverNode(disk: Disk, node: NodeId): Recovered | string {
  try {
    const { journal, records } = openJournal(disk, JOURNAL_PATH)
    if (records.length > 0) return replay(journal, records as readonly PlainData[][], node)
    appendRecord(journal, disk, ['node', VERSION, node])
    return { journal, role: 'new', known: [], pairs: new Map() }
  } catch (error) {
    if (error instanceof JournalDamaged || error instanceof DecodeError) return error.message
    throw error
  }
}

function replay(journal: Journal, records: readonly PlainData[][], node: NodeId): Recovered | string {
  let role: Recovered['role'] = 'new'
  let known: readonly NodeId[] = []
  const pairs = new Map<string, Omit<Pair, 'place'>>()
  const [first, version, owner] = records[0]!
  if (first !== 'node' || version !== VERSION) return `the journal does not begin as version ${VERSION} does`
  if (owner !== node) return `the journal belongs to ${String(owner)}`
  for (const record of records.slice(1)) {
    const [kind, one, other, third] = record
    if (kind === 'first') role = 'first'
    else if (kind === 'member') role = one === true ? 'member' : 'outside'
    else if (kind === 'known') known = one as readonly NodeId[]
    else if (kind === 'drop') pairs.delete(one as string)
    else if (kind === 'pair') {
      pairs.set(one as string, { key: one as string, value: other as string, version: third as number })
    } else return 'the journal holds a record that this version does not know'
  }
  return { journal, role, known, pairs }
}
