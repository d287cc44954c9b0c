import type { BoundedProperty } from '../../../checks/bounded.ts'
import { independentStream } from '../../../sim/random/random.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import type { World } from '../../../sim/world.ts'
import type { RunPlan } from '../../result.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { OUTSIDE_ROLE } from '../../scenario/system-scenario.ts'
import { describeSpan } from './growth-words.ts'
import { type Growth, NodeGauge, PERIODS, type Rule } from './node-gauge.ts'
import { SAMPLES } from './part.ts'

const DEFAULT_MAX_EVENTS = 2_000_000
/** The start of a run may use this share of its events early. A run that is too busy is stopped soon after it. */
const EARLY_SHARE = 1 / 8
/** Clients and fakes grow by design, because they keep what the checks need, such as each answer. */
const UNMEASURED_ROLES: ReadonlySet<string> = new Set(['client', OUTSIDE_ROLE])

/** Measures the nodes throughout a long run. */
export class GrowthWatch {
  /** One in each equal period, at a random place: a fixed interval could make a saw-tooth look like a slope. */
  readonly sampleTimesMs: readonly number[]
  private readonly world: World
  private readonly plan: RunPlan
  private readonly property: BoundedProperty
  private readonly maxEvents: number
  private readonly gauges = new Map<SimulatedNode, NodeGauge>()

  /** `lengthFactor` says how many times longer the run is than the property asks. */
  constructor(world: World, plan: RunPlan, property: BoundedProperty, lengthFactor: number) {
    this.world = world
    this.plan = plan
    this.property = property
    this.maxEvents = lengthFactor * (property.maxEvents ?? DEFAULT_MAX_EVENTS)
    const random = independentStream(plan.seed, 'samples')
    const timeOf = (sample: number): number => Math.floor(((sample + random.float()) / SAMPLES) * plan.endMs)
    this.sampleTimesMs = Array.from({ length: SAMPLES }, (_, sample) => timeOf(sample))
    const { roles, ignore = [] } = property
    for (const node of world.nodes)
      if (roles?.includes(node.role) ?? !UNMEASURED_ROLES.has(node.role))
        this.gauges.set(node, new NodeGauge(node, ignore))
    world.delivery.onMessage = (node, message) => this.gauges.get(node)?.sent(message, this.period)
  }

  private get period(): number {
    return Math.min(PERIODS - 1, Math.floor((this.world.nowMs / this.plan.endMs) * PERIODS))
  }

  measure(sample: number): void {
    for (const gauge of this.gauges.values()) gauge.measure(sample)
  }

  listGrowth(rule: Rule): readonly Growth[] {
    return [...this.gauges.values()].flatMap((gauge) => gauge.listGrowth(rule))
  }

  /** Says so if the run would need too many events at its pace so far. */
  describeExcess(): string | undefined {
    const { hash, nowMs } = this.world
    if (hash.events <= this.maxEvents * Math.max(EARLY_SHARE, nowMs / this.plan.endMs)) return undefined
    return (
      `"bounded" was not checked: a long run needed ${hash.events} events for ${describeSpan(nowMs)} of its ${describeSpan(this.plan.endMs)}. ` +
      'Multiply the intervals of heartbeats and polls by timeoutFactor, or give bounded(…) a shorter durationMs or a higher maxEvents'
    )
  }

  /** Says so if the run has not kept its nodes under a steady load. Nothing grows in a system that does nothing. */
  describeGap({ evidence }: Scenario): string | undefined {
    const unknownRole = this.property.roles?.find((role) => this.world.nodes.every((node) => node.role !== role))
    if (unknownRole !== undefined) return `"bounded" names the role "${unknownRole}", which no node has`
    if (this.gauges.size === 0) return '"bounded" found no node to measure. Give it the roles'
    if (!this.gauges.keys().some(({ up }) => up))
      return '"bounded" needs running nodes, but all had exited by the end of a long run'
    const { operations, endMs } = this.plan
    if (operations.length === 0) return undefined
    const quarterOf = (atMs: number): number => Math.min(3, Math.floor((4 * atMs) / endMs))
    const succeeded = this.world.history.operations.filter(({ outcome }) => outcome === 'ok')
    for (let quarter = 0; quarter < 4; quarter++) {
      const planned = operations.filter(({ atMs }) => quarterOf(atMs) === quarter).length
      const ok = succeeded.filter(({ invokedAtMs }) => quarterOf(invokedAtMs) === quarter).length
      const lacks = `"bounded" needs a steady load, but in quarter ${quarter + 1} of a long run`
      if (planned === 0) return `${lacks} the workload has no operation. Spread the operations over durationMs`
      if (ok < evidence * planned) return `${lacks} only ${ok} of ${planned} operations succeeded`
    }
    return undefined
  }
}
