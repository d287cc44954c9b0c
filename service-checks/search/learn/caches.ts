/** Recognises a cache by how it is used: a call looks for a key, reads another store, and keeps a copy under that key. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import type { Cache } from '../data/masks.ts'
import { serviceOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { decoded } from '../data/values.ts'
import type { Comparer } from '../judge/comparer.ts'
import { mentions, type Profile } from './profile.ts'

/** `tables` expire, and are all that some operation changes. `pairs` are the serial runs of two calls. */
export function cachesAmong(
  tables: readonly string[],
  profile: Profile,
  comparer: Comparer,
  pairs: readonly TrialResult[],
): readonly Cache[] {
  return tables.flatMap((table) => {
    const isFilledBy = (label: string): boolean => {
      const single = profile.single(label)
      const twice = pairs.filter(({ trial }) => trial.operations.every((one) => one === label))
      // A quota changes with each call, and a lock or a one-time marker makes the second one fail.
      const isRepeatable = twice.every(
        ({ calls, changes }) =>
          calls[1]!.outcome === 'ok' &&
          comparer.allDifferences(changes, single.changes).every((one) => one.table !== table),
      )
      const hasNewSecret = comparer
        .maskedRows(single.changes, table)
        .some(({ names }) => names.some((one) => one.isRandom))
      return isRepeatable && !hasNewSecret && isLookup(single, table) && fillsAfterMiss(profile, label, table)
    }
    const keys = profile.singles
      .flatMap(({ changes }) => changes.tables[table]?.added ?? [])
      .map(({ key }) => `${serviceOf(table)}/${String(key)}`)
    if ([table, ...keys].some(comparer.isStrict) || !profile.labels.some(isFilledBy)) return []
    const steps = profile.labels.flatMap((label) => profile.stepsOf(label)).filter((step) => mentions(step, table))
    const remainingMs = profile.singles.map(({ changes }) => changes.tables[table]?.lifetimeMs ?? 0)
    return { table, lifetimeMs: Math.max(...remainingMs, ...steps.map(({ expiresMs = 0 }) => expiresMs)) }
  })
}

/** Whether the call asks for data: by its method, or because it returns just what it has stored. */
function isLookup({ requests, calls, changes }: TrialResult, table: string): boolean {
  if (requests.length > 0 && requests.every(({ method }) => method === 'GET' || method === 'HEAD')) return true
  const response = JSON.stringify(calls[0]!.body)
  return changes.tables[table]?.added.some(({ value }) => JSON.stringify(decoded(value)) === response) === true
}

function fillsAfterMiss(profile: Profile, label: string, table: string): boolean {
  const requests = profile.stepsOf(label).filter(({ kind }) => kind === 'request')
  const miss = requests.findIndex((step) => !isWrite(step) && mentions(step, table))
  const fill = requests.findIndex((step) => isWrite(step) && mentions(step, table))
  return (
    miss >= 0 &&
    fill > miss &&
    requests.slice(miss, fill).some((step) => step.to !== serviceOf(table) && !isWrite(step))
  )
}
