import type { Violation } from '../../checks/verdict.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { type Bounds, defaultBounds, type SearchLimit } from './bounds.ts'
import { FingerprintTable } from './fingerprints/fingerprint-table.ts'
import { MAX_INTERCHANGEABLE } from './fingerprints/symmetry.ts'
import type { Row } from './parts/parts.ts'
import { Rows } from './parts/rows.ts'
import { planOfPath } from './plan-of-path.ts'
import type { ExhaustiveResult, SearchMonitor, SearchStop } from './result.ts'
import { SleepSets } from './sleep-sets.ts'
import type { Action } from './steps/action.ts'
import type { Step } from './steps/step.ts'
import { originOf, type SmallSystem } from './system.ts'
import { type Branch, type Outcome, SmallWorld } from './world.ts'
import { KnownFailures } from './known-failures.ts'

/** Explores every state within the bounds, breadth first, so a counterexample is as short as possible. */
export function exploreAll(
  system: SmallSystem,
  bounds: Partial<Bounds> = {},
  monitor?: SearchMonitor,
): ExhaustiveResult {
  const all = { ...defaultBounds, ...bounds }
  validateBounds(system, all)
  // First leave disks out of the state where possible. Start again if a handler turns out to read its disk.
  const search = (includesAllDisks: boolean): ExhaustiveResult | undefined =>
    new Search(new SmallWorld(system, all, includesAllDisks), all, monitor).run()
  return search(false) ?? search(true)!
}

function validateBounds({ nodes, role = 'server' }: SmallSystem, { symmetry, partialOrder }: Bounds): void {
  if (symmetry && partialOrder)
    throw new UsageError('bad-bounds', 'Symmetry and partial-order reduction cannot be combined. Choose one of them.')
  const members = nodes.filter((node) => node.role === role).length
  if (symmetry && members > MAX_INTERCHANGEABLE)
    throw new UsageError(
      'bad-bounds',
      `Symmetry reduction supports at most ${MAX_INTERCHANGEABLE} nodes, but ${members} have the role ${role}. Use fewer nodes or turn it off.`,
    )
}

/** The columns of an edge: the number of the state that it leaves, the id of its action, and the index of its branch. */
const PARENT = 0
const ACTION = 1
const BRANCH = 2
const EDGE_WIDTH = 3
/** The parent of an initial state, whose branch is its index among them. */
const NO_PARENT = -1

/** The monitor is called after this many states or handler calls. Handlers can be slow, and can allocate much. */
const STATES_PER_POLL = 256
const EXECUTIONS_PER_POLL = 16
/** A JavaScript Map holds at most 2^24 entries. */
const MAX_STORED_OBJECTS = 16_000_000

class Search {
  private readonly world: SmallWorld
  private readonly bounds: Bounds
  private readonly monitor: SearchMonitor | undefined
  private readonly sleepSets: SleepSets | undefined
  /** Numbers the states in the order of their discovery, which is also the order of their expansion. */
  private readonly visited = new FingerprintTable()
  private readonly queue: Rows
  private readonly known: KnownFailures
  /** The edge by which each state was first reached. */
  private readonly edges = new Rows(EDGE_WIDTH)
  /** The state that is being expanded, and the edge that is being followed. After a violation, that edge leads to it. */
  private readonly row: Row
  private readonly edge = new Int32Array(EDGE_WIDTH)
  private readonly cutBy = new Set<SearchLimit>()
  private expanded = 0
  private steps = 0
  private terminalStates = 0
  private depth = 0
  private completeDepth = 0
  private executionsAtPoll = 0
  private undecided: string | undefined
  private violation: Violation | undefined
  private stop: SearchStop | undefined

  constructor(world: SmallWorld, bounds: Bounds, monitor: SearchMonitor | undefined) {
    this.world = world
    this.bounds = bounds
    this.monitor = monitor
    this.sleepSets = bounds.partialOrder ? new SleepSets(bounds.within !== undefined) : undefined
    this.known = new KnownFailures(originOf(world.system)?.scenario)
    this.queue = new Rows(world.width)
    this.row = new Int32Array(world.width)
  }

  /** Returns undefined if a handler read its disk while disks were left out of the state. */
  run(): ExhaustiveResult | undefined {
    for (const [index, outcome] of this.world.starts().entries()) {
      this.edge.set([NO_PARENT, 0, index])
      this.reach(outcome)
      if (this.violation !== undefined) break
    }
    this.stop = this.checkLimits()
    while (this.expanded < this.visited.size && this.depth < this.bounds.depth && !this.isOver) this.expandLevel()
    return this.world.lacksDisks ? undefined : this.result()
  }

  private get isOver(): boolean {
    return this.violation !== undefined || this.stop !== undefined || this.world.lacksDisks
  }

  private expandLevel(): void {
    const levelEnd = this.visited.size
    this.sleepSets?.beginLevel()
    while (this.expanded < levelEnd && !this.isOver) {
      this.expand(this.expanded++)
      this.stop = this.checkLimits()
    }
    if (this.visited.size > levelEnd) this.depth++
    if (this.expanded === levelEnd) this.completeDepth = this.depth
  }

  private expand(number: number): void {
    const { row, edge, sleepSets } = this
    const { actions } = this.world
    this.queue.take(number, row)
    sleepSets?.beginState(number)
    edge[PARENT] = number
    let isTerminal = true
    const count = actions.list(row)
    for (let index = 0; index < count; index++) {
      const action = actions.enabled[index]!
      edge[ACTION] = action.id
      if (sleepSets?.isAsleep(action) === true || this.take(action)) isTerminal = false
      if (this.violation !== undefined) return
    }
    if (!isTerminal) return
    this.terminalStates++
    this.edges.read(number, edge)
    this.checkIfFinished(row, true)
  }

  /** Follows every branch of an action. Returns false if none of them is a step. */
  private take(action: Action): boolean {
    const { world, row, sleepSets } = this
    const branches = world.branches(row, action)
    const hasGlobalEffect = sleepSets !== undefined && this.hasGlobalEffect(action, branches)
    sleepSets?.beginAction(action, hasGlobalEffect)
    let isStep = false
    let staysWithin = true
    for (let index = 0; index < branches.length && this.violation === undefined; index++) {
      if (!world.perform(row, action, branches[index])) continue
      isStep = true
      this.edge[BRANCH] = index
      if (this.reach(world.outcome)) this.steps++
      else staysWithin = false
    }
    if (isStep && staysWithin && !hasGlobalEffect) sleepSets?.cover(action)
    return isStep
  }

  private hasGlobalEffect(action: Action, branches: readonly Branch[]): boolean {
    const { world, row } = this
    return branches.some((branch) => world.perform(row, action, branch) && world.hasGlobalEffect(row, branch))
  }

  /** Visits the state at the end of `edge`. Returns false if the state constraint or a known failure excludes it. */
  private reach({ row, violation, unknown }: Outcome): boolean {
    const { world, visited, sleepSets } = this
    if (this.bounds.within?.(world.watch.views.show(row)) === false) {
      this.cutBy.add('within')
      return false
    }
    const found = violation ?? (sleepSets && world.watch.observeEveryNode(row))
    if (this.isKnown(found, row)) return false
    this.violation = found
    if (this.violation !== undefined) return true
    this.undecided ??= unknown
    const print = world.hasher.of(row)
    let number = visited.find(print[0]!, print[1]!)
    if (number < 0) {
      number = visited.add(print[0]!, print[1]!)
      this.edges.push(this.edge)
      // The last level is usually the largest, and is never expanded.
      if (this.edge[PARENT] === NO_PARENT || this.depth + 1 < this.bounds.depth) this.queue.push(row)
      this.checkIfFinished(row, false)
    }
    sleepSets?.reach(number)
    return true
  }

  private checkIfFinished(row: Row, isTerminal: boolean): void {
    const { violation, unknown } = this.world.watch.histories.checkIfFinished(
      this.world.historyOf(row),
      row,
      isTerminal,
    )
    this.undecided ??= unknown
    this.violation = this.isKnown(violation, row) ? undefined : violation
  }

  private isKnown(violation: Violation | undefined, row: Row): boolean {
    if (violation === undefined) return false
    const { budgets, columns } = this.world.parts
    return this.known.accepts(violation, budgets.all[row[columns.budget]!]!.spent)
  }

  private checkLimits(): SearchStop | undefined {
    const { maxStates } = this.bounds
    const states = this.visited.size
    if (states > maxStates) {
      const reason = `there are more than ${maxStates} states; raise --max-states or tighten the bounds to explore the rest`
      return { limit: 'maxStates', reason }
    }
    const { executions } = this.world.stepper
    const isDue = this.expanded % STATES_PER_POLL === 0 || executions - this.executionsAtPoll >= EXECUTIONS_PER_POLL
    const queuedStates = states - this.expanded
    if (!isDue || queuedStates === 0) return undefined
    this.executionsAtPoll = executions
    if (this.world.parts.store.size > MAX_STORED_OBJECTS)
      return {
        limit: 'memory',
        reason: `the states hold more than ${MAX_STORED_OBJECTS} distinct objects; tighten the bounds`,
      }
    const { steps, completeDepth } = this
    return this.monitor?.({ states, steps, completeDepth, queuedStates, growthBytes: this.visited.growthBytes })
  }

  private result(): ExhaustiveResult {
    const { violation, stop, cutBy } = this
    const { watch, actions } = this.world
    const isComplete = this.expanded === this.visited.size
    const explored = this.isOver ? 'a part' : isComplete ? 'all' : 'depth'
    if (explored === 'depth') cutBy.add('depth')
    if (stop !== undefined) cutBy.add(stop.limit)
    const totals = {
      explored,
      states: this.visited.size,
      steps: this.steps,
      terminalStates: this.terminalStates,
      cutBy: [...cutBy, ...actions.cutBy].sort(),
      leftOut: watch.listNotJudged().filter((name) => name !== violation?.property),
      unbreakable: watch.listUnbreakable(),
      neverSeen: watch.listNeverSeen(),
      known: this.known.counts,
    } as const
    if (violation !== undefined) {
      const { path, draws } = this.replayPath()
      const plan = planOfPath(this.world.system, this.bounds, { violation, path, draws, leftOut: totals.leftOut })
      return { verdict: 'violated', violation, path, plan, reason: undefined, ...totals, depth: path.length }
    }
    const doubt = stop?.reason ?? this.undecided ?? this.findDoubt()
    const reason = doubt ?? watch.explainEmptyPass()
    const { depth, completeDepth } = this
    return {
      verdict: reason === undefined ? 'ok' : 'unknown',
      violation,
      path: [],
      reason,
      ...(reason !== doubt && { isEmpty: true }),
      ...totals,
      depth,
      completeDepth,
    }
  }

  /** Returns a reason if a search without a violation is still no pass. */
  private findDoubt(): string | undefined {
    if (this.visited.size === 0) return 'nothing was checked: "within" or a known failure excludes every initial state'
    const node = this.world.transitions.findUnrepeatableNode()
    if (node === undefined) return undefined
    return `a handler of ${node} gave two results for the same state and input; keep all mutable data in its state, and use ctx.random and ctx.now`
  }

  private replayPath(): { readonly path: readonly Step[]; readonly draws: readonly number[] } {
    const { world } = this
    const edge = this.edge.slice()
    const edges: Int32Array[] = []
    while (edge[PARENT] !== NO_PARENT) {
      edges.push(edge.slice())
      this.edges.read(edge[PARENT]!, edge)
    }
    const start = world.starts()[edge[BRANCH]!]!
    const draws = [...start.draws]
    const path = edges.reverse().map((taken) => world.replay(start.row, taken[ACTION]!, taken[BRANCH]!, draws))
    return { path, draws }
  }
}
