/** Lists what a check did not compare or try, so that a pass never hides it. */
import type { Omission } from '../../results/operation-results.ts'
import { listArguments } from '../data/arguments.ts'
import { distinct } from '../data/lists.ts'
import { allOrigins, listExpiringKeys, type Masks } from '../data/masks.ts'
import { coveredBy, namedBy, shortPath } from '../data/paths.ts'
import type { FoundDifference } from '../judge/comparer.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { updatedColumns } from '../learn/derive.ts'
import type { Profile } from '../learn/profile.ts'
import type { Pair } from '../plan/plan.ts'

export interface Checked {
  readonly profile: Profile
  readonly masks: Masks
  readonly serial: SerialRuns
  readonly skippedPairs: readonly Pair[]
  /** The differences that did not count in trials that passed. */
  readonly excused: readonly FoundDifference[]
}

export function omissionsOf(checked: Checked): readonly Omission[] {
  const { profile, skippedPairs } = checked
  const all: Omission[] = [
    ...maskedValues(checked),
    ...excusedData(checked),
    ...unseenState(profile),
    ...unracedArguments(checked),
    ...skippedPairs.map((operations): Omission => ({ kind: 'pair', operations })),
  ]
  const short = all.map((one) =>
    'path' in one && one.kind !== 'ignored' ? { ...one, path: shortPath(profile.spec, one.path) } : one,
  )
  return distinct(short)
}

function maskedValues({ profile: { spec }, masks }: Checked): Omission[] {
  const [isIgnored, isUnmasked] = [coveredBy(spec.ignore), namedBy(spec.strict)]
  return allOrigins(masks).flatMap((origin): Omission[] => {
    const { kind, path } = origin
    if (isIgnored(path)) return []
    if (kind === 'id' || kind === 'time') return [{ kind, path }]
    if (kind !== 'opaque' && kind !== 'replica') return []
    const source = origin.kind === 'opaque' ? origin.source : 'replica'
    if (isUnmasked(path)) return source === 'random' ? [{ kind: 'id', path }] : []
    return [{ kind: 'masked', path, source }]
  })
}

function excusedData({ profile, masks: { excuses }, serial, excused }: Checked): Omission[] {
  const { isStrict } = serial.comparer
  const effects = profile.singles.flatMap(({ changes }) =>
    serial.comparer.allDifferences(changes, profile.idle.changes),
  )
  const caches = listExpiringKeys(excuses).filter(({ use }) => use === 'cache')
  const expiring = [...effects, ...excused].filter(
    ({ excuse, table }) => excuse === 'expires' && !caches.some((cache) => cache.table === table),
  )
  return [
    ...caches.map(({ table, lifetimeMs }): Omission => ({ kind: 'cache', path: table, lifetimeMs })),
    ...excused.flatMap(({ table, lifetimeMs }): Omission[] =>
      lifetimeMs === undefined ? [] : [{ kind: 'stale cache', path: table, lifetimeMs }],
    ),
    ...excuses.paths
      .filter(({ path }) => !isStrict(path))
      .map(({ path, reason, maxDrift }): Omission =>
        maxDrift === undefined ? { kind: 'excused', path, reason } : { kind: 'drift', path },
      ),
    ...expiring.map(({ table }): Omission => ({ kind: 'excused', path: table, reason: 'expires' })),
    ...excuses.idleRows
      .filter(({ table }) => !isStrict(table))
      .map(({ table }): Omission => ({ kind: 'idle rows', path: table })),
    ...profile.spec.ignore.map((path): Omission => ({ kind: 'ignored', path })),
  ]
}

function unseenState({ spec }: Profile): Omission[] {
  return Object.entries(spec.services).flatMap(([service, { kind }]): Omission[] => {
    if (kind === 'opaque') return [{ kind: 'opaque service', service }]
    if (kind !== 'program') return []
    return spec.observe === undefined && !spec.fakes.includes(service) ? [{ kind: 'memory', service }] : []
  })
}

function unracedArguments({ profile, serial }: Checked): Omission[] {
  const { spec, labels } = profile
  return labels.flatMap((label): Omission[] => {
    const { name: operation, isRead } = spec.operations[label]!
    const single = profile.single(label)
    const [twice] = serial.of(label, label)
    const isIdempotent = twice?.calls[1]!.outcome === 'ok' && serial.explains(twice, [single])
    if (isRead || label !== operation || !isIdempotent) return []
    const hasOtherArguments = labels.some((other) => other !== label && spec.operations[other]!.name === operation)
    const { kept } = updatedColumns(single)
    const sent = single.requests.flatMap((request) => listArguments(request.arguments.body))
    const resendsStoredValue = sent.some((field) => kept.some(({ value }) => value === field.value))
    return [
      ...(hasOtherArguments ? [] : [{ kind: 'same arguments', operation } as const]),
      ...(resendsStoredValue ? [{ kind: 'last write wins', operation } as const] : []),
    ]
  })
}
