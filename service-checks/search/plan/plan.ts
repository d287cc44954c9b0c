import { distinct } from '../data/lists.ts'
import type { Origin } from '../data/masks.ts'
import type { Derivations } from '../data/spec.ts'
import type { Trial } from '../data/trial.ts'
import { type Memory, sharesMemory } from '../learn/memory.ts'
import type { Profile } from '../learn/profile.ts'
import { lateSingle, serialPairs } from '../learn/serial-trials.ts'
import { delayTrials } from './background.ts'
import { type Conflicts, rowConflicts, tableConflicts } from './conflicts.ts'
import { faultTrials } from './faults.ts'
import { ownLagTrials, pairLagTrials } from './lag.ts'
import { raceTrials } from './races.ts'

export type Pair = readonly [string, string]

export interface Plan {
  /** The serial trials and the restart, with which the others are compared. */
  readonly references: readonly Trial[]
  /** The races and faults, the most promising first. The trials of one pair or one operation stay together. */
  readonly units: readonly (readonly Trial[])[]
  /** The pairs of operations that cannot affect each other. */
  readonly skippedPairs: readonly Pair[]
  /** The trials that `prune: false` would add. */
  readonly prunedTrials: number
}

export function planTrials(
  profile: Profile,
  derivations: Derivations,
  memory: Memory,
  origins: readonly Origin[] = [],
): Plan {
  const { spec, observations } = profile
  const own = profile.labels.filter((label) => derivations[label] === undefined)
  const hasReplicas = Object.values(spec.services).some((service) => (service.replicas ?? 1) > 1)

  const originalOf = (label: string): string => derivations[label]?.from ?? label
  const racesOf = ([a, b]: Pair, conflicts: Conflicts, knownMemory: Memory): readonly Trial[] => {
    const isOneOperation = originalOf(a) === originalOf(b)
    const isOrderFree = spec.operations[a]!.isOrderFree && spec.operations[b]!.isOrderFree
    const sharesData = isOneOperation || isOrderFree || conflicts.between(a, b)
    const isShared = sharesMemory(knownMemory, originalOf(a), originalOf(b), sharesData)
    // Both users run the same code, so it is enough to hold one of them.
    const hasTwoUsers =
      a !== b && spec.scope?.pairsOfUsers?.some((pair) => pair.includes(a) && pair.includes(b)) === true
    const mixUps = hasTwoUsers
      ? raceTrials(profile, a, b, undefined).filter(({ operations }) => operations[0] === a)
      : []
    if (!sharesData && !isShared) return mixUps
    const trials = distinct([...raceTrials(profile, a, b, isShared ? undefined : conflicts), ...mixUps])
    const spread = hasReplicas ? trials.map((trial) => ({ ...trial, isSpread: true })) : []
    return [...trials, ...spread, ...pairLagTrials(profile, a, b)]
  }
  const isTriedAlone = (label: string): boolean => spec.scope?.alone.includes(originalOf(label)) ?? true
  const isInScope = ([a, b]: Pair): boolean =>
    spec.scope?.pairs.some((pair) => pair.includes(a) && pair.includes(b)) ?? true
  const selfPairs = profile.labels.filter(isTriedAlone).map((label): Pair => [originalOf(label), label])
  const otherPairs = own.flatMap((a, index) => own.slice(index + 1).map((b): Pair => [a, b])).filter(isInScope)
  const pairs = [...selfPairs, ...otherPairs]
  const byTable = tableConflicts(profile)
  const anyMemory: Memory = memory.kind === 'some' ? { ...memory, dirty: own } : memory
  const unpruned = pairs.map((pair) => racesOf(pair, byTable, anyMemory))
  const byRow = rowConflicts(profile, origins)
  const races = spec.prune ? pairs.map((pair) => racesOf(pair, byRow, memory)) : unpruned

  // A refusal promises nothing that a fault could break.
  const singles = own.filter((label) => isTriedAlone(label) && spec.operations[label]!.expectedStatus === undefined)
  const alone = singles.map((label) => [
    ...faultTrials(profile, label, hasReplicas, spec.prune),
    ...delayTrials(profile, label),
    ...ownLagTrials(profile, label),
  ])
  const refusals = own.filter((label) => isTriedAlone(label) && !singles.includes(label))
  const delayedRefusals = refusals.map((label) => delayTrials(profile, label))
  const lateCalls = observations.hasPendingWork ? own : []
  const faultCount = (prunes: boolean): number =>
    singles.flatMap((label) => faultTrials(profile, label, hasReplicas, prunes)).length
  const hasKills = alone.some((trials) => trials.some(({ kind }) => kind === 'kill'))
  return {
    references: [
      ...pairs.flatMap(([a, b], index) => (races[index]!.length === 0 ? [] : serialPairs(profile, a, b, 'quick'))),
      ...lateCalls.map((label) => lateSingle(profile, label)),
      ...(hasKills ? [{ kind: 'restart', operations: [] } as const] : []),
    ],
    // Most bugs are races of an operation with itself, and most of the rest need only one fault.
    units: [...races.slice(0, selfPairs.length), ...alone, ...delayedRefusals, ...races.slice(selfPairs.length)].filter(
      ({ length }) => length > 0,
    ),
    skippedPairs: pairs.filter((_, index) => races[index]!.length === 0),
    prunedTrials:
      Math.max(0, unpruned.flat().length - races.flat().length) + faultCount(false) - faultCount(spec.prune),
  }
}
