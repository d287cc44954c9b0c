import { isWrite } from '../script/step.ts'
import { type Difference, Model, NO_MASKS, pathOf, randomPaths } from './judge/model.ts'
import { serialTrials } from './plan/plan-trials.ts'
import { overlaps, Profile } from './learn/profile.ts'
import { type Masks, type Preparation, type Spec, type Trial, type TrialResult, unique } from './trial.ts'
import { type Canary, Inconclusive, type Planning, type Worlds } from './run/worlds.ts'

/** What the serial runs have shown. */
export interface Knowledge {
  readonly profile: Profile
  readonly preparation: Preparation
  readonly random: readonly string[]
  /** True if resetting the databases is equivalent to restarting the whole simulation. */
  readonly isStateless: boolean
}

const AFTER_SETUP_MS = 2000
const WAITS_PER_TRIAL = 6
const MAX_BODY_LENGTH = 200

export function aloneTrial(...operations: string[]): Trial {
  return { kind: 'serial', operations }
}

export function* learn(given: Spec, worlds: Worlds, settleMs?: number): Planning<Knowledge> {
  const spec = { ...given, settleMs: settleMs ?? given.settleMs }
  const names = Object.keys(spec.operations)
  let preparation = { idleMs: AFTER_SETUP_MS, settleMs }
  let [idle] = yield* worlds.separately([aloneTrial()], preparation)
  if (hasUnfinishedSetup(spec, idle!)) {
    preparation = { idleMs: spec.settleMs, settleMs }
    ;[idle] = yield* worlds.separately([aloneTrial()], preparation)
  }
  const singles = yield* worlds.separately(
    names.map((name) => aloneTrial(name)),
    preparation,
  )
  const broken = singles.flatMap(({ calls: [call], crashes }) => {
    const body = call!.body ? ` ${JSON.stringify(call!.body).slice(0, MAX_BODY_LENGTH)}` : ''
    return call!.outcome === 'ok'
      ? []
      : `${call!.operation} fails on its own, without faults: ${crashes[0]?.text ?? call!.text + body}.`
  })
  const waited =
    preparation.idleMs === AFTER_SETUP_MS
      ? ''
      : ' The data kept changing after setup, so it was left to settle first. If it expires, shorten "settle".'
  if (broken.length > 0)
    throw new Inconclusive(`${broken.join(' ')} Each operation must succeed directly after setup.${waited}`)
  const lifetimeMs = shortestLifetimeMs(spec, idle!, singles)
  if (settleMs === undefined && lifetimeMs < WAITS_PER_TRIAL * spec.settleMs)
    return yield* learn(given, worlds, Math.ceil(lifetimeMs / WAITS_PER_TRIAL))
  const profile = new Profile(spec, worlds.start.tables, idle!, singles)
  const twice = names.map((name) => serialTrials(profile, [name], true).at(-1)!)
  const shifted = { ...preparation, isShifted: true }
  if (canReset(worlds, profile)) {
    // Run the same trials under both seeds, so that only the seed differs even if resetting the stores leaves state.
    const trials = [...twice, ...names.map((name) => quickTrial(profile, name))]
    const [one, other] = yield* worlds.run([
      { ...preparation, trials },
      { ...shifted, trials },
    ])
    const random = randomIn(one!.results, other!.results)
    const canaries = one!.results.slice(twice.length)
    if (canaries.length === names.length && canaries.every(canaryOf(profile, random).passes))
      return { profile, preparation, random, isStateless: true }
  }
  const trials = [
    ...singles.map(({ trial }) => trial),
    ...names.map((name) => serialTrials(profile, [name], false).at(-1)!),
  ]
  const random = randomIn(yield* worlds.separately(trials, preparation), yield* worlds.separately(trials, shifted))
  return { profile, preparation, random, isStateless: false }
}

/** The shortest lifetime among compared keys. An expiring key is compared if it is `strict` or is all that changed. */
function shortestLifetimeMs(spec: Spec, idle: TrialResult, singles: readonly TrialResult[]): number {
  const model = new Model(spec, NO_MASKS)
  const lifetimesMs = singles.flatMap(({ trial, steps, changes }) => {
    const hasNothingElse =
      spec.operations[trial.operations[0]!]!.read !== true && model.differences(changes, idle.changes).length === 0
    return steps.flatMap(({ to, tables, expiresMs }) =>
      expiresMs && (hasNothingElse || model.isStrict(`${to}/${tables?.[0]}`)) ? expiresMs : [],
    )
  })
  return Math.min(...unique(lifetimesMs))
}

export function canReset(worlds: Worlds, { singles }: Profile): boolean {
  return worlds.start.canReset && singles.every(({ steps }) => steps.every(({ kind }) => kind !== 'file'))
}

/** Whether `setup` left background work, which shows as data that changes once in an idle system and then stays. */
function hasUnfinishedSetup(spec: Spec, { changes, later }: TrialResult): boolean {
  const model = new Model(spec, NO_MASKS)
  const restless = new Set(model.allDifferences(later!.changes, changes).map(pathOf))
  return model
    .differences(changes, { ...changes, tables: {} })
    .some((one) => one.table !== 'observe' && !restless.has(pathOf(one)))
}

export function randomIn(results: readonly TrialResult[], twins: readonly TrialResult[]): readonly string[] {
  return unique(results.slice(0, twins.length).flatMap((result, index) => randomPaths(result, twins[index]!))).sort()
}

function quickTrial(profile: Profile, name: string): Trial {
  return { ...aloneTrial(name), waitMs: profile.waitMs([name]) }
}

/**
 * What the services write when they restart. In a table that an operation changes too, only unrelated new rows are
 * returned, because anything else may be a lost or repeated effect.
 */
function restartEffect(
  { singles, idle }: Profile,
  model: Model,
  results: readonly TrialResult[],
): { paths: readonly string[]; rows: readonly Difference[] } {
  const effectOf = ({ changes }: TrialResult): readonly Difference[] => model.differences(changes, idle.changes)
  const own = singles.flatMap(effectOf)
  const isShared = ({ table }: Difference): boolean => table === 'observe' || own.some((one) => one.table === table)
  const isNewRow = ({ column, now }: Difference): boolean =>
    column === undefined && now !== undefined && !own.some((one) => one.now === now)
  const effect = results.filter(({ trial }) => trial.kind === 'restart').flatMap(effectOf)
  return { paths: effect.filter((one) => !isShared(one)).map(pathOf), rows: effect.filter(isShared).filter(isNewRow) }
}

export function masksOf(profile: Profile, random: readonly string[], results: readonly TrialResult[]): Masks {
  const { spec, singles, idle } = profile
  const tables = unique(
    [...singles, ...results].flatMap(({ changes, later }) =>
      Object.keys({ ...changes.tables, ...later?.changes.tables }),
    ),
  )
  const pairs = results.filter(({ trial }) => trial.kind === 'serial')
  const varying = { ...NO_MASKS, random: unique([...random, ...profile.idCounters().flatMap(({ paths }) => paths)]) }
  // If the same rows keep being added, only those need to be left out, rather than their whole table.
  const plain = new Model(spec, varying)
  const restart = restartEffect(profile, plain, results)
  const repeated = plain.differences(idle.later!.changes, idle.changes).filter(({ isDuplicate }) => isDuplicate)
  const idleRows = unique([...repeated, ...restart.rows].map(({ table, now }) => `${table} ${now}`))
  const masks = {
    ...varying,
    idleRows,
    bookkeeping: {
      ...Object.fromEntries(restart.paths.map((path) => [path, 'changes when a service restarts'])),
      ...profile.bookkeeping(new Model(spec, { ...varying, idleRows }), pairs, tables),
    },
  }
  const model = new Model(spec, masks)
  const essential = singles.flatMap(({ changes, trial }) => {
    const effect = model.allDifferences(changes, idle.changes)
    const isAllExcused = spec.operations[trial.operations[0]!]!.read !== true && effect.every(({ excuse }) => excuse)
    return isAllExcused ? effect.flatMap(({ table, excuse }) => (excuse === 'expires' ? table : [])) : []
  })
  return { ...masks, essential: unique(essential) }
}

/**
 * Creates the check that, after a reset, an operation has the same effect, response and steps as after a fresh start.
 */
export function canaryOf(profile: Profile, random: readonly string[]): Canary {
  const model = new Model(profile.spec, masksOf(profile, random, []))
  const written = profile.names.flatMap((name) => profile.writes(name))
  // A read that is skipped now means that its result is cached. That is harmless if no operation changes it.
  const stepsOf = (result: TrialResult): string[] =>
    profile
      .ownSteps(result)
      .filter(
        (step) =>
          step.kind === 'request' &&
          step.atMs <= result.calls[0]!.durationMs + 100 &&
          step.target.idleSizes === undefined,
      )
      .flatMap((step) => (isWrite(step) || overlaps(step.data, written) ? step.id : []))
  return {
    trialOf: (name) => quickTrial(profile, name),
    passes: (result) => {
      const first = profile.single(result.trial.operations[0]!)
      const taken = new Set(result.steps.map(({ id }) => id))
      return (
        result.calls[0]!.outcome === 'ok' &&
        model.responseOf(result.calls[0]!, result.changes) === model.responseOf(first.calls[0]!, first.changes) &&
        model.differences(result.changes, first.changes).length === 0 &&
        stepsOf(first).every((id) => taken.has(id))
      )
    },
  }
}
