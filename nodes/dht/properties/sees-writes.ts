import { hasAnswer, type History, type Operation } from '../../../checks/history.ts'
import {
  afterwards,
  type Breach,
  type ClusterView,
  type HistoryProperty,
  inHistory,
  type NodeView,
} from '../../../checks/property.ts'
import { crc32 } from '../../../sim/encoding/checksum.ts'
import { isFiled, type KeptSiblings, type KeptValue } from '../state/kept-value.ts'
import { utf8Of } from '../state/value-file.ts'
import { type DhtInput, ONE_OPEN_REQUEST } from '../client.ts'
import { dhtState } from './dht-state.ts'
import { isRingHealed } from './healed-ring.ts'
import { textOnDisk } from './on-disk.ts'
import { hasReplaced } from './versions.ts'

/**
 * Client guarantees of a store that keeps concurrent writes as siblings. Each put writes a unique value and records the
 * values that its client had read, so the history shows which write may have replaced which. A read accounts for a
 * write if it returns its value, or if a chain of replacements leads to a returned value or a delete.
 */

/** `attempts` counts the requests that the client itself sent, without those that were refused. */
type Write = Operation<Extract<DhtInput, { action: 'put' | 'delete' }>, { readonly attempts: number }>
type Get = Operation<Extract<DhtInput, { action: 'get' }>, { readonly values: readonly string[] }>

interface KeyHistory {
  readonly writes: Write[]
  readonly gets: Get[]
  /** Caches, for each write, the writes that may have replaced it. */
  readonly replacers: Map<Write, readonly Write[]>
}

function byKey(history: History): ReadonlyMap<string, KeyHistory> {
  const keys = new Map<string, KeyHistory>()
  for (const operation of history as History<DhtInput>) {
    const { input } = operation
    if (!('key' in input)) continue
    let key = keys.get(input.key)
    if (key === undefined) keys.set(input.key, (key = { writes: [], gets: [], replacers: new Map() }))
    if (input.action !== 'get') key.writes.push(operation as Write)
    else if (hasAnswer(operation)) key.gets.push(operation as Get)
  }
  return keys
}

/** Whether `later` may have overwritten the value of `earlier`. */
function mayReplace(later: Write, earlier: Write): boolean {
  const { saw } = later.input
  if (later === earlier || later.outcome === 'fail' || earlier.input.action === 'delete') return false
  return saw === null ? earlier.invokedAtMs < lastEffectMs(later) : saw.includes(earlier.input.value)
}

/** The latest time at which a write can take effect. A request that the client gave up on may execute after the response. */
function lastEffectMs({ returnedAtMs, output }: Write): number {
  return (output?.attempts ?? 1) > 1 ? Infinity : returnedAtMs
}

/** Whether the write, or a chain of its replacements invoked before `byMs`, ends in `values` or in a delete. */
function isAccountedFor(key: KeyHistory, write: Write, values: ReadonlySet<string>, byMs: number): boolean {
  const reached = new Set([write])
  for (const one of reached) {
    if (one.input.action === 'delete' || values.has(one.input.value)) return true
    for (const later of replacersOf(key, one)) if (later.invokedAtMs < byMs) reached.add(later)
  }
  return false
}

function replacersOf({ writes, replacers }: KeyHistory, write: Write): readonly Write[] {
  let found = replacers.get(write)
  if (found === undefined) replacers.set(write, (found = writes.filter((later) => mayReplace(later, write))))
  return found
}

const valueOf = ({ input }: Write): string | undefined => (input.action === 'put' ? input.value : undefined)

/** A read accounts for every write acknowledged before it began. */
export const seesWrites: HistoryProperty = inHistory('an answer holds every acknowledged write', (history) =>
  findMissedWrite(history, (get) => !('isAfterReturn' in get.input)),
)

/**
 * Removing a node as dead gives up the keys of which it had the only copy. Once it has returned and had time to hand
 * them over, reads must find them again.
 */
export function returnedKeysAreRead(fromMs: number): HistoryProperty {
  const property = afterwards('a removed node that returns brings its keys back', (history, view) => {
    const isJudged = (get: Get): boolean => 'isAfterReturn' in get.input && get.invokedAtMs >= fromMs
    return isRingHealed(view) ? findMissedWrite(history, isJudged) : undefined
  })
  return { ...property, clientVisible: true }
}

function findMissedWrite(history: History, isJudged: (get: Get) => boolean): Breach | undefined {
  for (const [key, keyHistory] of byKey(history)) {
    const { writes, gets } = keyHistory
    for (const get of gets.filter(isJudged)) {
      const { values } = get.output!
      const shown = new Set(values)
      const missed = writes.find(
        (write) =>
          write.outcome === 'ok' &&
          write.input.action === 'put' &&
          write.returnedAtMs <= get.invokedAtMs &&
          !isAccountedFor(keyHistory, write, shown, get.returnedAtMs),
      )
      if (missed === undefined) continue
      const told = values.length === 0 ? 'that there is no such key' : `only ${values.join(', ')}`
      return {
        summary: `T1 had written ${valueOf(missed)} to ${key}, and T2 was told ${told}`,
        operations: [missed.id, get.id],
      }
    }
  }
  return undefined
}

/** Every value read was written by a request that was not refused, and a read returns none that an acknowledged write had replaced. */
export const readsAreTrue: HistoryProperty = inHistory('an answer holds nothing that was replaced', (history) => {
  for (const [key, { writes, gets }] of byKey(history)) {
    const writers = new Map(writes.map((write) => [valueOf(write), write]))
    for (const get of gets) {
      for (const value of get.output!.values) {
        const writer = writers.get(value)
        if (writer === undefined || writer.invokedAtMs > get.returnedAtMs) {
          return { summary: `T1 was told ${value} of ${key}, which nobody had written`, operations: [get.id] }
        }
        if (writer.outcome === 'fail') {
          return {
            summary: `T1 was refused, and T2 was told its value ${value} of ${key}`,
            operations: [writer.id, get.id],
          }
        }
        const violation = resurrected(key, writer, writes, get)
        if (violation !== undefined) return violation
      }
    }
  }
  return undefined
})

/**
 * A put is exempt if its client may have had it executed twice: each request is a version of its own, and a later write
 * may have replaced only one. A write without a context replaces every put that was acknowledged before it began.
 */
function resurrected(key: string, writer: Write, writes: readonly Write[], get: Get): Breach | undefined {
  const isAcknowledged = writer.outcome === 'ok'
  const isSingleRequest = isAcknowledged ? writer.output!.attempts === 1 : writer.reason === ONE_OPEN_REQUEST
  if (!isSingleRequest) return undefined
  const value = valueOf(writer)!
  const replaces = ({ input: { saw }, invokedAtMs }: Write): boolean =>
    saw === null ? isAcknowledged && writer.returnedAtMs < invokedAtMs : saw.includes(value)
  const end = writes.find((write) => write.outcome === 'ok' && write.returnedAtMs <= get.invokedAtMs && replaces(write))
  if (end === undefined) return undefined
  return {
    summary: `T2 had replaced ${value} of ${key}, and T3 was told it again`,
    operations: [writer.id, end.id, get.id],
  }
}

/** At the end, every acknowledged write, or its replacement, is stored on some live node. */
export const nothingLost: HistoryProperty = afterwards('no acknowledged write is lost', (history, view) => {
  const kept = copiesByKey(view)
  for (const [key, keyHistory] of byKey(history)) {
    const copies = kept.get(key) ?? []
    const current = copies.flatMap(({ node, siblings }) =>
      siblings.versions
        .filter((version) => !copies.some((copy) => hasReplaced(copy.siblings, version)))
        .flatMap(({ value }) => textOf(node, value, keyHistory.writes)),
    )
    const values = new Set(current)
    const lost = keyHistory.writes.find(
      (write) =>
        write.outcome === 'ok' && write.input.action === 'put' && !isAccountedFor(keyHistory, write, values, Infinity),
    )
    if (lost === undefined) continue
    return {
      summary: `T1 wrote ${valueOf(lost)} to ${key}, and in the end ${values.size === 0 ? 'nothing' : [...values].join(', ')} is kept there`,
      operations: [lost.id],
    }
  }
  return undefined
})

/** A node's versions of a key. */
interface Copy {
  readonly node: NodeView
  readonly siblings: KeptSiblings
}

/** The text of a stored value. A value in a file counts only if the node's disk has it. */
function textOf(node: NodeView, value: KeptValue | null, writes: History<DhtInput>): readonly string[] {
  if (typeof value === 'string') return [value]
  if (!isFiled(value) || value.isLost === true) return []
  if (node.readBytes !== undefined) {
    const text = textOnDisk(node, value)
    return text === undefined ? [] : [text]
  }
  // The disks of a real cluster cannot be read from here, which leaves the checksum in the node's record.
  const written = writes.flatMap(({ input }) => (input.action === 'put' ? [input.value] : []))
  return written.filter((text) => crc32(utf8Of(text)) === value.checksum)
}

function copiesByKey(view: ClusterView): ReadonlyMap<string, readonly Copy[]> {
  const copies = new Map<string, readonly Copy[]>()
  for (const node of view.nodes) {
    for (const { key, siblings } of dhtState(node)?.items.values() ?? []) {
      copies.set(key, [...(copies.get(key) ?? []), { node, siblings }])
    }
  }
  return copies
}

/** After the faults, reads must succeed. Otherwise a ring could evade the checks above by refusing them. */
export function finalReadsAreComplete(fromMs: number): HistoryProperty {
  const property = afterwards('after the faults, reads are complete', (history, view) => {
    const read = (history as readonly Get[]).find(
      ({ input, invokedAtMs, outcome }) => 'isFinal' in input && invokedAtMs >= fromMs && outcome === 'fail',
    )
    if (read === undefined || !isRingHealed(view)) return undefined
    return { summary: 'T1 got no complete answer, although every node was up and reachable', operations: [read.id] }
  })
  return { ...property, clientVisible: true }
}
