import type { FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { World } from '../../sim/world.ts'
import type { PlanSubject } from '../faults/draft.ts'
import { causesPermanentLoss } from '../faults/draw-members.ts'
import { applyFaultModel, offeredKinds } from '../faults/fault-menu.ts'
import { serversOf } from '../strategies/messages.ts'
import type { Frequencies } from './frequencies.ts'
import type { GrowingPlan } from './growing-plan.ts'
import { type Arena, drawFaultsOfMove, drawMove, type Move, type Target } from './moves.ts'
import { type Step, StepReader } from './steps.ts'

/** Candidates for the expected number of strikes in a run, and in each of its rules. */
const EXPECTED_STRIKES = [2, 4, 8]
/** Strikes cause recoveries, whose steps are rare and so attract further strikes. */
const MAX_STRIKES = 12
const CHANCE_OF_RULES = 0.3
const MAX_RULES = 4
/** The permanent faults that cost the cluster no server. */
const LASTING_CONDITIONS: ReadonlySet<FaultKind> = new Set(['small-disk', 'fragment-loss'])

/** The same move at each step with a trait, such as "isolate whoever becomes leader". */
interface Rule {
  readonly trait: number
  readonly move: Move
  readonly chance: number
}

export interface StrikerOptions {
  readonly growing: GrowingPlan
  /** The nodes with which the run begins, without those that the fault model spares. */
  readonly subject: PlanSubject
  readonly frequencies: Frequencies
  readonly timeoutMs: Millis
  /** How many servers may crash permanently. */
  readonly maxLost: number
  /** Counts the steps of this run. */
  readonly tally?: Frequencies | undefined
}

/** Watches a run, and strikes each step with a chance that is inverse to the frequency of its kind. */
export class Striker {
  private readonly world: World
  private readonly options: StrikerOptions
  private readonly arena: Arena
  /** A node that is added during the run is struck if the run began with others of its role. */
  private readonly struckRoles: ReadonlySet<string>
  private readonly chanceOf: (step: Step) => number
  private readonly rules: readonly Rule[]
  private strikes = 0

  constructor(world: World, options: StrikerOptions) {
    const { growing, subject, frequencies, timeoutMs } = options
    const { seed, calmAtMs, endMs } = growing.plan
    const random = independentStream(seed, 'strikes')
    this.world = world
    this.options = options
    this.arena = {
      random,
      kinds: offeredKinds(subject),
      timeoutMs,
      maxDelayMs: Math.min(subject.menu.bounds?.outageMs ?? Infinity, endMs - calmAtMs),
      calmAtMs,
      mayLose: (node) => this.mayLose(node),
    }
    this.struckRoles = new Set(subject.nodes.map(({ role }) => role).filter((role) => role !== 'client'))
    this.chanceOf = frequencies.chancesOfKinds(random.pick(EXPECTED_STRIKES))
    this.rules = random.chance(CHANCE_OF_RULES) ? this.drawRules() : []
  }

  /** Call before the first event of the run. */
  watch(): void {
    this.world.stepObserver = new StepReader(this.world, (step) => this.consider(step))
  }

  private drawRules(): readonly Rule[] {
    const { frequencies } = this.options
    const { random } = this.arena
    const traits = frequencies.listTraits()
    return Array.from({ length: random.integer(1, MAX_RULES) }).flatMap(() => {
      const move = drawMove(this.arena)
      if (move === undefined || traits.length === 0) return []
      const trait = random.pick(traits)
      return [{ trait, move, chance: frequencies.chanceOfTrait(trait, random.pick(EXPECTED_STRIKES)) }]
    })
  }

  private consider(step: Step): void {
    if (!this.struckRoles.has(step.node.role)) return
    this.options.tally?.count(step)
    const move = this.strikes < MAX_STRIKES ? this.chooseMove(step) : undefined
    if (move !== undefined) this.strike(step, move)
  }

  private chooseMove(step: Step): Move | undefined {
    const { random } = this.arena
    for (const { trait, move, chance } of this.rules)
      if (step.traits.includes(trait) && random.chance(chance)) return move
    return random.chance(this.chanceOf(step)) ? drawMove(this.arena) : undefined
  }

  private strike(step: Step, move: Move): void {
    const { world } = this
    const { growing, subject } = this.options
    // The targets include the nodes that have joined, and none that the fault model spares.
    const nodes = world.nodes.filter(({ role }) => subject.nodes.some((first) => first.role === role))
    const drawn = drawFaultsOfMove(this.arena, move, this.describeTarget(step, nodes))
    const allowed = applyFaultModel(drawn, { ...subject, nodes })
    for (const fault of growing.add(allowed, world.nowMs)) world.faultDriver.extendPlan(fault)
    this.strikes++
  }

  private describeTarget({ node, sender, receivers, hasSynced }: Step, nodes: readonly SimulatedNode[]): Target {
    const { syncMs, network } = this.options.growing.plan
    const members = nodes.filter(({ role }) => this.struckRoles.has(role))
    const peers = members.filter((peer) => peer !== node)
    const { sparedRoles = [] } = this.options.subject.menu
    const isRequest = sender !== undefined && !members.includes(sender) && !sparedRoles.includes(sender.role)
    return {
      node: node.id,
      nowMs: this.world.nowMs,
      outputMs: (hasSynced ? syncMs[1] : 0) + network.latencyMs[1],
      requesters: isRequest ? [sender.id] : [],
      senders: idsOf(peers.filter((peer) => peer === sender)),
      receivers: idsOf(peers.filter(({ index }) => receivers.includes(index))),
      rivals: idsOf(peers.filter(({ role }) => role === node.role)),
      members: idsOf(members),
      clients: idsOf(nodes.filter(({ role }) => role === 'client')),
    }
  }

  /** The limit is a share of the first servers, so those that join are never lost. */
  private mayLose(node: NodeId): boolean {
    const { growing, subject, maxLost } = this.options
    const losses = growing.plan.faults.filter(
      (fault) => causesPermanentLoss(fault) && !LASTING_CONDITIONS.has(fault.kind),
    )
    return serversOf(subject).includes(node) && losses.length < maxLost
  }
}

function idsOf(nodes: readonly SimulatedNode[]): readonly NodeId[] {
  return nodes.map(({ id }) => id)
}
