import { setTimeout as pause } from 'node:timers/promises'
import type { Violation } from '../../../checks/verdict.ts'
import type { Scenario, Settings } from '../../../explore/scenario/scenario.ts'
import { unlessAborted } from '../../../runner/terminal/interruption.ts'
import { UnavailableError } from '../../../runner/terminal/unavailable-error.ts'
import type { FaultKind } from '../../../sim/faults/faults.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { readKey } from '../../../runtime/tls/key-file.ts'
import { authorityOf } from '../../../runtime/tls/authority.ts'
import { HistoryFile } from '../../../runner/chaos/history-file.ts'
import { type Broken, evidenceOf, judgeRun, neverCame } from '../../../runner/chaos/judge.ts'
import { EXCUSED_MS, withLastLook } from '../../../runner/chaos/last-look.ts'
import { Lateness } from '../../../runner/chaos/lateness.ts'
import { ChaosRecorder } from '../../../runner/chaos/recorder.ts'
import type { ChaosRun } from '../../../runner/chaos/run.ts'
import { readFromAllNodes } from './in-the-end.ts'
import { Guard } from './nodes/guard.ts'
import { planTroubles } from './nodes/plan.ts'
import { makeTroubles } from './nodes/troubles.ts'
import { NotSettled, WholeNodes } from './nodes/whole-nodes.ts'
import { Crowd } from './people/crowd.ts'
import { HttpsClient, NoAnswer } from './people/https-client.ts'
import { Scene } from './people/scene.ts'
import { Uploads } from './people/uploads.ts'

export interface HttpsRunRequest {
  /** The result of `overHttps`. */
  readonly scenario: Scenario
  readonly seed: number
  readonly settings: Settings
  readonly nemesis: readonly FaultKind[] | undefined
  /** The cluster's directory. */
  readonly directory: string
  /** The folder to remove if this process is killed, or null. */
  readonly temporaryFolder: string | null
  readonly historyFile: string
  readonly signal: AbortSignal
  /** Periodically receives the number of completed operations. */
  readonly onProgress: (ended: number) => void
}

const POLL_INTERVAL_MS: Millis = 100
/** Stop waiting for more operations if none has succeeded for this long. */
const STUCK_MS: Millis = 60_000

/** Sets up a real cluster, runs one fault plan against it, and checks the clients' history. */
export async function runOverHttps(request: HttpsRunRequest): Promise<ChaosRun> {
  const { scenario, seed, settings, directory, temporaryFolder, historyFile, signal } = request
  const startedMs = performance.now()
  const now = (): Millis => performance.now() - startedMs
  const file = new HistoryFile(historyFile)
  const recorder = new ChaosRecorder(now, file.add)
  const broken: Broken[] = []
  const made = new Map<string, number>()
  const guard = new Guard()
  const nodes = new WholeNodes({
    directory,
    nodes: settings.nodes,
    bug: settings.bug,
    signal,
    onBroken: (node, reason) => broken.push({ node, reason, atMs: now() }),
    onProcesses: (pids) => guard.watch({ pids, folder: temporaryFolder }),
  })
  let last: FinalCheck = { missing: [], busy: undefined }
  try {
    await nodes.open().catch((error: Error) => {
      throw error instanceof NotSettled ? new UnavailableError(`No verdict: ${error.message}.`) : error
    })
    if (!signal.aborted) last = await runWorkload(request, { nodes, recorder, now, made })
  } finally {
    await nodes.close()
    await guard.close()
    file.close()
  }
  if (file.problem !== undefined) throw new UnavailableError(`No verdict: ${file.problem}.`)
  const { history } = recorder
  const operations = { ok: 0, fail: 0, info: 0 }
  for (const { outcome } of history) operations[outcome]++
  const seen = { history, broken, endMs: now(), busy: last.busy }
  return {
    ...withLastLook(judgeRun(scenario, { settings }, seen, !signal.aborted), { violations: last.missing }, last.busy),
    seed,
    historyFile,
    operations,
    events: history.length,
    wallMs: Math.round(now()),
    made,
    madeInstead: new Map(),
    notMade: new Map(),
  }
}

/** The liveness violations at the end of a run, and a description of any host overload that may explain them. */
interface FinalCheck {
  readonly missing: readonly Violation[]
  readonly busy: string | undefined
}

interface RunContext {
  readonly nodes: WholeNodes
  readonly recorder: ChaosRecorder
  readonly now: () => Millis
  readonly made: Map<string, number>
}

/** Runs the workload during the faults, then reads every file through every node. */
async function runWorkload(request: HttpsRunRequest, { nodes, recorder, now, made }: RunContext): Promise<FinalCheck> {
  const { seed, settings, nemesis, signal } = request
  const clusterKey = readKey(nodes.layout.keyFile)!
  const client = new HttpsClient((await authorityOf(clusterKey)).certificate, signal)
  const urls = (): readonly string[] => nodes.places
  const scene = new Scene({ seed, client, recorder, uploads: new Uploads(seed), clusterKey, urls })
  const crowd = new Crowd(scene)
  const watch = new ProgressMonitor(request, recorder, now)
  try {
    await unlessAborted(crowd.begin(settings.clients), signal)
    const beganMs = now()
    const course = { now: () => now() - beganMs, signal, made }
    await Promise.all([
      makeTroubles(planTroubles(seed, settings.durationMs, nemesis), nodes, course),
      watch.untilEnough(beganMs),
    ])
    await unlessAborted(crowd.end(), signal)
    return { missing: await readFromAllNodes(scene, now, signal), busy: watch.busy }
  } catch (error) {
    if (!(error instanceof NotSettled || error instanceof NoAnswer)) throw error
    const missing = signal.aborted ? [] : [neverCame('nodes get over a trouble', error.message, now())]
    return { missing, busy: watch.busy }
  } finally {
    watch.end()
    await client.close()
    await crowd.end()
  }
}

/** Reports progress, and measures timer delays to detect an overloaded host. */
class ProgressMonitor {
  private readonly request: HttpsRunRequest
  private readonly recorder: ChaosRecorder
  private readonly now: () => Millis
  private readonly lateness = new Lateness(-Infinity)
  private readonly looking: NodeJS.Timeout
  private lookedMs = performance.now()
  private isOver = false

  constructor(request: HttpsRunRequest, recorder: ChaosRecorder, now: () => Millis) {
    this.request = request
    this.recorder = recorder
    this.now = now
    this.looking = setInterval(() => this.look(), POLL_INTERVAL_MS)
  }

  /** Describes the overload, if there was any. */
  get busy(): string | undefined {
    return this.lateness.ofAtLeast(EXCUSED_MS)
  }

  /** Resolves once the duration has passed and either enough operations have succeeded or progress has stopped. */
  async untilEnough(beganMs: Millis): Promise<void> {
    const { scenario, settings, signal } = this.request
    const wanted = evidenceOf(scenario, settings)
    let [ok, lastProgressMs] = [0, this.now()]
    while (!signal.aborted && !this.isOver) {
      if (this.recorder.ok > ok) lastProgressMs = this.now()
      ok = this.recorder.ok
      const isStuck = this.now() - lastProgressMs > STUCK_MS
      if (this.now() - beganMs >= settings.durationMs && (ok >= wanted || isStuck)) return
      await pause(POLL_INTERVAL_MS)
    }
  }

  end(): void {
    this.isOver = true
    clearInterval(this.looking)
  }

  private look(): void {
    const nowMs = performance.now()
    this.lateness.of('the command', nowMs - this.lookedMs - POLL_INTERVAL_MS, this.now())
    this.lookedMs = nowMs
    this.request.onProgress(this.recorder.ended)
  }
}
