/** Learns from serial runs, tries races and faults, and confirms what it finds. See docs/internals/verdicts.md. */
import type { OperationsResult } from '../../checks/operation-results.ts'
import { Confirmer } from './confirm.ts'
import type { Spec } from './data/spec.ts'
import { resultOf } from './explain/result.ts'
import { deriveRequests, type RunTrials } from './learn/derive.ts'
import { canReset, type Knowledge, learn, masksOf } from './learn/learn.ts'
import { resetCheckOf } from './learn/reset-check.ts'
import { planTrials } from './plan/plan.ts'
import { Inconclusive, type Planning, Worlds } from './run/worlds.ts'

/** A simulation that takes more events than this to start and run `setup` counts as expensive to restart. */
const MANY_SETUP_EVENTS = 1500
/** Outlasts the five minutes for which many caches keep their entries. */
const CACHE_EXPIRY_MS = 330_000

/** Returns undefined if a run has failed before the trials could be judged. That run reports the failure. */
export function* searchOperations(spec: Spec, seed: number): Planning<OperationsResult | undefined> {
  const worlds = new Worlds(seed, spec.settleMs)
  try {
    const knowledge = yield* learn(spec, worlds)
    const { isStateless, preparation } = knowledge
    const check = resetCheckOf(knowledge.profile, masksOf(knowledge))
    if (isStateless)
      return yield* checkAll(worlds, knowledge, 'data', (trials) => worlds.together(trials, preparation, check))
    const early = yield* checkWithExpiredCaches(worlds, knowledge)
    return (
      early ?? (yield* checkAll(worlds, knowledge, 'new world', (trials) => worlds.separately(trials, preparation)))
    )
  } catch (error) {
    if (!(error instanceof Inconclusive)) throw error
    if (error.reasons.length === 0) return undefined
    const empty = { trials: [], missedSteps: 0, known: {}, repaired: [], omissions: [], remarks: [] }
    return { ...empty, settleMs: spec.settleMs, reset: 'new world', unknown: error.reasons }
  }
}

/** A shortcut for expensive worlds whose memory is only a cache. It may find a bug sooner, but cannot give a pass. */
function* checkWithExpiredCaches(worlds: Worlds, knowledge: Knowledge): Planning<OperationsResult | undefined> {
  const { profile, preparation } = knowledge
  if (!canReset(worlds, profile) || worlds.start.setupEvents <= MANY_SETUP_EVENTS) return undefined
  const check = resetCheckOf(profile, masksOf(knowledge))
  const expired = {
    ...preparation,
    idleMs: Math.max(CACHE_EXPIRY_MS, preparation.idleMs),
    resetIdleMs: CACHE_EXPIRY_MS,
  }
  const probes = [...profile.labels, ...profile.labels].map(check.trialOf)
  const [probe] = yield* worlds.run([{ ...expired, trials: probes }])
  if (probe!.results.length < probes.length || !probe!.results.every(check.passes)) return undefined
  const result = yield* checkAll(worlds, knowledge, 'data and wait', (trials) =>
    worlds.together(trials, expired, check),
  )
  return result.trials.some(({ findings }) => findings.length > 0) ? result : undefined
}

function* checkAll(
  worlds: Worlds,
  learned: Knowledge,
  reset: OperationsResult['reset'],
  runTrials: RunTrials,
): Planning<OperationsResult> {
  worlds.phase = 'deriving other arguments'
  const profile = yield* deriveRequests(worlds, learned, runTrials)
  const { trials, skippedPairs } = planTrials(profile, worlds.derivations, reset !== 'new world')
  worlds.phase = `running ${trials.filter(({ kind }) => kind !== 'serial' && kind !== 'restart').length} trials`
  const results = yield* runTrials(trials)
  const confirmed = yield* new Confirmer(worlds, { ...learned, profile }, results).confirmAll()
  return resultOf({ ...confirmed, profile, skippedPairs, reset, unchecked: learned.unchecked })
}
