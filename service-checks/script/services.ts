import { stripVTControlCharacters } from 'node:util'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Endpoint } from '../../sim/network/endpoint.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { draw, mixText } from '../../sim/random/mix.ts'
import { mustPass, oneOf } from '../../sim/validation/checked.ts'
import type { World } from '../../sim/world.ts'
import type { ServicePlan } from './service-plan.ts'
import { lastOutput } from './failures.ts'
import { BODY_OBJECTS_ADVICE } from '../../explore/scenario/async-nodes.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

/** A program that runs for this long without listening is taken for a worker. */
const PORTLESS_AFTER_US = 3_000_000
/** The supervisor backs off from a service that keeps exiting, as real ones do. That also keeps a crash loop cheap. */
const FIRST_RESTART_MS = 100
const MAX_RESTART_MS = 20_000
const BACKOFF_WINDOW_US = 120_000_000

/** One process of a service. */
export interface Replica {
  readonly plan: ServicePlan
  readonly node: SimulatedNode
  /** The kind of process, as determined during its first start. */
  kind: 'server' | 'worker' | undefined
  /** The start that the following fields describe. */
  incarnation: number
  startedUs: number
  hasPrintedReady: boolean
  readLines: number
}

/** The services of one run: start order, readiness and load balancing. */
export class Services {
  readonly replicas: readonly Replica[]
  /** Chooses the replica for each connection to a service, instead of the seed. */
  chooseReplica: ((service: string) => number) | undefined
  private readonly world: World
  private readonly waiting: Set<Replica>
  private startsInTurn = false
  private readonly routed = new Map<string, number>()

  constructor(world: World, plans: readonly ServicePlan[]) {
    this.world = world
    const unstarted = { kind: undefined, incarnation: 0, startedUs: 0, hasPrintedReady: false, readLines: 0 }
    this.replicas = plans.flatMap((plan) => plan.nodes.map((id) => ({ plan, node: world.node(id), ...unstarted })))
    this.waiting = new Set(this.replicas.filter(({ plan }) => plan.dependsOn.length > 0))
    for (const { node } of this.waiting) node.lost = true
  }

  /** Makes each replica wait until the previous one of its service is ready. Call it before the run starts. */
  startInTurn(): void {
    this.startsInTurn = true
    for (const replica of this.replicas) {
      if (this.predecessorOf(replica) === undefined) continue
      this.waiting.add(replica)
      replica.node.lost = true
    }
  }

  /** The replicas of a service, or one replica. Throws if the name is neither. */
  named(name: string): readonly Replica[] {
    const names = new Set(this.replicas.flatMap(({ plan, node }) => [plan.name, node.id]))
    if (names.size === 0)
      throw new UsageError(
        'bad-option',
        `There is no service "${name}", because this test has no services. ${BODY_OBJECTS_ADVICE}`,
      )
    mustPass(oneOf([...names]), name, 'bad-option', 'the name of the service')
    return this.replicas.filter(({ plan, node }) => plan.name === name || node.id === name)
  }

  planOf({ index }: Endpoint): ServicePlan | undefined {
    return this.replicas.find(({ node }) => node.index === index)?.plan
  }

  /** Undefined unless the service is a read replica. */
  primaryOf(service: string): string | undefined {
    return this.replicas.find(({ plan }) => plan.name === service)?.plan.primary
  }

  /** The service to which a replica belongs. */
  nameOf(node: Endpoint): string {
    return this.planOf(node)?.name ?? node.id
  }

  /** Balances connections like a Kubernetes service, which avoids replicas that are down or shutting down. */
  route(from: Endpoint, host: NodeId, port: number): NodeId {
    if (this.world.find(host) !== undefined) return host
    const all = this.named(host).map(({ node }) => node)
    const listening = all.filter((node) => this.world.kernels.connections.isListening(node, port))
    const pool = [listening.filter(({ deploy }) => deploy === undefined), listening].find(({ length }) => length) ?? all
    if (this.chooseReplica !== undefined && this.planOf(all[0]!)!.provider === undefined)
      return pool[this.chooseReplica(host) % pool.length]!.id
    const key = `${from.id} ${host}`
    const count = this.routed.get(key) ?? 0
    this.routed.set(key, count + 1)
    return pool[draw(mixText(this.world.seed, key), count) % pool.length]!.id
  }

  start({ node }: Replica): void {
    node.lost = false
    node.ended = false
    node.exitReason = undefined
    // `cause` seeds the process, so it must differ between starts or random numbers would repeat.
    if (!node.up) this.world.processes.startIn(node, 0, { cause: -1 - node.incarnation, disk: 'kept' })
  }

  /** Call this after every event. */
  update(): void {
    for (const replica of this.replicas) this.follow(replica)
    for (const replica of this.waiting) {
      if (!replica.plan.dependsOn.every((name) => this.named(name).every((other) => this.isReady(other)))) continue
      const predecessor = this.predecessorOf(replica)
      if (predecessor !== undefined && !this.isReady(predecessor)) continue
      this.waiting.delete(replica)
      this.start(replica)
    }
  }

  /** The next time at which a service can become ready without an event. */
  get nextChangeUs(): number {
    let atUs = Infinity
    for (const replica of this.replicas)
      if (mayBeWorker(replica)) atUs = Math.min(atUs, replica.startedUs + PORTLESS_AFTER_US)
    return atUs
  }

  isReady({ plan: { ready }, node, kind, hasPrintedReady }: Replica): boolean {
    if (node.exitReason !== undefined)
      return typeof ready !== 'number' && (typeof ready !== 'object' || hasPrintedReady)
    if (!node.up || node.deploy !== undefined || ready === 'exit') return false
    if (typeof ready === 'object') return hasPrintedReady
    return kind === 'worker' || this.world.kernels.connections.isListening(node, ready)
  }

  /** Why a replica is not serving, and the last lines that it printed. */
  explain(replica: Replica): readonly string[] {
    const { node, plan } = replica
    if (this.waiting.has(replica)) return [`${node.id} is waiting for ${plan.dependsOn.join(', ')}.`]
    const exit = node.exitReason ?? [...this.world.processes.stops].reverse().find((stop) => stop.node === node)?.reason
    const state = exit === undefined ? `has not ${awaitedOf(plan)}` : `exited (${exit})`
    return [
      `${node.id} ${state}.`,
      ...lastOutput(node.id, node.output),
      ...(plan.lacksEnvFile ? ["Your .env file is not loaded unless you set envFile: '.env'."] : []),
    ]
  }

  private predecessorOf({ plan, node }: Replica): Replica | undefined {
    if (!this.startsInTurn) return undefined
    const previous = plan.nodes[plan.nodes.indexOf(node.id) - 1]
    return this.replicas.find((replica) => replica.node.id === previous)
  }

  private follow(replica: Replica): void {
    const { node, plan } = replica
    const { nowUs, kernels } = this.world
    if (replica.incarnation !== node.incarnation) {
      const recent = this.world.processes.stops.filter(
        (stop) => stop.node === node && stop.atUs > nowUs - BACKOFF_WINDOW_US,
      )
      node.restartAfterMs = Math.min(MAX_RESTART_MS, FIRST_RESTART_MS * 2 ** recent.length)
      Object.assign(replica, { incarnation: node.incarnation, startedUs: nowUs, hasPrintedReady: false })
    }
    if (replica.kind !== 'server' && kernels.connections.isListening(node)) replica.kind = 'server'
    if (mayBeWorker(replica) && nowUs >= replica.startedUs + PORTLESS_AFTER_US) replica.kind = 'worker'
    if (typeof plan.ready !== 'object') return
    for (const line of node.output.slice(replica.readLines))
      replica.hasPrintedReady ||= stripVTControlCharacters(line).search(plan.ready) >= 0
    replica.readLines = node.output.length
  }
}

function mayBeWorker({ plan, node, kind }: Replica): boolean {
  return kind === undefined && node.up && plan.ready === undefined && plan.provider === undefined
}

function awaitedOf({ ready }: ServicePlan): string {
  if (typeof ready === 'object') return `printed a line that matches ${ready}`
  return ready === 'exit' ? 'exited' : `listened on ${ready === undefined ? 'a port' : `port ${ready}`}`
}
