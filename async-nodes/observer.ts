/** Makes a run without its checks, and lists what the search in generations can aim at. */
import type { ObservedRun } from '../explore/scenario/scenario.ts'
import type { Observations, SeenStep, SeenTimer } from '../explore/scenario/survey.ts'
import { BROWSER_ROLE } from '../sim/faults/tab-faults.ts'
import type { Millis, NodeId } from '../sim/machine/machine.ts'
import type { SimulatedNode } from '../sim/node/node.ts'
import { withoutIds } from '../sim/protocols/steps.ts'
import type { Conversation } from '../sim/traffic/conversation.ts'
import type { Step } from '../sim/traffic/step.ts'
import type { TrafficObserver } from '../sim/traffic/traffic.ts'
import { World } from '../sim/world.ts'
import type { Baseline } from './checks/baseline.ts'
import { NEWCOMER } from './layout.ts'
import { createNodes, type RunInput } from './run/nodes.ts'
import type { RunState } from './run/process.ts'
import type { PendingTimer } from './steps/process-sites.ts'
import { RecoverySteps } from './steps/recovery-steps.ts'
import { aimOf, carrierOf, MAX_NAMES_PER_SITE } from './steps/survey.ts'

/** An observed run ends after this many events, which cost about as much as three ordinary runs. */
const MAX_EVENTS = 2000
/** Shorter timers only yield. */
const MIN_TIMER_MS = 20
/** A write that comes later than this has not merely waited for the one before. */
const MAX_SYNC_MS = 100
/** More keys or files than this at one site are data. */
const MAX_KEYS_PER_SITE = 32
/** The steps of a retry follow its timer within this time. */
const AFTER_RETRY_MS = 1000
/** A fault waits from this long before its step, which may come a little earlier in a child than in its parent. */
const LEAD_MS = 50

export function observeRun(run: ObservedRun, input: RunInput, baseline: Baseline): Observations {
  const { untilMs } = run
  const { nodes, state, traffic } = createNodes({ ...input, locatesAll: true }, baseline.hasLateGlobals)
  const options = run.createOptions({ protocol: {}, nodes, traffic })
  const world = new World({ ...options, observe: (node) => observer.handled(node) })
  const observer: Observer = new Observer(world, state, baseline)
  try {
    // The checked run validates the names in the plan.
    world.faultDriver.rejectUnknownNodes(() => true)
    const isOver = (): boolean => world.findings.length > 0 || world.hash.events >= MAX_EVENTS
    world.run(untilMs, isOver)
    const retriesMs = world.nodes
      .flatMap((node) => observer.listRetries(node))
      .map(({ remainingMs }) => untilMs + remainingMs)
    const awaitedMs = retriesMs.map((dueMs) => dueMs + AFTER_RETRY_MS).filter((ms) => ms <= options.calmAtMs!)
    if (awaitedMs.length > 0 && !isOver()) world.run(Math.max(...awaitedMs), isOver)
    return observer
  } finally {
    world.kernels.dispose()
  }
}

class Observer implements TrafficObserver, Observations {
  readonly recoverySteps: SeenStep[] = []
  readonly writes: SeenStep[] = []
  readonly timers: SeenTimer[] = []
  private readonly world: World
  private readonly state: RunState
  private readonly baseline: Baseline
  private readonly recovery: RecoverySteps
  private hasFault = false
  /** When each node has taken the steps of each type and name. */
  private readonly timesMs = new Map<string, Millis[]>()
  private readonly namesBySite = new Map<string, Set<string>>()
  private readonly answered = new WeakSet<Conversation>()
  private readonly latestWrites = new Map<NodeId, SeenStep>()

  constructor(world: World, state: RunState, baseline: Baseline) {
    this.world = world
    this.state = state
    this.baseline = baseline
    this.recovery = new RecoverySteps(baseline.kinds, state.log)
    world.traffic!.observers.push(this)
  }

  faultBegan(): void {
    this.hasFault = true
    this.recovery.faultBegan()
  }

  stepped(step: Step): void {
    if ([step.node, step.peer].some((node) => node?.role === NEWCOMER || node?.role === BROWSER_ROLE)) return
    const isOfRecovery = this.recovery.includes(step)
    if (step.type === 'action' || step.type === 'connect') return
    const seen = this.describe(step)
    // Only the run without faults numbers sites, so one without a number is code that it has not reached.
    const isAtNewSite = this.hasFault && step.site !== undefined && step.site.number === undefined
    if (isOfRecovery || isAtNewSite) this.recoverySteps.push(seen)
    if (step.type === 'write') this.wrote(seen)
  }

  handled(node: SimulatedNode): void {
    for (const { lengthMs, remainingMs, site } of this.listRetries(node)) {
      const isJustSet = remainingMs > lengthMs - 1
      const place = JSON.stringify(['timer', node.role, site!.label])
      if (isJustSet) this.timers.push({ place, node: node.id, atMs: this.world.nowMs, lengthMs })
    }
  }

  /** The node's pending timers that only a fault leads to. */
  listRetries({ id, role }: SimulatedNode): readonly PendingTimer[] {
    if (!this.hasFault || role === NEWCOMER) return []
    const { timers, timerLengthsMs } = this.baseline
    const pending = this.state.processes.get(id)?.listTimers() ?? []
    const unusual = pending.filter((timer) => timers.isUnusual(role, timer) && !timerLengthsMs.has(timer.lengthMs))
    return unusual.filter(({ lengthMs }) => lengthMs >= MIN_TIMER_MS)
  }

  /** A write is listed once the next one follows it. */
  private wrote(write: SeenStep): void {
    const earlier = this.latestWrites.get(write.node)
    this.latestWrites.set(write.node, write)
    if (earlier !== undefined && write.atMs - earlier.atMs <= MAX_SYNC_MS)
      this.writes.push({ ...earlier, place: JSON.stringify([earlier.place, write.place]) })
  }

  private describe(step: Step): SeenStep {
    const { type, name, node, peer, conversation } = step
    const atMs = this.world.nowMs
    const { site: _site, ...aim } = aimOf(step)
    const isFromClient = conversation === undefined || conversation.client.node === node
    const isFirstReply = type === 'message' && !isFromClient && !this.answered.has(conversation)
    if (isFirstReply) this.answered.add(conversation)
    const key = JSON.stringify([node.id, type, name, peer?.role])
    const earlierMs = this.timesMs.get(key) ?? []
    this.timesMs.set(key, earlierMs)
    const fromMs = Math.max(0, Math.floor(atMs - LEAD_MS))
    const skip = earlierMs.filter((ms) => ms >= fromMs).length
    earlierMs.push(atMs)
    return {
      kind: { aim, carrier: carrierOf(step), isFromClient, timesMs: [atMs], actions: [], lagMs: 0 },
      place: this.placeOf(step, isFirstReply),
      node: node.id,
      client: (isFromClient ? node : peer!).id,
      server: (isFromClient ? (peer ?? node) : node).role,
      isFirstReply,
      atMs,
      fromMs,
      skip,
    }
  }

  /** Too many names at one site are data, and then count as one. */
  private placeOf(step: Step, isFirstReply: boolean): string {
    const { type, node, peer, site, sync } = step
    const where = JSON.stringify([type, node.role, peer?.role, site?.label, isFirstReply])
    const name = sync === undefined ? step.name : this.nameWrite(node, sync)
    const names = this.namesBySite.get(where) ?? new Set()
    this.namesBySite.set(where, names)
    if (names.size < (sync === undefined ? MAX_NAMES_PER_SITE : MAX_KEYS_PER_SITE)) names.add(name)
    return JSON.stringify([where, names.has(name) && !isFirstReply ? name : undefined])
  }

  /** All writes may come from one helper, so only the key or the file tells them apart. */
  private nameWrite({ id }: SimulatedNode, { request, path }: NonNullable<Step['sync']>): string {
    const key = this.state.processes.get(id)?.findSyncingKey(request)
    return withoutIds(key ?? path ?? '', ':id')
  }
}
