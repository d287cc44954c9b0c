/** The run without faults that shows what is usual for a scenario. */
import type { Millis } from '../../sim/machine/machine.ts'
import type { Finding } from '../../sim/world-options.ts'
import { describeIgnoredMocks, listMocks } from '../ignored-mocks.ts'
import { announceWork } from '../../nodejs/helpers/long-work.ts'
import { listLoadedFiles } from '../run/loaded-files.ts'
import type { RunInput } from '../run/nodes.ts'
import type { PendingTimer } from '../steps/process-sites.ts'
import { listReplicas, type NodeProcess, type RunState } from '../run/process.ts'
import type { NamedKind } from '../steps/kind-names.ts'
import { StepSurvey } from '../steps/survey.ts'
import { JITTER_FACTOR, PERIOD_MS } from './connections.ts'
import type { FailingStarts } from './failing-starts.ts'
import { readText, refuseDifferentRerun, refuseSharing } from './isolation.ts'
import { type QuietResult, QuietRun } from './quiet-run.ts'
import type { Contacts } from '../steps/contacts.ts'
import { type UsualWork, WORK_ENDS } from '../run/work.ts'
import { findStoring, type Storing } from './storing.ts'

/** The result of the run without faults. Its `usage` is what the nodes do when they have no actions. */
export interface Baseline extends QuietResult {
  /** The longest timer that the nodes may need in order to settle. */
  readonly longestTimerMs: Millis
  readonly timerLengthsMs: ReadonlySet<Millis>
  /** When the last node had started. One that takes longer than the actions does not count. */
  readonly readyMs: Millis
  /** The time over which a usual run spreads its actions. */
  readonly activeMs: Millis
  /** Every value that a replica was seen to have. */
  readonly values: ReadonlySet<string>
  readonly hasLateGlobals: boolean
  readonly kinds: readonly NamedKind[]
  readonly storing: Storing
  readonly idleEventsPerSecond: number
  /** The timers that it did not wait for, so that their steps are unknown. */
  readonly unreachedTimers: readonly PendingTimer[]
  /** The host's paths of the modules that the nodes have imported, and of their pages' files. */
  readonly loadedFiles: readonly string[]
  /** Says which mocks of the test runner have no effect. */
  readonly ignoredMocks: readonly string[]
  readonly work: UsualWork
  readonly contacts: Contacts
  readonly failingStarts: FailingStarts
  /** Says which tabs were showing an error page from their start to its end. */
  readonly errorPages: readonly string[]
  /** What its nodes have thrown. */
  readonly errors: readonly Finding[]
}

/** TCP keep-alive finds a half-open connection after 70 s, and the client must then reconnect and catch up. */
export const BASE_RECOVERY_MS = 120_000
/** Outages do not wait for timers above this, such as a daily clean-up, unless one changes a replica. */
const MAX_TIMER_MS = 600_000
/** Reading replicas around each event is slow. Shared state shows in the first actions. */
const MAX_COMPARED_ACTIONS = 40
/** The survey waits for timers of up to a day, as long as the events meanwhile cost about a second. */
const LATE_TIMERS = { maxMs: 25 * 3_600_000, maxEvents: 10_000 }
/** The steps that a timer leads to come within this time. */
const AFTER_TIMER_MS = 2000

/** Throws a `UsageError` if the nodes share state, or if a run cannot be repeated. */
export function measureBaseline(input: RunInput, faultPhaseMs: Millis): Baseline {
  const { durationMs } = input.settings
  const values = new Set<string>()
  const timerLengthsMs = new Set<Millis>()
  const tabsWithGoodPage = new Set<string>()
  const startedMs = new Map<string, Millis>()
  const isCompared = (): boolean => world.nowMs < durationMs && state.actions.size <= MAX_COMPARED_ACTIONS
  const phrase = `Running ${input.definition.name} without faults`
  const handled = (process: NodeProcess): void => {
    // The actions are most of the work, and they are performed once more to see that the run repeats.
    announceWork({ phrase, share: (state.actions.size + 1) / (2 * (input.operations.length + 1)) })
    if (process.hasGoodPage) tabsWithGoodPage.add(process.id)
    if (process.isReady && world.nowMs < durationMs && !startedMs.has(process.id))
      startedMs.set(process.id, world.nowMs)
    if (world.nowMs <= durationMs + PERIOD_MS)
      for (const { lengthMs } of process.listTimers()) timerLengthsMs.add(lengthMs)
    const text = isCompared() && process.isReady && process.role.read !== undefined ? readText(process) : undefined
    if (text !== undefined) values.add(text)
  }
  announceWork({ phrase, share: 0 })
  const run = new QuietRun(input, { seed: 1, verify: true, countsTimers: true, handled })
  const { world, state } = run
  const survey = new StepSurvey(world)
  let turn = 0
  state.around = (process, handle) => (isCompared() ? refuseSharing(state, process, turn++, handle) : handle())
  const measured = run.use(() => {
    run.runTo(durationMs)
    const activeEvents = world.hash.events
    run.runTo(durationMs + PERIOD_MS)
    const idleEventsPerSecond = (world.hash.events - activeEvents) / (PERIOD_MS / 1000)
    const loadedFiles = listLoadedFiles(state, world)
    return {
      ...run.measure(PERIOD_MS),
      idleEventsPerSecond,
      errorPages: [...state.processes.values()].flatMap((one) =>
        tabsWithGoodPage.has(one.id) ? [] : (one.outage ?? []),
      ),
      errors: [...run.outlivedErrors, ...world.findings],
      loadedFiles: [...loadedFiles],
      ignoredMocks: findIgnoredMocks(state, loadedFiles),
      ...awaitLateTimers(run),
      // Slow polls have only shown by now.
      habits: run.describeHabits(),
      failingStarts: awaitStarts(run, durationMs + (input.definition.maxRecoveryMs ?? BASE_RECOVERY_MS)),
    }
  })
  const kinds = survey.listKinds(faultPhaseMs)
  const bySite = kinds.filter(({ aim }) => aim.site !== undefined)
  input.sites.isNumbering = false
  // A response has the site of its request.
  input.sites.locatedRoles = new Set(bySite.flatMap(({ aim }) => [aim.role, aim.peerRole]))
  const isOverworked = world.findings[0]?.property === WORK_ENDS
  if (!isOverworked) refuseDifferentRerun(input, world)
  const { neededTimerMs, ...quiet } = measured
  const shortTimersMs = [...timerLengthsMs].filter((ms) => ms <= MAX_TIMER_MS)
  return {
    ...quiet,
    longestTimerMs: shortTimersMs.reduce((max, ms) => Math.max(max, ms), neededTimerMs),
    timerLengthsMs,
    readyMs: Math.ceil(Math.max(0, ...startedMs.values())),
    activeMs: durationMs,
    values,
    hasLateGlobals: [...state.processes.values()].some(({ hasLateGlobals }) => hasLateGlobals),
    kinds,
    storing: findStoring(state, world, kinds),
    work: isOverworked ? 'too much' : state.work.most,
    contacts: state.contacts,
  }
}

function findIgnoredMocks({ definition }: RunState, loadedFiles: ReadonlySet<string>): readonly string[] {
  const files = new Set([definition.file, ...definition.roles.map(({ spec }) => spec.file)])
  const mocks = [...files].flatMap(listMocks)
  if (mocks.length === 0) return []
  return describeIgnoredMocks(mocks, loadedFiles)
}

/** A start may keep failing until its server is ready, so it gets more than the time for recovery. */
function awaitStarts(run: QuietRun, limitMs: Millis): FailingStarts {
  const { starts, state, world } = run
  if (starts.listFailing(state, world).size > 0) run.runTo(JITTER_FACTOR * limitMs)
  return starts.listFailing(state, world)
}

/** Continues until each timer that is longer than the run so far has fired, so that the survey sees its steps. */
function awaitLateTimers(run: QuietRun): Pick<Baseline, 'unreachedTimers'> & { readonly neededTimerMs: Millis } {
  const { world, state } = run
  const maxEvents = world.hash.events + LATE_TIMERS.maxEvents
  const readAll = (): string => JSON.stringify(listReplicas(state).map(readText))
  let coveredMs = PERIOD_MS
  let neededTimerMs = 0
  for (;;) {
    const timers = [...state.processes.values()].flatMap((process) => process.listTimers())
    const late = timers.filter(({ lengthMs }) => lengthMs > coveredMs).sort((a, b) => a.remainingMs - b.remainingMs)
    const [next] = late
    if (next === undefined) return { unreachedTimers: [], neededTimerMs }
    const before = readAll()
    const dueMs = world.nowMs + next.remainingMs + AFTER_TIMER_MS
    if (dueMs > LATE_TIMERS.maxMs || !run.runTo(dueMs, maxEvents)) return { unreachedTimers: late, neededTimerMs }
    coveredMs = next.lengthMs
    const hadConverged = new Set(JSON.parse(before) as unknown[]).size === 1 && listReplicas(state).length > 1
    if (!hadConverged && readAll() !== before) neededTimerMs = next.lengthMs
  }
}
