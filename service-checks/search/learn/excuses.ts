/** Finds the data that changes for other reasons than the operations, from the serial runs. */
import type { ExcuseReason } from '../../results/operation-results.ts'
import { distinct, unique } from '../data/lists.ts'
import { type Excuse, type Excuses, NO_EXCUSES, type Origin } from '../data/masks.ts'
import { OBSERVED, pathOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { forEachLeaf, MIN_UNIQUE_LENGTH } from '../data/values.ts'
import { Comparer, type FoundDifference, numberIn } from '../judge/comparer.ts'
import { fingerprintOf } from '../judge/rows.ts'
import { classifyExpiringKeys } from './expiring-keys.ts'
import { idCounters } from './id-counters.ts'
import { isReferredTo, mirrorsAChange } from './main-effect.ts'
import { mentions, type Profile } from './profile.ts'

/** A trial with its retries and its follow-up lasts at most about this many times `settle` longer than a serial run. */
const SETTLES_OF_DRIFT = 4

/** `results` are the trials that have run so far, of which the serial ones and the restart are used. */
export function excusesOf(profile: Profile, origins: readonly Origin[], results: readonly TrialResult[]): Excuses {
  const { spec, idle } = profile
  const pairs = results.filter(({ trial }) => trial.kind === 'serial' && trial.operations.length === 2)
  const counters = pairs.flatMap(({ trial: { operations }, changes }) =>
    operations[0] === operations[1] ? idCounters(profile.single(operations[0]!).changes, changes) : [],
  )
  const withIds = { ...NO_EXCUSES, counterIds: distinct(counters.flatMap(({ ids }) => ids)) }

  // If the same rows keep being added, only those need to be left out, rather than their whole table.
  const plain = new Comparer(spec, { origins, excuses: withIds })
  const whileIdle = plain.differences(idle.later!.changes, idle.changes)
  // A call takes time, in which a heartbeat may count once more. That does not make its table one that the call changes.
  const ticking = idleChanges(profile, plain).filter(({ path }) =>
    whileIdle.some((one) => one.column !== undefined && pathOf(one) === path),
  )
  const restart = restartEffect(
    profile,
    new Comparer(spec, { origins, excuses: { ...withIds, paths: ticking } }),
    results,
  )
  const repeatedRows = whileIdle.filter(({ isDuplicate }) => isDuplicate)
  const idleRows = [...repeatedRows, ...restart.rows].map(({ table, now }) => ({
    table,
    fingerprint: fingerprintOf(now!),
  }))
  const withRows = { ...withIds, idleRows: distinct(idleRows) }

  const comparer = new Comparer(spec, { origins, excuses: withRows })
  const excuse = (paths: readonly string[], reason: ExcuseReason): Excuse[] =>
    unique(paths).map((path) => ({ path, reason }))
  const paths = [
    ...idleChanges(profile, comparer),
    ...excuse(writtenByReads(profile, comparer), 'reads'),
    ...excuse(writtenByRefusals(profile, comparer, pairs), 'refusals'),
    ...excuse(
      counters.map(({ table }) => table),
      'id counter',
    ),
    ...excuse(jobQueueTables(profile, results), 'job queue'),
    ...excuse([...restart.paths, ...processReferences(profile, restart.paths)], 'restart'),
  ]
  const withPaths = { ...withRows, paths }
  const essential = essentialTables(profile, new Comparer(spec, { origins, excuses: withPaths }))
  const expiring = classifyExpiringKeys(profile, comparer, pairs)
  return { ...withPaths, essential, ...(expiring.length > 0 && { expiring }) }
}

function effectsOf({ singles, idle }: Profile, comparer: Comparer): readonly FoundDifference[] {
  return singles.flatMap(({ changes }) => comparer.differences(changes, idle.changes))
}

/** What keeps changing in an idle system. The part that an operation contributes is still compared where possible. */
function idleChanges(profile: Profile, comparer: Comparer): readonly Excuse[] {
  const { idle } = profile
  const effects = Map.groupBy(effectsOf(profile, comparer), pathOf)
  const sizeOf = ({ now, serial }: FoundDifference): number => Math.abs(numberIn(now) - numberIn(serial))
  return Array.from(Map.groupBy(comparer.differences(idle.later!.changes, idle.changes), pathOf), ([path, changes]) => {
    const own = effects.get(path) ?? []
    if (changes[0]!.column === undefined) {
      const ownRows = own.flatMap(({ now }) => now ?? []).filter((row) => !changes.some(({ now }) => now === row))
      const isLog = !isReadByOperations(profile, path)
      return {
        path,
        reason: 'idle',
        ...(!isLog && ownRows.length > 0 && { exceptRows: unique(ownRows.map(fingerprintOf)) }),
      }
    }
    const maxDrift = SETTLES_OF_DRIFT * Math.max(...changes.map(sizeOf))
    const standsOut = own.some((effect) => sizeOf(effect) > 2 * maxDrift)
    return { path, reason: 'idle', ...(standsOut && { maxDrift }) }
  })
}

function isReadByOperations(profile: Profile, table: string): boolean {
  return profile.labels.some((label) =>
    profile.stepsOf(label).some((step) => step.effect === 'read' && mentions(step, table)),
  )
}

function writtenByReads(profile: Profile, comparer: Comparer): readonly string[] {
  const reads = profile.labels.filter((label) => profile.spec.operations[label]!.isRead)
  const effects = reads.flatMap((label) => comparer.differences(profile.single(label).changes, profile.idle.changes))
  return effects.filter(({ table }) => profile.isUnread(table)).map(pathOf)
}

/** A refused call may log its attempt. It may not leave the very row that is the effect of a successful one. */
function writtenByRefusals(profile: Profile, comparer: Comparer, pairs: readonly TrialResult[]): readonly string[] {
  return pairs.flatMap(({ calls: [first, second], changes }) => {
    if (first?.outcome !== 'ok' || second?.outcome !== 'refused') return []
    const success = profile.single(second.operation)
    const isMainEffect = ({ table, now }: FoundDifference): boolean =>
      comparer.maskedRows(success.changes, table).some(({ text }) => text === now) &&
      (!isOnlyAppendedTo(success, table) ||
        mirrorsAChange(profile, comparer, success, table) ||
        isReferredTo(profile, comparer, success, table))
    const written = comparer.differences(changes, profile.single(first.operation).changes)
    return written.filter((difference) => profile.isUnread(difference.table) && !isMainEffect(difference)).map(pathOf)
  })
}

/** Whether the table could be a log: the call only adds rows to it, and changes something else too. */
function isOnlyAppendedTo({ changes: { tables } }: TrialResult, table: string): boolean {
  return tables[table]?.removed.length === 0 && Object.keys(tables).length > 1
}

/** A job queue in Redis blocks on one key of its namespace, and changes the others only in scripts. */
function jobQueueTables(profile: Profile, results: readonly TrialResult[]): readonly string[] {
  const namespaces = profile.idleSteps.flatMap(({ to, form, reads, writes }) => {
    const keys = form === 'blocking' ? [reads, writes].flatMap((tables) => (tables === 'all' ? [] : tables)) : []
    // The namespace needs a prefix and the name of the queue. With one part, it could be that of the application.
    return keys.flatMap((key) => (key.split(':').length > 2 ? `${to}/${key.slice(0, key.lastIndexOf(':') + 1)}` : []))
  })
  const plainSteps = profile.labels
    .flatMap((label) => profile.stepsOf(label))
    .filter(({ form }) => form !== 'blocking' && form !== 'script')
  const tables = [...profile.singles, ...results].flatMap(({ changes, later }) =>
    Object.keys({ ...changes.tables, ...later?.changes.tables }),
  )
  return unique(tables).filter(
    (table) =>
      namespaces.some((prefix) => table.toLowerCase().startsWith(prefix.toLowerCase())) &&
      !plainSteps.some((step) => mentions(step, table)),
  )
}

/**
 * What the services write when they restart. In a table that an operation changes too, only unrelated new rows are
 * returned, because anything else may be a lost or repeated effect.
 */
function restartEffect(
  profile: Profile,
  comparer: Comparer,
  results: readonly TrialResult[],
): { paths: readonly string[]; rows: readonly FoundDifference[] } {
  const own = effectsOf(profile, comparer)
  const isShared = ({ table }: FoundDifference): boolean => table === OBSERVED || own.some((one) => one.table === table)
  const steady = ({ table, column, now }: FoundDifference): string | undefined =>
    column === undefined && now !== undefined ? comparer.withoutTickingColumns(table, now) : undefined
  const isUnrelatedRow = (row: FoundDifference): boolean =>
    steady(row) !== undefined && !own.some((one) => steady(one) === steady(row))
  const effect = results
    .filter(({ trial }) => trial.kind === 'restart')
    .flatMap(({ changes }) => comparer.differences(changes, profile.idle.changes))
  return {
    paths: effect.filter((one) => !isShared(one)).map(pathOf),
    rows: effect
      .filter(isShared)
      .filter(isUnrelatedRow)
      .map((row) => ({ ...row, now: steady(row) })),
  }
}

/** The columns in which operations store the id of their process: the key of a row that a restart adds and a timer updates. */
function processReferences({ idle, singles }: Profile, restartPaths: readonly string[]): readonly string[] {
  const registers = Object.entries(idle.changes.tables).filter(([table]) => restartPaths.includes(table))
  const keys = registers.flatMap(([, { key, removed }]) =>
    removed.flatMap((row) => key.map((column) => String(row[column]))),
  )
  const processIds = new Set(keys.filter(({ length }) => length >= MIN_UNIQUE_LENGTH))
  const paths: string[] = []
  for (const [table, { added }] of singles.flatMap(({ changes }) => Object.entries(changes.tables)))
    if (!restartPaths.includes(table))
      forEachLeaf(added, table, (leaf, path) => processIds.has(String(leaf)) && paths.push(path))
  return paths
}

/** The expiring tables that are all that some operation changes. */
function essentialTables({ spec, singles, idle }: Profile, comparer: Comparer): readonly string[] {
  const tables = singles.flatMap(({ changes, trial }) => {
    const effect = comparer.allDifferences(changes, idle.changes)
    const hasNothingElse = !spec.operations[trial.operations[0]!]!.isRead && effect.every(({ excuse }) => excuse)
    return hasNothingElse ? effect.filter(({ excuse }) => excuse === 'expires').map(({ table }) => table) : []
  })
  return unique(tables)
}
