/** Plans a run of the deployed program. Each start loads all its modules, so there are few faults, and each is aimed. */
import { type Fault, type FaultKind, FILE_RENAMED, type Moment, NOTED } from '../../../sim/faults/faults.ts'
import { diskWriteBy } from '../../../sim/faults/moments.ts'
import type { Millis, NodeId, Random } from '../../../sim/machine/machine.ts'
import { independentStream } from '../../../sim/random/random.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../../faults/draft.ts'
import { drawSmallDisks } from '../../faults/draw-small-disks.ts'
import { allowedKinds, applyFaultModel, withoutSpared } from '../../faults/fault-menu.ts'
import type { RunPlan } from '../../result.ts'
import { ACTOR_FIELD, type DeployedMoment, DESK_ROLE, OPERATOR, SPARE_ROLE } from '../../scenario/deployed.ts'
import { chooserOf, planOperations, subjectOf } from '../../scenario/topology.ts'
import type { PlanRequest } from '../drawn-plan.ts'
import { drawEdgeFault, drawScaled, failOneCall } from './edge-faults.ts'
import { DEPLOYED_MOMENTS, lengthFactorOf } from './moments.ts'

const EPISODES = [2, 3, 3, 4, 5] as const
/** A start makes dozens of syncs, so the slowest disks of other sweeps would leave no time for work. */
const SYNC_MS = [
  [0.2, 2],
  [0.2, 2],
  [1, 10],
] as const
const SHORT_OUTAGE_MS = [10, 2000] as const
const CHANCE_OF_STRIKING_RESTART = 0.4
const CHANCE_OF_STOP_IN_REQUEST = 0.5
const CHANCE_OF_BLACKOUT = 0.15
const CHANCE_OF_LOSS_AFTER_SUCCESS = 0.3
const CHANCE_OF_OUTAGE_AT_TASK = 0.4
/** A backup and its restore take about this many commands. */
const STRUCK_SUCCESSES = 3
/** Before a task, this is long enough for the other servers to go on without the one that is cut off. */
const OUTAGE_AROUND_TASK_MS = [500, 2500] as const
/** The work of a start, up to the first tasks in the background, is done in this time. */
const START_MS = 1500
/** About how many file operations a start makes, for a small command and for the largest node. */
const CALLS_OF_A_START = [60, 150, 400] as const
/** A write has its answer in about this time. */
const REQUEST_MS = 40
const MAX_AIMED_WRITE = 400
const OUTAGE_KINDS: readonly FaultKind[] = ['kill', 'power-loss', 'deploy', 'pause', 'partition', 'one-way-partition']
const RESTART_KINDS: readonly FaultKind[] = ['disk-error', 'disk-full', 'power-loss', 'crash-in-output', 'deploy']

interface Aim {
  readonly node: NodeId
  readonly atMs: Millis
  readonly when?: Moment
}

export function planDeployedRun({ scenario, seed, settings, choice }: PlanRequest): RunPlan {
  const random = independentStream(seed, 'edges')
  const lengthFactor = lengthFactorOf(chooserOf(seed))
  const endMs = settings.durationMs * lengthFactor
  const calmAtMs = Math.round(endMs * scenario.calmAt)
  const operations = planOperations(scenario, seed, settings)
  const whole = { ...subjectOf(scenario, seed, settings), calmAtMs, nemesis: choice.nemesis }
  const requests = operations.filter(({ atMs }) => atMs < calmAtMs).length
  const edges = new Edges(whole, random, requests, scenario.deployed!.moments)
  const tasks = operations.filter(({ input }) => Object(input)[ACTOR_FIELD] === OPERATOR)
  const entries = [
    ...Array.from({ length: random.pick(EPISODES) }, () => edges.drawEpisode()).flat(),
    ...edges.drawFailedStart(),
    ...(random.chance(CHANCE_OF_STOP_IN_REQUEST) ? edges.drawStopInRequest() : []),
    ...(lengthFactor > 1 ? edges.drawLongOutage() : []),
    ...(random.chance(CHANCE_OF_BLACKOUT) ? edges.drawBlackout() : []),
    ...(random.chance(CHANCE_OF_LOSS_AFTER_SUCCESS) ? edges.drawLossesAfterSuccess() : []),
    ...tasks.flatMap(({ atMs }) => (random.chance(CHANCE_OF_OUTAGE_AT_TASK) ? edges.drawOutageAround(atMs) : [])),
    ...drawSmallDisks(seed, withoutSpared(whole)),
  ]
  const faults = applyFaultModel(entries, withoutSpared(whole)).map((entry, index) => ({ ...entry, id: index + 1 }))
  const network = choice.nemesis?.length === 0 ? { ...scenario.network, loss: 0, duplication: 0 } : scenario.network
  const syncMs = random.pick(SYNC_MS)
  return {
    scenario: scenario.name,
    seed,
    luck: seed,
    settings,
    operations,
    network,
    syncMs,
    calmAtMs,
    endMs,
    faults: faults as Fault[],
  }
}

class Edges {
  private readonly subject: PlanSubject
  private readonly random: Random
  private readonly kinds: readonly FaultKind[]
  private readonly hosts: readonly NodeId[]
  private readonly spared: readonly NodeId[]
  /** The hosts that run a node from the beginning. */
  private readonly servers: readonly NodeId[]
  private readonly moments: readonly DeployedMoment[]

  constructor(whole: PlanSubject, random: Random, requests: number, ownMoments: readonly DeployedMoment[]) {
    const { nodes } = withoutSpared(whole)
    this.subject = whole
    this.random = random
    this.kinds = [...new Set(allowedKinds(whole))]
    this.hosts = nodes.map(({ id }) => id)
    this.spared = whole.nodes.map(({ id }) => id).filter((id) => !this.hosts.includes(id))
    this.servers = nodes.filter(({ role }) => role !== DESK_ROLE && role !== SPARE_ROLE).map(({ id }) => id)
    const request = { note: DEPLOYED_MOMENTS.request, count: Math.ceil(requests / 2), withinMs: REQUEST_MS }
    this.moments = [
      ...(requests > 0 ? [request, request] : []),
      { note: DEPLOYED_MOMENTS.start, count: this.servers.length + 2, withinMs: START_MS },
      { note: DEPLOYED_MOMENTS.command, count: 2, withinMs: 500 },
      { note: FILE_RENAMED, count: 12, withinMs: 5 },
      ...ownMoments,
    ]
  }

  /** One fault, and often a second one that strikes the restart after it. */
  drawEpisode(): readonly Unnumbered[] {
    const { random } = this
    if (this.servers.length === 0) return []
    const aim = this.drawAim()
    const [first] = this.strike(this.kinds, aim, drawScaled(random, ...SHORT_OUTAGE_MS))
    if (first === undefined) return []
    const downMs = 'restartAfterMs' in first ? first.restartAfterMs : undefined
    if (downMs === undefined || !random.chance(CHANCE_OF_STRIKING_RESTART)) return [first]
    if (random.chance(0.5)) return [first, ...this.failStart({ ...aim, atMs: toMicros(aim.atMs + downMs) })]
    const atMs = toMicros(aim.atMs + downMs + drawScaled(random, 1, START_MS))
    return [first, ...this.strike(this.only(RESTART_KINDS), { ...aim, atMs }, drawScaled(random, ...SHORT_OUTAGE_MS))]
  }

  /** Stops the process that is working on a request. Its last answers are the ones that most often lie. */
  drawStopInRequest(): readonly Unnumbered[] {
    const { random, spared: spares } = this
    const request = this.moments.find(({ note }) => note === DEPLOYED_MOMENTS.request)
    if (request === undefined) return []
    const when = { note: request.note, occurrence: random.integer(1, request.count), spares }
    const aim = { node: NOTED, atMs: toMicros(REQUEST_MS * random.float()), when }
    return this.strike(this.only(['deploy']), aim, drawScaled(random, ...SHORT_OUTAGE_MS))
  }

  /** Fails one file operation of a node's first start, or of a command. */
  drawFailedStart(): readonly Unnumbered[] {
    const { random, servers, spared: spares } = this
    if (servers.length > 0 && random.chance(0.6)) return this.failStart({ node: random.pick(servers), atMs: 0 })
    const when = { note: DEPLOYED_MOMENTS.command, occurrence: random.integer(1, 3), spares }
    return this.failStart({ node: NOTED, atMs: 0, when })
  }

  private failStart({ node, atMs, when }: Aim): readonly Unnumbered[] {
    if (!this.kinds.includes('disk-error') || atMs >= this.subject.calmAtMs) return []
    const call = this.random.integer(1, this.random.pick(CALLS_OF_A_START))
    return [{ ...failOneCall(node, atMs, call), ...(when && { when }) }]
  }

  /** Takes one or two servers away for most of the fault phase. */
  drawLongOutage(): readonly Unnumbered[] {
    const { random, servers } = this
    const { calmAtMs } = this.subject
    const nodes = new Set(
      servers.length === 0 ? [] : [random.pick(servers), ...(random.chance(0.5) ? [random.pick(servers)] : [])],
    )
    return [...nodes].flatMap((node) => {
      const atMs = toMicros(calmAtMs * 0.25 * random.float())
      return this.strike(this.only(OUTAGE_KINDS), { node, atMs }, toMicros(calmAtMs * (0.4 + 0.35 * random.float())))
    })
  }

  /** All hosts lose power at once, so that no replica can make up for what another did not sync. */
  drawBlackout(): readonly Unnumbered[] {
    const { random } = this
    if (this.servers.length === 0) return []
    const aim = this.drawAim()
    return this.hosts.flatMap((node) =>
      this.strike(this.only(['power-loss']), { ...aim, node }, drawScaled(random, 50, 500)),
    )
  }

  /** What a command has reported as done must be durable. */
  drawLossesAfterSuccess(): readonly Unnumbered[] {
    return Array.from({ length: STRUCK_SUCCESSES }, (_, index) => {
      const when = { note: DEPLOYED_MOMENTS.success, occurrence: index + 1, spares: this.spared }
      return this.strike(this.only(['power-loss']), { node: NOTED, atMs: 1, when }, 1)
    }).flat()
  }

  /** Cuts a server off from the others. The operator still reaches it, and must not trust what it knows. */
  drawOutageAround(taskAtMs: Millis): readonly Unnumbered[] {
    const { random, servers } = this
    if (servers.length < 2 || !this.kinds.includes('partition')) return []
    const node = random.pick(servers)
    const atMs = Math.max(0, taskAtMs - random.integer(...OUTAGE_AROUND_TASK_MS))
    const untilMs = taskAtMs + random.integer(...OUTAGE_AROUND_TASK_MS)
    return [{ kind: 'partition', atMs, forMs: untilMs - atMs, groups: [[node], servers.filter((id) => id !== node)] }]
  }

  private drawAim(): Aim {
    const { random, spared: spares } = this
    const node = random.pick(this.servers)
    const roll = random.float()
    if (roll < 0.15) return { node, atMs: toMicros(random.float() * this.subject.calmAtMs) }
    if (roll < 0.3) {
      const occurrence = Math.round(drawScaled(random, 1, MAX_AIMED_WRITE))
      return { node, atMs: drawScaled(random, 0.01, 5), when: { note: diskWriteBy(node), occurrence } }
    }
    const { note, count, withinMs } = random.pick(this.moments)
    const when = { note, occurrence: random.integer(1, count), spares }
    // A step on one host keeps the others busy too.
    return { node: random.chance(0.75) ? NOTED : node, atMs: drawScaled(random, withinMs / 60, withinMs), when }
  }

  private strike(kinds: readonly FaultKind[], { node, atMs, when }: Aim, forMs: Millis): readonly Unnumbered[] {
    if (when === undefined && atMs >= this.subject.calmAtMs) return []
    const fault = drawEdgeFault(kinds, { node, atMs, forMs, hosts: this.hosts, random: this.random })
    return fault === undefined ? [] : [{ ...fault, ...(when && { when }) }]
  }

  private only(kinds: readonly FaultKind[]): readonly FaultKind[] {
    return this.kinds.filter((kind) => kinds.includes(kind))
  }
}
