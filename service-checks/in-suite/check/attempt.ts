/** Checks one goal, while the test waits for its response. */
import type { Secrets } from '../../../reports/activity/secrets.ts'
import type { OperationsResult } from '../../../checks/operation-results.ts'
import { type Obstacle, Obstructed } from '../../../checks/suite-results.ts'
import type { SearchControl } from '../../../explore/scenario/directed-search.ts'
import { ID_RANGES, type Origin } from '../../search/data/masks.ts'
import type { Spec } from '../../search/data/spec.ts'
import type { SentRequest, Trial, TrialResult } from '../../search/data/trial.ts'
import { forEachLeaf } from '../../search/data/values.ts'
import { Profile } from '../../search/learn/profile.ts'
import { rowConflicts } from '../../search/plan/conflicts.ts'
import { searchOperations } from '../../search/search.ts'
import type { SavedState } from '../hub/requests.ts'
import { bodyOf } from '../hub/requests.ts'
import { obstacleOf } from '../hub/suite-process.ts'
import type { Watcher } from '../hub/watcher.ts'
import type { Frame } from '../../agent/protocol.ts'
import { TrialDatabases } from '../trials/databases.ts'
import { type ConfirmedFinding, SuiteExecutor } from '../trials/executor.ts'
import { doubtAbout } from './doubts.ts'
import type { Goal } from './goals.ts'
import type { KnownOrigins } from './known-origins.ts'
import { cachedTable, counterInMemory } from './memory.ts'
import { labelled, specFor, type SuiteRules } from './options.ts'

export type Attempt =
  | {
      readonly status: 'checked'
      readonly spec: Spec
      readonly result: OperationsResult
      /** Those with an obstacle are in doubt. */
      readonly findings: readonly ConfirmedFinding[]
      /** Why the trials have not covered all that the original did. */
      readonly obstacles: readonly Obstacle[]
    }
  | { readonly status: 'obstructed'; readonly obstacle: Obstacle }
  /** Its requests do not all succeed and write in any of its states. */
  | { readonly status: 'not applicable' }

export interface AttemptOptions {
  readonly watcher: Watcher
  readonly rules: SuiteRules
  readonly secrets: Secrets
  readonly origins: KnownOrigins
  readonly control: SearchControl
  /** The writes of the test so far. Their bodies show which other fields an update may set. */
  readonly setupRequests: readonly SentRequest[]
  readonly injectsFaults: boolean
  readonly onTrial: (trial: Trial) => void
}

export async function attemptGoal(goal: Goal, options: AttemptOptions): Promise<Attempt> {
  try {
    for (const state of goal.states) {
      const attempt = await inState(goal, state, options)
      if (attempt.status !== 'not applicable') return attempt
    }
    return { status: 'not applicable' }
  } catch (error) {
    return { status: 'obstructed', obstacle: obstacleOf(error) }
  }
}

async function inState(goal: Goal, state: SavedState, options: AttemptOptions): Promise<Attempt> {
  const { watcher, rules, control } = options
  const { hub, process } = watcher
  await watcher.untilAtRest(true)
  options.secrets.addVariables(await process.call('secrets'))
  for (const { captured, calls } of goal.requests.map(({ original }) => original)) {
    for (const message of [captured.request, captured.response]) options.secrets.learn(message.headers, bodyOf(message))
    for (const { request } of calls) options.secrets.learn(request.headers)
  }
  const databases = new TrialDatabases()
  await hub.dropUnusedCopies()
  await databases.add(state)
  const requests = labelled(goal.requests)
  const spec = specFor(rules, requests, databases.services)
  const routes = goal.requests.map(({ original }) => original.route)
  const executor = new SuiteExecutor({
    ...options,
    hub,
    process,
    databases,
    spec,
    requests,
    isStopping: control.isStopping,
    knownOrigins: options.origins.of(routes),
    keepOrigins: (origins) => options.origins.add(routes, origins),
  })

  await watcher.untilAtRest(false)
  const { obstacle, scheduler } = await process.call('beginCheck')
  try {
    if (obstacle !== undefined) return { status: 'obstructed', obstacle }
    await watcher.untilAtRest(false)
    return await search(goal, executor, spec, options, scheduler)
  } finally {
    await process.call('endCheck')
    await Promise.all(Array.from(process.links.values(), ({ relay }) => relay?.leaveCopy()))
    await databases.release()
  }
}

async function search(
  goal: Goal,
  executor: SuiteExecutor,
  spec: Spec,
  { control, rules }: AttemptOptions,
  scheduler: Frame | undefined,
): Promise<Attempt> {
  const obstacles: Obstacle[] = []
  const searching = async (): Promise<OperationsResult | undefined> => {
    const labels = Object.keys(spec.operations)
    if (goal.buildRival !== undefined && !(await executor.rebuild(labels[1]!, goal.buildRival))) return undefined
    const singles: TrialResult[] = []
    // The later request is the one that may not work in this state.
    for (const label of labels.reverse()) {
      const result = await repeatAlone(goal, label, executor)
      if (result === undefined) return undefined
      singles.push(result)
      const subject = goal.isGuess
        ? undefined
        : cachedTable(
            goal.requests[0].original.taken.map((step) => step.access()),
            result.steps,
          )
      if (subject !== undefined) obstacles.push({ kind: 'memory', subject })
    }
    if (singles.length > 1 && spec.prune && !mayConflict(spec, singles)) return undefined
    return await executor.complete(searchOperations(spec, executor, control))
  }
  const [searched] = await Promise.allSettled([searching()])
  const intervals = await executor.runIntervals()
  if (searched.status === 'rejected') {
    const isAfterFault = obstacleOf(searched.reason).kind === 'hang' && executor.hasInjectedFaults
    throw isAfterFault ? new Obstructed('hang after fault') : searched.reason
  }
  const result = searched.value
  if (result === undefined) return { status: 'not applicable' }
  if (result.unknown.some(({ kind }) => kind === 'needs restart')) throw new Obstructed('memory')
  const findings = executor.findings.map((one) => ({
    ...one,
    obstacle: doubtAbout(one, { scheduler, intervals }, rules),
  }))
  const { laterTimerMs: dueMs } = executor
  const timers =
    dueMs === undefined ? [] : [{ kind: 'timer', service: Object.values(spec.operations)[0]!.name, dueMs } as const]
  return {
    status: 'checked',
    spec,
    result: { ...result, omissions: [...result.omissions, ...timers] },
    findings,
    obstacles,
  }
}

/** A copy must do what its original did. Returns undefined for a wrong guess, and throws for any other goal. */
async function repeatAlone(
  { isGuess, requests }: Goal,
  label: string,
  executor: SuiteExecutor,
): Promise<TrialResult | undefined> {
  let result = await executor.tryAlone(label)
  if (result.calls[0]!.outcome !== 'ok' && !isGuess) {
    executor.variesAddress = false
    result = await executor.tryAlone(label)
  }
  const { outcome, text } = result.calls[0]!
  const hasEffect = Object.keys(result.changes.tables).length > 0
  if (isGuess && (outcome !== 'ok' || !hasEffect)) return undefined
  if (outcome !== 'ok') throw new Obstructed('not repeatable', text)
  if (!hasEffect) throw new Obstructed('memory')
  const counter = requests.length === 1 ? await counterInMemory(result, () => executor.tryAlone(label)) : undefined
  if (counter !== undefined) throw new Obstructed('memory', counter)
  return result
}

/** Spares a search that would learn about both requests, and then plan no race. */
function mayConflict(spec: Spec, singles: readonly TrialResult[]): boolean {
  const idle = { ...singles[0]!, calls: [], steps: [], changes: { ...singles[0]!.changes, tables: {} } }
  const profile = new Profile(spec, { idle, singles, hasPendingWork: false })
  // Both have run from the same id counters, so their new rows would seem to be the same.
  const ids: Origin[] = []
  const { firstId: first, spacing, count } = ID_RANGES
  const isNewId = (leaf: unknown): boolean =>
    typeof leaf === 'number' && leaf >= first && leaf < first + spacing * count
  for (const { changes } of singles)
    for (const [table, { added }] of Object.entries(changes.tables))
      forEachLeaf(
        added,
        table,
        (leaf, path) =>
          isNewId(leaf) && !changes.oldValues.includes(String(leaf)) && ids.push({ kind: 'id', path, first }),
      )
  return rowConflicts(profile, ids).between(profile.labels[0]!, profile.labels[1]!)
}
