import type { ServiceOptions } from '../../script/types.ts'
import type { Derivations } from '../data/spec.ts'
import type { Trial } from '../data/trial.ts'
import type { Profile } from '../learn/profile.ts'
import { lateSingle, serialPairs } from '../learn/serial-trials.ts'
import { backgroundTrials, delayTrials } from './background.ts'
import { faultTrials } from './faults.ts'
import { raceTrials, shareData } from './races.ts'

export type Pair = readonly [string, string]

export interface Plan {
  /** Includes the serial trials with which the others are compared. */
  readonly trials: readonly Trial[]
  /** The pairs of operations that have no data in common. */
  readonly skippedPairs: readonly Pair[]
}

/** `isStateless`: the services keep nothing in memory, so their steps show all the data that operations share. */
export function planTrials(profile: Profile, derivations: Derivations, isStateless: boolean): Plan {
  const { spec, observations } = profile
  const own = profile.labels.filter((label) => derivations[label] === undefined)
  const hasReplicas = Object.values(spec.services).some((service) => ((service as ServiceOptions).replicas ?? 1) > 1)

  const allPairs = own.flatMap((a, index) => own.slice(index).map((b): Pair => [a, b]))
  const isRaced = ([a, b]: Pair): boolean => !isStateless || a === b || shareData(profile, a, b)
  const derivedPairs = Object.entries(derivations).map(([label, { from }]): Pair => [from, label])
  const races = [...allPairs.filter(isRaced), ...derivedPairs].flatMap(([a, b]) => {
    const trials = raceTrials(profile, a, b, isStateless)
    const spread = hasReplicas ? trials.map((trial) => ({ ...trial, isSpread: true })) : []
    return [...serialPairs(profile, a, b, 'quick'), ...trials, ...spread]
  })

  const background = own.flatMap((label) => {
    const trials = spec.operations[label]!.isRead ? [] : backgroundTrials(profile, label)
    const needsLateCall = trials.length > 0 || observations.hasPendingWork
    return [...(needsLateCall ? [lateSingle(profile, label)] : []), ...trials, ...delayTrials(profile, label)]
  })

  const faults = own.flatMap((label) => faultTrials(profile, label, hasReplicas))
  const restart: Trial[] = faults.some(({ kind }) => kind === 'kill') ? [{ kind: 'restart', operations: [] }] : []
  return {
    trials: [...races, ...background, ...faults, ...restart],
    skippedPairs: allPairs.filter((pair) => !isRaced(pair)),
  }
}
