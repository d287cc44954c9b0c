/** Decides which data may be offered for `ignore`. That needs evidence: data that nobody reads may still be the point. */
import type { Difference, LogTable, SideEffectEvidence } from '../../results/operation-results.ts'
import { isTimeCell } from '../../../sim/encoding/time-cells.ts'
import { unique } from '../data/lists.ts'
import { pathOf, serviceOf } from '../data/paths.ts'
import {
  isBookkeeping,
  isHistory,
  isOnlySortKey,
  routesLoggingTo,
  type RouteTableUse,
  tableUsesOf,
  usesOfRoute,
} from '../data/table-use.ts'
import type { UnreadData } from '../data/trial.ts'
import type { Anomaly } from '../judge/anomaly.ts'
import { numberIn } from '../judge/comparer.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { amountsIn, isReferredTo } from '../learn/main-effect.ts'
import type { Profile } from '../learn/profile.ts'
import { findPossibleBookkeeping } from './bookkeeping.ts'
import { carriesGeneratedValue, repeatsAmount } from './contents.ts'

export interface SideEffect {
  readonly path: string
  readonly evidence: SideEffectEvidence
  /** False if it could still be money, or an action in another system. */
  readonly looksHarmless: boolean
}

export class SideEffects {
  private readonly profile: Profile
  private readonly serial: SerialRuns
  /** The tables without which an operation was acknowledged after a lost message. */
  private readonly bestEffort: ReadonlySet<string>
  private readonly notices = new Map<string, boolean>()

  constructor(profile: Profile, serial: SerialRuns, anomalies: readonly Anomaly[]) {
    this.profile = profile
    this.serial = serial
    // A success that took a retry shows no tolerance: the first call has failed for lack of the write.
    const tolerated = anomalies.filter(
      ({ symptom, result }) => symptom.kind === 'lost' && result.trial.kind === 'lose' && result.calls.length === 1,
    )
    this.bestEffort = new Set(tolerated.flatMap(({ differences }) => differences.map(({ table }) => table)))
  }

  unread(): UnreadData {
    const { profile } = this
    const { tableUses = [], operations } = profile.spec
    const uses: readonly RouteTableUse[] = [
      ...(tableUses === 'later' ? [] : tableUses),
      ...tableUsesOf(profile.idleSteps).map((use) => ({ ...use, route: undefined })),
      ...profile.labels.flatMap((label) =>
        usesOfRoute(operations[label]!.name, operations[label]!.isRead, profile.stepsOf(label)),
      ),
    ]
    const tables = unique(profile.labels.flatMap((label) => profile.changedTables(label)))
    const logs = tables.flatMap((table): LogTable[] => {
      const routes = routesLoggingTo(table, uses)
      const isUpserted = this.serial.all.some(({ changes }) => (changes.tables[table]?.removed.length ?? 0) > 0)
      if (isUpserted) return []
      if (routes.length === 0) return isHistory(table, uses) ? [{ table, isShown: true }] : []
      if (this.bestEffort.has(table)) return [{ table, evidence: 'best effort' }]
      return [routes.length > 1 || tableUses === 'later' ? { table, evidence: 'shared log' } : { table }]
    })
    const sortKeys = tables.flatMap((table) => {
      const [row = {}] = profile.singles.flatMap(({ changes }) => changes.tables[table]?.added ?? [])
      const columns = Object.keys(row).filter((column) => tableUses === 'later' || isOnlySortKey(table, column, uses))
      return columns.map((column) => pathOf({ table, column }))
    })
    const isProvisional = tableUses === 'later'
    const possible = findPossibleBookkeeping(profile, this.serial)
    const bookkeeping = possible.filter((column) => isProvisional || isBookkeeping(column, uses))
    return { logs, sortKeys, ...(bookkeeping.length > 0 && { bookkeeping, isProvisional }) }
  }

  /** `labels` are the operations of the trial in which the difference was seen. */
  of(difference: Difference, labels: readonly string[]): SideEffect | undefined {
    const path = pathOf(difference)
    if (this.isMock(path)) return { path, evidence: 'mock', looksHarmless: false }
    if (difference.column === undefined) return this.ofRows(difference.table, labels)
    if (this.isAttemptCounter(difference)) return { path, evidence: 'attempt counter', looksHarmless: true }
    return labels.some((label) => this.isTouch(path, label))
      ? { path, evidence: 'touch', looksHarmless: true }
      : undefined
  }

  private isMock(path: string): boolean {
    return this.profile.singles.some(({ mockSteps = [] }) => mockSteps.some(({ table }) => table === path))
  }

  /** A number in a new row of a table that a worker polls, which is higher than usual. */
  private isAttemptCounter({ table, before, now, serial }: Difference): boolean {
    return (
      before === undefined && numberIn(now) > numberIn(serial) && numberIn(serial) <= 1 && this.profile.isPolled(table)
    )
  }

  /** A time that each call refreshes, besides changing something else. */
  private isTouch(path: string, label: string): boolean {
    const effect = this.serial.effectOf(label)
    const isTime = ({ now }: Difference): boolean => isTimeCell(now)
    const isRepeatable = this.serial.of(label, label).some(({ calls }) => calls[1]!.outcome === 'ok')
    return isRepeatable && effect.some((one) => pathOf(one) === path && isTime(one)) && !effect.every(isTime)
  }

  /** Whether a difference is a row or a call that only tells of an operation, as a mail does, and holds no amount. */
  isNotice({ table, column }: Difference): boolean {
    if (!this.notices.has(table)) {
      const writers = this.writersOfLog(table)
      const isFake = this.profile.spec.fakes.includes(serviceOf(table))
      this.notices.set(table, writers?.every((label) => !this.holdsAmount(label, table, isFake)) === true)
    }
    return column === undefined && this.notices.get(table)!
  }

  /** The operations that add to a table. Undefined unless they only add to it, and nothing reads or refers to its rows. */
  private writersOfLog(table: string): readonly string[] | undefined {
    const { profile, serial } = this
    const isFake = profile.spec.fakes.includes(serviceOf(table))
    const writers = profile.labels.filter((label) => serial.effectOf(label).some((one) => one.table === table))
    const isAppendOnly = profile.singles.every(({ changes }) => (changes.tables[table]?.removed.length ?? 0) === 0)
    const hasOtherEffect = (label: string): boolean =>
      profile.spec.operations[label]!.isRead || serial.effectOf(label).some((one) => one.table !== table)
    const isIdentified = (label: string): boolean =>
      isFake
        ? carriesGeneratedValue(serial, profile.single(label), table)
        : isReferredTo(profile, serial.comparer, profile.single(label), table)
    const { tableUses } = profile.spec
    const isReadElsewhere = typeof tableUses === 'object' && routesLoggingTo(table, tableUses).length === 0
    const isCandidate =
      isAppendOnly && (isFake || (profile.isUnread(table) && !isReadElsewhere)) && writers.every(hasOtherEffect)
    return isCandidate && !writers.some(isIdentified) ? writers : undefined
  }

  private ofRows(table: string, labels: readonly string[]): SideEffect | undefined {
    const { profile } = this
    const isFake = profile.spec.fakes.includes(serviceOf(table))
    const writers = this.writersOfLog(table)
    if (writers === undefined) return undefined

    const holdsAmount = writers.some((label) => this.holdsAmount(label, table, isFake))
    if (!isFake && labels.some((label) => this.writesWhenRefused(label, table)))
      return { path: table, evidence: 'written when refused', looksHarmless: !holdsAmount }
    if (holdsAmount) return undefined
    if (this.bestEffort.has(table)) return { path: table, evidence: 'best effort', looksHarmless: !isFake }
    const isShared = unique(writers.map((label) => profile.spec.operations[label]!.name)).length > 1
    return isShared && !isFake ? { path: table, evidence: 'shared log', looksHarmless: false } : undefined
  }

  /** In a call, any number counts. */
  private holdsAmount(label: string, table: string, isFake: boolean): boolean {
    const single = this.profile.single(label)
    return isFake
      ? amountsIn(this.serial.comparer, single.changes, table).length > 0
      : repeatsAmount(this.serial, single, table)
  }

  private writesWhenRefused(label: string, table: string): boolean {
    const refused = this.serial.of(label, label).filter(({ calls }) => calls[1]!.outcome === 'refused')
    const once = this.profile.single(label).changes
    return refused.some(({ changes }) =>
      this.serial.comparer.differences(changes, once).some((one) => one.table === table),
    )
  }
}
