import { ClosedOrder } from '../graph/closed-order.ts'
import { componentsOf } from '../graph/components.ts'
import type { Findings } from '../levels/findings.ts'
import { GraphBuilder } from '../graph/graph.ts'
import type { Graph } from '../graph/graph.ts'
import { inWords } from '../../plain.ts'
import type { RegisterUse } from './register-reads.ts'
import { committedIn } from '../history/table.ts'
import type { TransactionTable } from '../history/table.ts'
import { keyInWords } from '../history/transaction.ts'
import { windowsOf } from '../history/windows.ts'
import type { Writes } from '../history/writes.ts'

/** Per-key guarantees that the checker may assume to infer more of the version order. */
export interface RegisterAssumptions {
  /**
   * Assumes that a transaction's write follows the version that it read. Anything else would be a G1c anomaly. Default:
   * true.
   */
  readonly writesFollowReads?: boolean
  /** Assumes that a process never sees an older version after a newer one. Default: false. */
  readonly sequentialKeys?: boolean
  /** Assumes that each register is linearizable. Default: false. */
  readonly linearizableKeys?: boolean
}

/** Bit flags for the reasons why one version follows another. */
export const FOLLOWS_INITIAL = 1
export const FOLLOWS_READ = 2
export const FOLLOWS_IN_PROCESS = 4
export const FOLLOWS_IN_TIME = 8
const EVERY_REASON = FOLLOWS_INITIAL | FOLLOWS_READ | FOLLOWS_IN_PROCESS | FOLLOWS_IN_TIME

/** The known version order, with ids as in `RegisterUse`. Keys whose versions form a cycle get no edges. */
export function versionGraph(
  table: TransactionTable,
  writes: Writes,
  uses: readonly RegisterUse[],
  assumptions: RegisterAssumptions,
  findings: Findings,
): Graph {
  const versions = writes.count + table.keys.length
  const builder = new GraphBuilder(versions)
  const hasEarlier = new Uint8Array(versions)
  const follow = (earlier: number, later: number, reason: number): void => {
    if (earlier < 0 || later < 0 || earlier === later) return
    hasEarlier[later] = 1
    builder.edge(earlier, later, reason)
  }
  if (assumptions.writesFollowReads !== false) {
    for (const { read, written } of uses) follow(read, written, FOLLOWS_READ)
  }
  if (assumptions.writesFollowReads !== false) followPaths(table, writes, uses, follow)
  if (assumptions.sequentialKeys === true) followInProcess(table, uses, follow)
  if (assumptions.linearizableKeys === true) followInTime(table, uses, follow)
  for (const { key, written } of uses) {
    if (written >= 0 && hasEarlier[written] === 0) builder.edge(writes.count + key, written, FOLLOWS_INITIAL)
  }
  return withoutCycles(builder.build(), table, writes, findings)
}

type Follow = (earlier: number, later: number, reason: number) => void

/**
 * A transaction's writes follow those of every transaction that it transitively read from. Long histories are processed
 * in windows.
 */
function followPaths(table: TransactionTable, writes: Writes, uses: readonly RegisterUse[], follow: Follow): void {
  const readsOf = new Map<number, number[]>()
  for (const { transaction, read } of uses) {
    if (read < 0 || read >= writes.count) continue
    if (readsOf.has(transaction)) readsOf.get(transaction)!.push(writes.writerOf[read]!)
    else readsOf.set(transaction, [writes.writerOf[read]!])
  }
  for (const members of windowsOf(committedIn(table))) {
    const placeOf = new Map(members.map((transaction, place) => [transaction, place]))
    const order = new ClosedOrder(members.length)
    const writers = new Map<number, number[]>()
    members.forEach((transaction, reader) => {
      for (const source of readsOf.get(transaction) ?? [])
        if (placeOf.has(source)) order.add(placeOf.get(source)!, reader)
      for (const write of writes.lastOf(transaction)) {
        const key = writes.keyOf[write]!
        if (writers.has(key)) writers.get(key)!.push(write)
        else writers.set(key, [write])
      }
    })
    const isBefore = (one: number, other: number): boolean =>
      order.has(placeOf.get(writes.writerOf[one]!)!, placeOf.get(writes.writerOf[other]!)!)
    for (const all of writers.values()) {
      for (const one of all) for (const other of all) if (isBefore(one, other)) follow(one, other, FOLLOWS_READ)
    }
  }
}

function firstOf({ read, written }: RegisterUse): number {
  return read >= 0 ? read : written
}

function lastOf({ read, written }: RegisterUse): number {
  return written >= 0 ? written : read
}

function followInProcess({ operations }: TransactionTable, uses: readonly RegisterUse[], follow: Follow): void {
  const lastUses = new Map<string, Map<number, number>>()
  for (const use of uses) {
    const { process, outcome } = operations[use.transaction]!
    const ofProcess = lastUses.get(process) ?? new Map<number, number>()
    lastUses.set(process, ofProcess)
    follow(ofProcess.get(use.key) ?? -1, firstOf(use), FOLLOWS_IN_PROCESS)
    if (outcome === 'ok' && lastOf(use) >= 0) ofProcess.set(use.key, lastOf(use))
  }
}

/**
 * Keeps a frontier of the latest completed accesses to each key. An access replaces those that returned before it was
 * invoked.
 */
function followInTime({ ends }: TransactionTable, uses: readonly RegisterUse[], follow: Follow): void {
  const usesOf = new Map<number, RegisterUse[]>()
  for (const use of uses) {
    if (usesOf.has(use.transaction)) usesOf.get(use.transaction)!.push(use)
    else usesOf.set(use.transaction, [use])
  }
  const frontier = new Map<number, RegisterUse[]>()
  const replaced = new Map<RegisterUse, readonly RegisterUse[]>()
  for (const end of ends) {
    for (const use of usesOf.get(end >> 1) ?? []) {
      const latest = frontier.get(use.key) ?? []
      if (end % 2 === 0) {
        for (const earlier of latest) follow(lastOf(earlier), firstOf(use), FOLLOWS_IN_TIME)
        replaced.set(use, latest)
      } else if (lastOf(use) >= 0) {
        const old = new Set(replaced.get(use))
        frontier.set(use.key, [...latest.filter((other) => !old.has(other)), use])
      }
    }
  }
}

function withoutCycles(graph: Graph, table: TransactionTable, writes: Writes, findings: Findings): Graph {
  const components = componentsOf(graph, EVERY_REASON)
  if (components.count === graph.vertices) return graph
  const keyOf = (version: number): number => (version < writes.count ? writes.keyOf[version]! : version - writes.count)
  const circular = new Map<number, number[]>()
  for (let version = 0; version < graph.vertices; version++) {
    if (components.sizes[components.of[version]!] === 1) continue
    const versions = circular.get(keyOf(version))
    if (versions === undefined) circular.set(keyOf(version), [version])
    else versions.push(version)
  }
  for (const [key, versions] of circular) {
    const reasons = reasonsAmong(versions, graph, components.of)
    // A cycle of reads alone is reported as G1c. Its writes still happened in some order.
    if ((reasons & (FOLLOWS_IN_PROCESS | FOLLOWS_IN_TIME)) === 0) continue
    reportCycle(key, versions, reasons, table, writes, findings)
  }
  const builder = new GraphBuilder(graph.vertices)
  for (let version = 0; version < graph.vertices; version++) {
    if (circular.has(keyOf(version))) continue
    for (let edge = graph.offsets[version]!; edge < graph.offsets[version + 1]!; edge++) {
      builder.edge(version, graph.targets[edge]!, graph.kinds[edge]!)
    }
  }
  return builder.build()
}

/** The combined reasons of all edges within the cycles. */
function reasonsAmong(versions: readonly number[], graph: Graph, componentOf: ArrayLike<number>): number {
  let reasons = 0
  for (const version of versions) {
    for (let edge = graph.offsets[version]!; edge < graph.offsets[version + 1]!; edge++) {
      if (componentOf[graph.targets[edge]!] === componentOf[version]) reasons |= graph.kinds[edge]!
    }
  }
  return reasons
}

function describeReasons(reasons: number): string {
  const words: string[] = []
  if ((reasons & (FOLLOWS_READ | FOLLOWS_INITIAL)) !== 0) words.push('by what was read')
  if ((reasons & FOLLOWS_IN_PROCESS) !== 0) words.push('by what a process read or wrote later')
  if ((reasons & FOLLOWS_IN_TIME) !== 0) words.push('by what was read or written once another had returned')
  return words.join(' and ')
}

function reportCycle(
  key: number,
  versions: readonly number[],
  reasons: number,
  { keys }: TransactionTable,
  writes: Writes,
  findings: Findings,
): void {
  const written = versions.filter((version) => version < writes.count)
  const writers = [...new Set(written.map((version) => writes.writerOf[version]!))]
  findings.add('cyclic-versions', writers, () => [
    ...written.map((version) => {
      const writer = writers.indexOf(writes.writerOf[version]!) + 1
      return `T${writer} wrote ${inWords(writes.valueOf(version))} to ${keyInWords(keys[key])}`
    }),
    `However ${describeReasons(reasons)}, each of these versions came after itself`,
  ])
}
