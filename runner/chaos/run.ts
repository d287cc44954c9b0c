import type { ClusterView } from '../../checks/property.ts'
import type { RunPlan } from '../../explore/result.ts'
import { UnavailableError } from '../terminal/unavailable-error.ts'
import { unlessAborted } from '../terminal/interruption.ts'
import { Cluster } from './cluster.ts'
import { HistoryFile } from './history-file.ts'
import { evidenceOf, judgeRun, missingOf, type Broken, type Judgement } from './judge.ts'
import { EXCUSED_MS, type FinalState, lastLook, withLastLook } from './last-look.ts'
import { Lateness } from './lateness.ts'
import { BorrowedBroker, type RabbitMqChoice } from './rabbitmq/borrowed-broker.ts'
import { ChaosRecorder } from './recorder.ts'
import type { SpareProcesses } from './servers/spare-processes.ts'
import { Storm } from './storm.ts'
import { writeContents } from '../../runtime/recording/contents.ts'
import { systemUnderTest, type SystemRequest } from './system-under-test.ts'
import { listAwaitedNotes, resolveDownLimit } from '../../explore/faults/fault-menu.ts'
import { subjectOf } from '../../explore/scenario/topology.ts'
import { DownLimiter } from '../../sim/faults/down-limit.ts'

export interface ChaosRunRequest extends SystemRequest {
  /**
   * Overrides the seed's faults (except `spawn`), operations and times. The network, disks and machines still come from
   * the seed, because each server process derives them itself.
   */
  readonly plan?: RunPlan
  /** The pool of server processes. */
  readonly processes: SpareProcesses
  /** An external RabbitMQ that replaces the scenario's broker. */
  readonly broker?: RabbitMqChoice | undefined
  /** The folder to record the servers in. */
  readonly record?: string | undefined
  readonly onUnrecorded: (sentence: string) => void
  /** Called with an error message if cleanup fails. */
  readonly onLeft: (sentence: string) => void
  /** The directory for the nodes' data. */
  readonly directory: string
  /** The file that the history is streamed to. */
  readonly historyFile: string
  readonly signal: AbortSignal
  /** The run's time budget, including process startup. */
  readonly mostMs: number
  /** Called periodically with the number of finished operations. */
  readonly onProgress: (ended: number) => void
}

export interface ChaosRun extends Judgement {
  readonly seed: number
  readonly historyFile: string
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number }
  readonly events: number
  readonly wallMs: number
  /** Fault counts by kind: injected as planned, replaced by a weaker fault, and skipped. */
  readonly made: ReadonlyMap<string, number>
  readonly madeInstead: ReadonlyMap<string, number>
  readonly notMade: ReadonlyMap<string, number>
  /** When each kind of fault first took effect, on the clock of the history. */
  readonly firstFaultsMs?: ReadonlyMap<string, number>
  /** The notes that the fault model names and that no node wrote. */
  readonly missingNotes?: readonly string[]
  /** The entries of `known` that have accepted a violation, which `violations` then lacks. */
  readonly known?: readonly string[]
}

const POLL_MS = 100
/** Clients count as stuck if no operation has succeeded for this long. */
const STUCK_MS = 3_000

/** Runs one plan against real processes and checks the resulting history. */
export async function runOnce(request: ChaosRunRequest): Promise<ChaosRun> {
  const { scenario, seed, nemesis, strategy, processes, record, directory, historyFile, signal } = request
  const system = systemUnderTest(request, request.plan)
  const { plan } = system
  const file = new HistoryFile(historyFile)
  const hostErrors: string[] = []
  let beganMs = performance.now()
  const now = (): number => performance.now() - beganMs
  const recorder = new ChaosRecorder(now, file.add, scenario.real?.concerns)
  const timers = new Set<NodeJS.Timeout>()
  const after = (delayMs: number, act: () => void): void => {
    const timer = setTimeout(() => {
      timers.delete(timer)
      act()
    }, delayMs)
    timers.add(timer)
  }
  const broken: Broken[] = []
  const lateness = new Lateness(plan.calmAtMs)
  const broker =
    request.broker === undefined
      ? undefined
      : new BorrowedBroker(scenario.real!.broker!, request.broker, directory, (clause) => hostErrors.push(clause))
  const cluster = new Cluster({
    broker,
    system,
    directory,
    recorder,
    request: { nemesis, strategy, record },
    processes,
    after,
    leads: scenario.faults.leads,
    awaitedNotes: listAwaitedNotes(scenario.faults),
    onBroken: (node, reason) => broken.push({ node, reason, atMs: now() }),
    onLate: (node, lateMs) => lateness.of(node, lateMs, now()),
    onTrouble: (clause) => hostErrors.push(clause),
    onUnrecorded: request.onUnrecorded,
  })
  const storm = new Storm({ ...plan, limiter: createLimiter(request, cluster) }, cluster, { now, after })
  const trouble = (): string | undefined => file.problem ?? hostErrors[0]
  const startedMs = performance.now()
  let endMs = 0
  let finalState: FinalState = { violations: [] }
  try {
    await unlessAborted(cluster.open(), signal)
    await cluster.settle(signal)
    beganMs = performance.now()
    cluster.expose(storm)
    await cluster.startClients()
    storm.begin()
    const look = (): Promise<ClusterView> => cluster.look(now())
    const leftOutMs = (): number => lateness.mostMs
    if (scenario.real?.clientsFinish !== undefined) {
      await untilCalm(request, plan, { now, recorder, lateness, startedMs, trouble })
      // Do not time out while a server or the broker is still starting.
      const progress = (): unknown => (broker?.isAway === true || !cluster.isWhole ? now() : recorder.ended)
      finalState = await lastLook({ scenario, plan, recorder, look, signal, progress, leftOutMs })
      endMs = now()
      await cluster.stopClients()
    } else {
      await untilOver(request, plan, { now, recorder, lateness, startedMs, trouble })
      endMs = now()
      await cluster.stopClients()
      finalState = await lastLook({ scenario, plan, recorder, look, signal, leftOutMs })
    }
  } finally {
    for (const timer of timers) clearTimeout(timer)
    await cluster.close()
    file.close()
    await broker?.close().catch((error: Error) => {
      request.onLeft(`could not delete the RabbitMQ queues with the prefix ${broker.node.prefix}: ${error.message}.`)
    })
  }
  const unwritten = record === undefined ? undefined : writeContents(record)
  if (unwritten !== undefined) request.onUnrecorded(unwritten)
  if (trouble() !== undefined) throw new UnavailableError(`No verdict: ${trouble()}.`)
  const { history } = recorder
  const busy = lateness.inWords
  const operations = { ok: 0, fail: 0, info: 0 }
  for (const { outcome } of history) operations[outcome]++
  return {
    ...withLastLook(
      judgeRun(scenario, plan, { history, broken, endMs, busy }, !signal.aborted),
      finalState,
      lateness.ofAtLeast(EXCUSED_MS),
    ),
    seed,
    historyFile,
    operations,
    events: cluster.events,
    wallMs: Math.round(performance.now() - startedMs),
    made: storm.made,
    madeInstead: storm.madeInstead,
    notMade: storm.notMade,
    firstFaultsMs: storm.firstFaultsMs,
    missingNotes: listAwaitedNotes(scenario.faults).filter((note) => !storm.notes.has(note)),
  }
}

function createLimiter({ scenario, seed, settings }: ChaosRunRequest, cluster: Cluster): DownLimiter | undefined {
  const limit = resolveDownLimit(subjectOf(scenario, seed, settings))
  return limit && new DownLimiter(limit, (id) => cluster.statusOf(id))
}

interface RunContext {
  readonly now: () => number
  readonly recorder: ChaosRecorder
  readonly lateness: Lateness
  readonly startedMs: number
  readonly trouble: () => string | undefined
}

/** Waits for the fault phase to end. */
async function untilCalm(request: ChaosRunRequest, { calmAtMs }: RunPlan, run: RunContext): Promise<void> {
  while (run.now() < calmAtMs && !request.signal.aborted && run.trouble() === undefined) await pollOnce(request, run)
}

async function pollOnce({ onProgress }: ChaosRunRequest, { now, recorder, lateness }: RunContext): Promise<void> {
  onProgress(recorder.ended)
  const polledMs = now()
  await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  lateness.of('the command', now() - polledMs - POLL_MS, now())
}

async function untilOver(request: ChaosRunRequest, plan: RunPlan, run: RunContext): Promise<void> {
  const { now, recorder } = run
  let ok = 0
  let lastOkMs = 0
  while (!request.signal.aborted && run.trouble() === undefined) {
    if (recorder.ok > ok) lastOkMs = now()
    ok = recorder.ok
    if (now() >= plan.endMs && isOver(request, plan, run, now() - lastOkMs > STUCK_MS)) return
    await pollOnce(request, run)
  }
}

/**
 * Whether a run that has passed its planned end can stop. It continues until enough operations have succeeded, progress
 * stops or the budget is spent. It also waits for liveness properties, up to twice the planned length, so that a slow
 * host does not change the verdict.
 */
function isOver(
  request: ChaosRunRequest,
  plan: RunPlan,
  { now, recorder, startedMs }: RunContext,
  isStuck: boolean,
): boolean {
  if (now() >= 2 * plan.endMs || recorder.ended >= plan.operations.length) return true
  const isEnough = recorder.ok >= evidenceOf(request.scenario, plan.settings)
  const isLate = performance.now() - startedMs >= request.mostMs
  return (isEnough || isStuck || isLate) && missingOf(request.scenario, plan, recorder.history, now()).length === 0
}
