import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Random } from '../../sim/machine/machine.ts'
import { draw, seedKey } from '../../sim/random/mix.ts'
import { withoutLuck } from '../../sim/network/network-options.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { Violation } from '../../checks/verdict.ts'
import { listChoices } from './choices.ts'
import { plainPlan } from './plain-plan.ts'
import { hasFingerprint } from '../run/fingerprint.ts'
import { executeRun } from '../run/run.ts'
import { operationCount, type RunPlan, type RunResult, type Shrunk } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { minimize } from './minimize.ts'
import { earlier, fewOf, type Ground, lastOf, namedOperations, smallerPlan } from './moves.ts'
import { Storms } from './other-storms.ts'
import { dropFaultsFirst, tradeFaults } from './program-steps.ts'
import { toMicros } from './retime.ts'
import { simplerFaults } from './simpler.ts'
import { Smallest, withoutRest } from './smallest.ts'
import { coarseWeight, isChance, planWeight } from './weight.ts'

export interface ShrinkOptions {
  /** Runs it may take, most of them of plans that are small by then: 6,000 unless said, and more while many faults are left. */
  readonly maxReplays?: number
  /** The kinds of faults that the sweep was asked for, in the place of the scenario's. */
  readonly nemesis?: readonly FaultKind[] | undefined
  readonly onProgress?: (replays: number) => void
}

const MAX_REPLAYS = 6000
/** In events and worlds: about as much as 400 runs of five servers for ten virtual seconds, for each of two steps. */
const MAX_COST = 2_000_000
/** The search ends when it has found nothing smaller for this long, times what is left: much is worth more patience. */
const PATIENCE_COST = 300_000
const PATIENCE_REPLAYS = 600
/** How many plans that are as small as the smallest the search goes on from beside it. */
const OTHER_BASES = 6
/** How often the search begins anew from a few of all faults: mostly, as long as runs of what is left are long. */
const ANEW = 0.3
const ANEW_FROM_MUCH = 0.8
const MANY_EVENTS = 800
const FEW_FAULTS = 3
const FEW_OPERATIONS = 6
/** Other luck needs a little more time to come to the same point. */
const MORE_MS = [100, 500, 1500] as const
/** How often a candidate keeps the luck that the smallest has. */
const KEEP_LUCK = 0.25
/** How much before the violation is tried by itself. */
const LAST_MS = [800, 1600, 3200] as const
const LUCKS_PER_FAULT = 12
const OTHER_LUCKS = 20
/** The same two for a failure of Node.js programs that is already small. */
const QUICK_LUCKS_PER_FAULT = 2
const QUICK_OTHER_LUCKS = 5
/** Of the seeds that show a failure, so many are shrunk at most. */
const MOST_SEEDS = 3
/** It begins again from another storm once for each of these, while more faults than that are left. */
const RESTARTS_ABOVE_FAULTS = [3, 3, 3, 6, 6, 6, 6] as const

/**
 * Makes a failure small: faults, operations, nodes, length and luck together, keeping its fingerprint. First it takes
 * away what the very run does not need (delta debugging), then it searches among smaller plans: with fewer of
 * everything, closer together, one fault in the place of several, and other luck.
 */
export function shrinkFailure(
  scenario: Scenario,
  plan: RunPlan,
  fingerprint: string,
  options: ShrinkOptions = {},
): Shrunk {
  return new Shrinker(scenario, plan, fingerprint, options).shrink()
}

/**
 * Makes a failure small that several seeds of a sweep show: shrinks one after the other, the shortest runs first,
 * until one ends with a few faults and operations, and gives the smallest. Seeds that do not show it (under another `wire`, say) are passed over;
 * undefined where none does.
 */
export function shrinkAmong(
  scenario: Scenario,
  plans: Iterable<RunPlan>,
  fingerprint: string,
  options: ShrinkOptions = {},
): Shrunk | undefined {
  const failing = [...plans].flatMap((plan) => {
    const { violations, events } = executeRun(scenario, plan)
    const first = violations[0]
    if (first?.wholeRun === true) return []
    return first !== undefined && hasFingerprint(scenario.name, first, fingerprint) ? [{ plan, events }] : []
  })
  let smallest: Shrunk | undefined
  for (const { plan } of failing.sort((a, b) => a.events - b.events).slice(0, MOST_SEEDS)) {
    const shrunk = shrinkFailure(scenario, plan, fingerprint, options)
    if (smallest === undefined || sizeOf(shrunk) < sizeOf(smallest)) smallest = shrunk
    if (isSmall(smallest)) break
  }
  return smallest
}

function isSmall({ plan, result }: Base): boolean {
  return plan.faults.length <= FEW_FAULTS && operationCount(result) <= FEW_OPERATIONS
}

function sizeOf({ plan, result }: Shrunk): number {
  return 2 * plan.faults.length + operationCount(result)
}

/** A failing plan to look for smaller ones from. */
interface Base {
  readonly plan: RunPlan
  readonly result: RunResult
}

class Shrinker {
  private readonly scenario: Scenario
  private readonly drawn: Base
  private readonly maxReplays: number
  private original: RunPlan
  private violation: Violation
  private readonly smallest: Smallest
  private readonly random: Random
  private lucks = 0

  constructor(scenario: Scenario, plan: RunPlan, fingerprint: string, options: ShrinkOptions) {
    this.scenario = scenario
    this.random = independentStream(plan.seed, 'shrink')
    const budget = { maxReplays: options.maxReplays ?? MAX_REPLAYS, maxCost: 2 * MAX_COST }
    this.smallest = new Smallest(scenario, plan, fingerprint, budget, options.nemesis, options.onProgress)
    this.maxReplays = options.maxReplays ?? Infinity
    this.drawn = { plan, result: this.smallest.result }
    this.original = plainPlan(plan, this.smallest.result)
    this.violation = this.smallest.result.violations[0]!
  }

  shrink(): Shrunk {
    const { smallest } = this
    const before = sizesOf(smallest.plan, smallest.result)
    if (this.violation.wholeRun === true) {
      const { plan } = smallest
      return { plan, result: executeRun(this.scenario, plan, { trace: true }), replays: 0, before, required: [] }
    }
    // The faults of a script are scheduling choices, so its plan has nothing else to remove.
    const isScripted = this.scenario.scripted === true
    if (!isScripted) this.reducePlan()
    if (this.isSeeded) listChoices(this.scenario, smallest, isScripted)
    const result = executeRun(this.scenario, smallest.plan, { trace: true })
    const required = isScripted ? [] : this.required()
    return { plan: smallest.plan, result, replays: smallest.replays, before, required }
  }

  private reducePlan(): void {
    const { smallest } = this
    if (this.original !== smallest.plan) smallest.acceptSimpler(this.original)
    this.reduce()
    const storms = new Storms(this.drawn.plan, this.groundOf(this.drawn.result))
    for (const mostFaults of RESTARTS_ABOVE_FAULTS) {
      if (smallest.plan.faults.length <= mostFaults) break
      this.restart(storms)
      storms.widen()
    }
  }

  /** Whether the smallest run has programs that draw scheduling choices. */
  private get isSeeded(): boolean {
    const { plan, hasPrograms } = this.smallest
    return hasPrograms && (plan.scheduling ?? 'seeded') === 'seeded'
  }

  /** Replays of programs are expensive, so a failure that is already easy to read gets only a few more. */
  private get isQuick(): boolean {
    return this.smallest.hasPrograms && isSmall(this.smallest)
  }

  private get lucksPerFault(): number {
    return this.isQuick ? QUICK_LUCKS_PER_FAULT : LUCKS_PER_FAULT
  }

  private reduce(): void {
    const { smallest } = this
    const trade = (): void => {
      if (this.isQuick) tradeFaults(smallest, this.original, (plan) => this.withOtherLuck(plan))
    }
    if (smallest.hasPrograms) {
      dropFaultsFirst(smallest, MAX_COST / 2)
      this.takeAway()
      trade()
    }
    if (!this.isQuick) this.onlyTheLast()
    this.takeAway()
    this.bringForward()
    this.search()
    trade()
    this.bringForward()
    this.settle()
  }

  /** Looks for the same failure in a small storm and reduces that; where there is none, goes on with what it has. */
  private restart(storms: Storms): void {
    const { smallest } = this
    const { plan, result } = smallest
    this.allowMore(MAX_COST)
    while (!smallest.spent) {
      const storm = storms.next()
      const outcome = smallest.restartFrom({ ...storm, luck: this.luck() })
      if (outcome === 'restarted') break
      if (outcome === 'near miss') storms.cameNear(storm)
    }
    this.original = smallest.plan
    this.violation = smallest.result.violations[0]!
    this.allowMore(MAX_COST)
    this.reduce()
    const more = smallest.plan.faults.length - plan.faults.length || this.weight - coarseWeight(plan, result)
    if (more > 0) Object.assign(smallest, { plan, result })
  }

  private allowMore(cost: number): void {
    const { smallest } = this
    smallest.budget = {
      maxReplays: Math.min(this.maxReplays, smallest.replays + MAX_REPLAYS),
      maxCost: smallest.cost + cost,
    }
  }

  /** Only what happened shortly before the violation, from the start: where that does with other luck, all is easier. */
  private onlyTheLast(): void {
    const { smallest } = this
    for (const lastMs of LAST_MS) {
      const plan = lastOf(this.original, this.violation.atMs - lastMs)
      if (plan === undefined) continue
      for (let count = 0; count < LUCKS_PER_FAULT; count++) {
        if (smallest.accept(this.withOtherLuck(plan))) return
      }
    }
  }

  /** Takes away what this very run does not need, with the luck it has. */
  private takeAway(): void {
    const { smallest } = this
    const untilCost = (smallest.cost + smallest.budget.maxCost) / 2
    const enough = (): boolean => smallest.cost > untilCost
    const quiet = withoutLuck(smallest.plan.network)
    const named = namedOperations(smallest.result)
    smallest.accept({
      ...smallest.plan,
      network: quiet,
      operations: smallest.plan.operations.filter(({ id }) => named.has(id)),
    })
    smallest.accept({ ...smallest.plan, network: quiet })
    smallest.accept({ ...smallest.plan, operations: smallest.plan.operations.filter(({ id }) => named.has(id)) })
    // Large parts of both first, as the runs become shorter by it.
    for (const share of [1 / 8, 0]) {
      const { faults, operations } = smallest.plan
      minimize(
        faults,
        (kept) => !enough() && smallest.accept({ ...smallest.plan, faults: kept }),
        chunkOf(faults, share),
      )
      minimize(
        operations,
        (kept) => !enough() && smallest.accept({ ...smallest.plan, operations: kept }),
        chunkOf(operations, share),
      )
    }
  }

  /** Lets the first fault or operation come soon after the start: shorter runs are read, and tried, faster. */
  private bringForward(): void {
    const { smallest } = this
    for (let count = 0; count < this.lucksPerFault; count++) {
      const plan = earlier(smallest.plan, this.groundOf(smallest.result))
      if (plan === undefined) return
      smallest.accept(this.withOtherLuck(plan))
    }
  }

  /**
   * Looks among smaller plans for one that fails in the same way, until it finds none for a while. It goes on from the smallest and from others as small, as some of them fail with more lucks.
   */
  private search(): void {
    const { smallest } = this
    const untilCost = smallest.cost + MAX_COST
    let since = { cost: smallest.cost, replays: smallest.replays, weight: this.weight }
    const tired = (): boolean =>
      smallest.cost - since.cost > PATIENCE_COST * this.left ||
      smallest.replays - since.replays > (this.isQuick ? this.left : PATIENCE_REPLAYS) * this.left
    let others: readonly Base[] = []
    // Steps that do not apply cost nothing, so they are counted as well.
    for (
      let step = 0;
      step < 4 * MAX_REPLAYS && !smallest.spent && smallest.cost < untilCost && !tired() && !this.isLeast;
      step++
    ) {
      const candidate = this.candidate(others)
      if (candidate === undefined || planWeight(candidate) >= smallest.weight) continue
      const plan = this.withOtherLuck(candidate)
      const result = smallest.tryOut(plan)
      if (result === undefined) continue
      others = this.asSmall([...others, { plan: withoutRest(plan, result), result }])
      if (this.weight < since.weight) since = { cost: smallest.cost, replays: smallest.replays, weight: this.weight }
    }
  }

  private asSmall(bases: readonly Base[]): readonly Base[] {
    return bases.filter(({ plan, result }) => coarseWeight(plan, result) <= this.weight).slice(-OTHER_BASES)
  }

  private candidate(others: readonly Base[]): RunPlan | undefined {
    const { smallest, random } = this
    const { plan, result } =
      others.length > 0 && random.chance(0.5) ? random.pick(others) : { plan: smallest.plan, result: smallest.result }
    const ground = this.groundOf(result)
    const anew = result.events > MANY_EVENTS ? ANEW_FROM_MUCH : ANEW
    if (plan.faults.length < 2 || !random.chance(anew)) return smallerPlan(plan, ground)
    const most = {
      faults: Math.min(FEW_FAULTS, Math.max(0, plan.faults.length - 1)),
      operations: Math.min(2 * FEW_OPERATIONS, operationCount(result)),
    }
    return random.chance(0.5)
      ? fewOf(this.original, this.violation, most, ground)
      : fewOf(plan, result.violations[0]!, most, ground)
  }

  private groundOf(result: RunResult): Ground {
    return { scenario: this.scenario, offer: this.smallest.offer, result, random: this.random }
  }

  private get weight(): number {
    return coarseWeight(this.smallest.plan, this.smallest.result)
  }

  /** How much there is that may still be taken away, one more than nothing. */
  private get left(): number {
    const { plan, result } = this.smallest
    return 1 + plan.faults.length + operationCount(result) / 2
  }

  private withOtherLuck(plan: RunPlan): RunPlan {
    if (this.random.chance(KEEP_LUCK)) return plan
    const endMs = plan.endMs >= plan.settings.durationMs ? plan.endMs : toMicros(plan.endMs + this.random.pick(MORE_MS))
    return { ...plan, forks: undefined, luck: this.luck(), endMs }
  }

  /** Nothing can be taken away any more. */
  private get isLeast(): boolean {
    const { plan, result } = this.smallest
    // Delta debugging has already tried every single removal.
    if (this.isQuick && plan.faults.length <= 1 && operationCount(result) <= 3 && plan.settings.nodes <= 3) return true
    const isSmallCluster = plan.settings.nodes <= 3 || this.scenario.nodesAreGiven === true
    return plan.faults.length === 0 && operationCount(result) === 0 && isSmallCluster
  }

  /** The last touches: without one thing each and with other luck, with rounder and shorter values, without chance. */
  private settle(): void {
    const { smallest } = this
    for (const fault of smallest.plan.faults) {
      const faults = smallest.plan.faults.filter((other) => other !== fault)
      for (let count = 0; count < this.lucksPerFault; count++) {
        if (smallest.accept(this.withOtherLuck({ ...smallest.plan, faults }))) break
      }
    }
    this.simplerValues()
    this.writeDownChance()
  }

  /** Rounder numbers and shorter faults. */
  private simplerValues(): void {
    const { smallest } = this
    for (const { id } of smallest.plan.faults) {
      const fault = smallest.plan.faults.find((one) => one.id === id)
      if (fault === undefined) continue
      for (const simpler of simplerFaults(fault)) {
        const faults = smallest.plan.faults.map((one) => (one === fault ? simpler : one))
        if (smallest.acceptSimpler({ ...smallest.plan, faults })) break
      }
    }
  }

  /**
   * Puts what chance did to single messages in the place of the chance, where few of them matter. Also that of the network
   * itself, which no report lists: a failure that needs a lost message would seem to need no fault.
   */
  private writeDownChance(): void {
    const { plan } = this.smallest
    const { network } = plan
    const isNoisy = network.loss > 0 || network.duplication > 0
    if (isNoisy && this.writeDownOn({ ...network, loss: 0, duplication: 0 })) return
    if (plan.faults.some(isChance)) this.writeDownOn(network)
  }

  private writeDownOn(network: RunPlan['network']): boolean {
    const { scenario, smallest } = this
    const { plan } = smallest
    const recorded = executeRun(scenario, plan, { recordFates: true }).messageFaults ?? []
    const staged = plan.faults.filter((fault) => !isChance(fault))
    const planWith = (left: readonly Fault[]): RunPlan => ({ ...plan, network, faults: [...staged, ...left] })
    const shows = (left: readonly Fault[]): boolean => smallest.shows(executeRun(scenario, planWith(left)))
    return shows(recorded) && smallest.acceptSimpler(planWith(minimize(recorded, shows)))
  }

  private luck(): number {
    return draw(seedKey(this.original.seed), 1000 + this.lucks++)
  }

  /** How many runs with other luck pass without each fault that is left. */
  private required(): Shrunk['required'] {
    const { plan } = this.smallest
    const runs = this.isQuick ? QUICK_OTHER_LUCKS : OTHER_LUCKS
    return plan.faults.map((fault) => {
      const without = { ...plan, faults: plan.faults.filter((other) => other !== fault) }
      let pass = 0
      for (let index = 0; index < runs; index++) {
        const luck = index === 0 ? plan.luck : this.luck()
        if (!this.smallest.shows(executeRun(this.scenario, { ...without, luck }))) pass++
      }
      return { fault: fault.id, pass, of: runs }
    })
  }
}

function chunkOf(items: readonly unknown[], share: number): number {
  return Math.max(1, Math.floor(items.length * share))
}

function sizesOf(plan: RunPlan, result: RunResult): Shrunk['before'] {
  return {
    faults: plan.faults.length + (result.messageFaults?.length ?? 0),
    operations: operationCount(result),
    nodes: plan.settings.nodes,
    events: result.events,
  }
}
