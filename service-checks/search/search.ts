/** Learns from serial runs, tries races and faults, and confirms what it finds. See contributing/verdicts.md. */
import type { OperationsResult } from '../results/operation-results.ts'
import type { SearchControl } from '../../explore/scenario/directed-search.ts'
import { type Background, learnBackground, tryJobs, withPass } from './background/background.ts'
import { canPause, confirmPass, type PassSetting, TrialPass } from './trial-pass.ts'
import { CAPABILITIES, type Executor } from './data/executor.ts'
import { distinct, minus } from './data/lists.ts'
import type { Spec } from './data/spec.ts'
import { learn, masksOf } from './learn/learn.ts'
import { fileWritesOf, obstacleToReset, resetCostsOf } from './learn/memory.ts'
import { resetCheckOf } from './learn/reset-check.ts'
import { Inconclusive, type Planning, Worlds } from './run/worlds.ts'

/** A simulation that takes more events than this to start and run `setup` counts as expensive to restart. */
const MANY_SETUP_EVENTS = 1500
/** Outlasts the five minutes for which many caches keep their entries. */
const CACHE_EXPIRY_MS = 330_000

const UNATTENDED: SearchControl = { elapsedMs: () => 0, isStopping: () => false, announce: () => {} }

/**
 * Returns undefined if a run has failed before the trials could be judged. That run reports the failure.
 * A search with a `scope` pauses with an empty batch, so that its caller can do more urgent work first: after the races
 * of each operation with itself, after the faults, and before the trials of background work.
 */
export function* searchOperations(
  spec: Spec,
  executor: Executor,
  control = UNATTENDED,
): Planning<OperationsResult | undefined> {
  const worlds = new Worlds(executor)
  try {
    const learned = yield* learn(spec, worlds)
    let background: Background | undefined
    function* withBackground(): ReturnType<PassSetting['withBackground']> {
      background ??= yield* learnBackground(worlds, learned)
      return background.knowledge
    }
    if (!canPause(spec)) yield* withBackground()
    const { memory, preparation } = learned
    if (memory.kind === 'none') executor.keepOrigins?.(learned.learner.origins)
    const costs = resetCostsOf(memory, learned.profile)
    const setting = { learned, withBackground, memory, preparation, costs }
    const early = yield* checkWithExpiredCaches(worlds, setting, control)
    const usual = early ?? (yield* new TrialPass(worlds, setting, control).run())

    const { jobs, omissions = [] } = background ?? {}
    const lacking = minus(CAPABILITIES, executor.capabilities).map(
      (capability) => ({ kind: 'capability', capability }) as const,
    )
    const result = { ...usual, omissions: distinct([...usual.omissions, ...omissions, ...lacking]) }
    if (jobs === undefined) return result
    if (spec.scope !== undefined) yield []
    return withPass(result, yield* confirmPass(worlds, yield* tryJobs(worlds, jobs, control.shard), control))
  } catch (error) {
    if (!(error instanceof Inconclusive)) throw error
    if (error.reasons.length === 0) return undefined
    const nothing = {
      trials: [],
      missedSteps: 0,
      prunedTrials: 0,
      resetCosts: [],
      known: {},
      repaired: [],
      omissions: [],
      remarks: [],
    }
    return { ...nothing, settleMs: spec.settleMs, unknown: error.reasons }
  }
}

/** A shortcut for expensive worlds whose memory is only a cache. It may find a bug sooner, but cannot give a pass. */
function* checkWithExpiredCaches(
  worlds: Worlds,
  setting: PassSetting,
  control: SearchControl,
): Planning<OperationsResult | undefined> {
  const { learned, preparation, memory } = setting
  const { profile } = learned
  const isWorthwhile = memory.kind !== 'none' && worlds.start.setupEvents > MANY_SETUP_EVENTS
  const canShareWorlds = obstacleToReset(worlds, profile) === undefined && fileWritesOf(profile).size === 0
  if (!isWorthwhile || !canShareWorlds) return undefined
  const needsBackground = !canPause(profile.spec) || worlds.start.replicas.length > 0
  const check = resetCheckOf(profile, masksOf(needsBackground ? yield* setting.withBackground() : learned))
  const expired = {
    ...preparation,
    idleMs: Math.max(CACHE_EXPIRY_MS, preparation.idleMs),
    resetIdleMs: CACHE_EXPIRY_MS,
  }
  const probes = [...profile.labels, ...profile.labels].map(check.trialOf)
  const [probe] = yield* worlds.run([{ ...expired, trials: probes }])
  if (probe!.results.length < probes.length || !probe!.results.every(check.passes)) return undefined
  const shortcut = { memory: { kind: 'none' }, preparation: expired, costs: [{ kind: 'cache' }] } as const
  const result = yield* new TrialPass(worlds, { ...setting, ...shortcut }, control).run()
  const isStopped = result.unknown.some(({ kind }) => kind === 'stopped')
  return isStopped || result.trials.some(({ findings }) => findings.length > 0) ? result : undefined
}
