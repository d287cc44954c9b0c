/** Aims power losses at the moment when a server has sent a message, and what it wrote is not durable yet. */
import { type Fault, NOTED } from '../../sim/faults/faults.ts'
import { sendOf } from '../../sim/faults/moments.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { independentStream } from '../../sim/random/random.ts'
import { World } from '../../sim/world.ts'
import type { PlanSubject } from '../faults/draft.ts'
import { applyFaultModel, offeredKinds, withoutSpared } from '../faults/fault-menu.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'
import { planOperations, subjectOf, topologyOf } from '../scenario/topology.ts'
import { FAST_SYNC_MS, MAX_SAMPLE_EVENTS } from './sample-traffic.ts'
import { type PlanRequest, recoveryStart } from './drawn-plan.ts'
import { socketOptionsOf } from './world-options.ts'

/** The other runs stay as they were drawn, since restarts abort the operations that other flaws need. */
const SHARE_OF_RUNS = 0.25
/** A write often survives a power loss, or is overwritten before anybody reads it, so one strike is rarely enough. */
const STRIKES = 12
/** The server returns before its peers notice, so that they still rely on what it has told them. */
const RESTART_AFTER_MS = [1, 5] as const
/** Fixed, so that all workers and shards plan alike. */
const SAMPLED_SEED = 1

/** A message that a handler sent before the writes of its node were durable. */
interface EarlySend {
  readonly type: string
  /** How often its type was sent in the sampled run, early or not. */
  readonly count: number
  /** Whether most messages of its type are replies that their handler sends just before a sync. */
  readonly isAcknowledgement: boolean
}

const sampled = new WeakMap<Scenario, Map<string, readonly EarlySend[]>>()

/** Adds the aimed power losses of a seed to its faults. They have a random stream of their own. */
export function withLossesBeforeSync(faults: readonly Fault[], request: PlanRequest): readonly Fault[] {
  const { scenario, seed, settings, choice } = request
  const random = independentStream(seed, 'sends before sync')
  if (!random.chance(SHARE_OF_RUNS)) return faults
  const calmAtMs = recoveryStart(scenario, settings)
  const all = { ...subjectOf(scenario, seed, settings), calmAtMs, nemesis: choice.nemesis }
  const kinds = offeredKinds(all)
  if (!kinds.includes('power-loss')) return faults
  // `crash-in-output` strikes any handler that writes, so then only the likeliest flaw gets more faults.
  const aimsAtAll = !kinds.includes('crash-in-output')
  const sends = sampleEarlySends(scenario, settings).filter(({ isAcknowledgement }) => aimsAtAll || isAcknowledgement)
  if (sends.length === 0) return faults
  const { type, count } = random.pick(sends)
  const spares = listSpared(all, faults)
  const maxStride = Math.ceil(count / STRIKES)
  let occurrence = 0
  const strikes = Array.from({ length: STRIKES }, () => {
    occurrence += random.integer(1, maxStride)
    const when = { note: sendOf(type), occurrence, spares }
    return { kind: 'power-loss', node: NOTED, atMs: 0, restartAfterMs: random.pick(RESTART_AFTER_MS), when } as const
  })
  const lastId = Math.max(0, ...faults.map(({ id }) => id))
  const aimed = applyFaultModel(strikes, all).map((fault, index) => ({ ...fault, id: lastId + 1 + index }) as Fault)
  return [...aimed, ...faults]
}

/** The nodes that must not lose power and return: by the fault model, or because a fault damages their disk. */
function listSpared(subject: PlanSubject, faults: readonly Fault[]): readonly NodeId[] {
  const roles = subject.menu.roles?.['power-loss']
  const allowed = withoutSpared(subject).nodes.filter(({ role }) => roles?.includes(role) ?? true)
  const targets = new Set(allowed.map(({ id }) => id))
  for (const fault of faults)
    if (fault.kind === 'lost-sync' || fault.kind === 'misdirected-write') targets.delete(fault.node)
  return subject.nodes.map(({ id }) => id).filter((id) => !targets.has(id))
}

function sampleEarlySends(scenario: Scenario, settings: Settings): readonly EarlySend[] {
  const bySettings = sampled.get(scenario) ?? new Map<string, readonly EarlySend[]>()
  sampled.set(scenario, bySettings)
  const key = JSON.stringify(settings)
  if (!bySettings.has(key)) bySettings.set(key, observeEarlySends(scenario, settings))
  return bySettings.get(key)!
}

/** Watches one unchecked run without faults. A type that is often sent early appears often in the result. */
function observeEarlySends(scenario: Scenario, settings: Settings): readonly EarlySend[] {
  const topology = topologyOf(scenario, SAMPLED_SEED, settings, planOperations(scenario, SAMPLED_SEED, settings))
  const counts = new Map<string, number>()
  const earlyReplyCounts = new Map<string, number>()
  const earlyTypes: string[] = []
  const sends: { readonly type: string; readonly event: number; readonly to: SimulatedNode | undefined }[] = []
  const world: World = new World({
    seed: SAMPLED_SEED,
    nodes: topology.nodes,
    network: { ...scenario.network, loss: 0, duplication: 0 },
    syncMs: FAST_SYNC_MS,
    ...socketOptionsOf(scenario, topology),
    observe: (node) => {
      // A message behind a sync leaves in a later event than its handler, and is not early.
      const ofHandler = sends.splice(0).filter(({ event }) => event === world.hash.events)
      if (!node.syncing && !node.disk.dirty) return
      for (const { type, to } of ofHandler) {
        earlyTypes.push(type)
        if (node.syncing && to === world.handlers.peer) increment(earlyReplyCounts, type)
      }
    },
  })
  world.delivery.onSend = (_node, type, to) => {
    increment(counts, type)
    sends.push({ type, event: world.hash.events, to })
  }
  const isOver = (): boolean => world.hash.events >= MAX_SAMPLE_EVENTS || world.findings.length > 0
  world.run(recoveryStart(scenario, settings), isOver)
  world.kernels.dispose()
  return earlyTypes.map((type) => {
    const count = counts.get(type)!
    return { type, count, isAcknowledgement: 2 * (earlyReplyCounts.get(type) ?? 0) > count }
  })
}

function increment(counts: Map<string, number>, type: string): void {
  counts.set(type, (counts.get(type) ?? 0) + 1)
}
