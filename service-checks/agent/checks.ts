/** What the agent does for the hub during a check. */
import { secretValues } from '../../sim/process/secret-variables.ts'
import { listJobs, runJob } from './jobs.ts'
import { failMockAt } from './mocks/steps.ts'
import type { AgentMethods, HubMessage } from './protocol.ts'
import { fenceForCheck } from './fences.ts'
import { traceLines } from './frames.ts'
import { forgetTrialSalts } from './hashing/key-derivations.ts'
import { admitWaitingRequests, originalOf } from './held-requests.ts'
import { inputTracker } from './inputs/tracker.ts'
import { forgetTrialCalls, hasCalledMocks, takeMockCalls } from './mocks/calls.ts'
import { setImmediate } from './native.ts'
import { endPretendedConnections, isConnecting } from './sockets.ts'
import { databaseOf, dropCopies, leaveCopy } from './sqlite/databases.ts'
import { aimAt } from './sqlite/statements.ts'
import { type Origin, origins, state } from './state.ts'
import { bypassFakeTimers, cancelTrialTimers, leftTimerMs, nextTimerMs, runIntervals, runNextTimer } from './timers.ts'
import { setTrialClock } from './trial-clock.ts'

type Implementation = {
  readonly [Name in keyof AgentMethods]: (
    ...parameters: Parameters<AgentMethods[Name]>
  ) => ReturnType<AgentMethods[Name]> | Promise<ReturnType<AgentMethods[Name]>>
}

/** Drivers and frameworks defer their writes by a turn of the event loop each. */
const MIN_TURNS = 3
/** Bounds the wait for a program that always has an immediate pending. */
const MAX_TURNS = 200
const PENDING_WORK = /^(?:Immediate|FSReq|GetAddrInfo)/

const copies: Origin[] = []
const undoings: (() => void)[] = []

async function untilIdle(): Promise<void> {
  const isBusy = (): boolean =>
    // The running immediate is among them.
    process.getActiveResourcesInfo().filter((type) => PENDING_WORK.test(type)).length > 1
  for (let turn = 0; turn < MIN_TURNS || (turn < MAX_TURNS && isBusy()); turn++)
    await new Promise((resolve) => setImmediate(resolve))
}

function copyVariables(): NodeJS.ProcessEnv {
  return { ...state.realm.process.env }
}

function inTrial<Result>(id: number, original: Origin | undefined, work: () => Result): Result {
  const implementations = new Map(Array.from(original?.implementations ?? [], ([mock, used]) => [mock, [...used]]))
  const copy = { id, isTrial: true, isOver: false, implementations }
  copies.push(copy)
  return origins.run(copy, work)
}

export function beginTrial({ tracesLines, clock }: Extract<HubMessage, { type: 'begin trial' }>): void {
  takeMockCalls()
  traceLines(tracesLines)
  setTrialClock(clock)
  state.hasHadTrials = true
}

export const METHODS: Implementation = {
  status: async () => {
    await untilIdle()
    const { user, system } = process.cpuUsage()
    return {
      cpuMs: (user + system) / 1000,
      isConnecting: isConnecting(),
      nextTimerMs: nextTimerMs(),
      leftTimerMs: leftTimerMs(),
      hasCalledMocks: hasCalledMocks(),
    }
  },
  beginCheck: () => {
    state.isChecking = true
    undoings.push(fenceForCheck(), bypassFakeTimers())
    return { obstacle: state.obstacle }
  },
  secrets: () => [...secretValues(inputTracker?.unwatched(copyVariables) ?? copyVariables())],
  takeInputs: () => inputTracker!.takeInputs(),
  readInputs: (inputs) => inputTracker!.readValues(inputs),
  noteRepeatedCode: (units) => inputTracker!.log.noteRepeated(units),
  endCheck: async () => {
    endPretendedConnections()
    await untilIdle()
    forgetTrialCalls()
    forgetTrialSalts()
    dropCopies()
    for (const undo of undoings.splice(0)) undo()
    state.isChecking = false
    // The hub must learn of the end before it gets their statements.
    setImmediate(admitWaitingRequests)
  },
  endTrial: () => {
    traceLines(false)
    setTrialClock(undefined)
    aimAt(undefined)
    cancelTrialTimers()
    for (const copy of copies.splice(0)) copy.isOver = true
  },
  sendCopy: async (order) => {
    const original = originalOf(order.original)
    if (original === undefined) return 'the request is too old'
    const mocked = originalOf(order.borrowed?.original ?? order.original) ?? original
    return await inTrial(order.id, mocked, () => original.repeat(order)).catch((error: Error) => error.message)
  },
  mockCalls: takeMockCalls,
  failMockAt,
  runNextTimer,
  runIntervals: ({ id }) => inTrial(id, undefined, runIntervals),
  listJobs,
  runJob: ({ id, index }) => inTrial(id, undefined, () => runJob(index)),
  readSqlite: ({ database, isCopy }) => databaseOf(database).read(isCopy),
  writeSqliteCopy: ({ database, script }) => databaseOf(database).writeCopy(script),
  dropSqliteCopy: (database) => databaseOf(database).dropCopy(),
  leaveSqliteCopy: leaveCopy,
}
