/** Picks few states in which each kind of write, and each conflicting pair of writes, is checked once. */
import type { JourneysResult, UncheckedReason } from '../../results/journey-results.ts'
import { distinct, sortedBy, unique } from '../../search/data/lists.ts'
import type { PlannedRequest } from './catalogue.ts'
import type { AvailableWrite, ExploredState } from './effects.ts'
import { findRoutesWithRecordedRivals, type Goal, listGoalsByState, listRoutes, listSingleWrites } from './goals.ts'
import type { State } from './survey.ts'

export interface PlannedOperation {
  readonly label: string
  readonly choice: PlannedRequest
  /** True if the operation meets faults and races with itself here. Otherwise it is only here for its pairs. */
  readonly isCheckedAlone: boolean
  /** False if the recorded requests to the operation's route already give other arguments. */
  readonly derivesArguments: boolean
  /** The target to which a successful response redirects. */
  readonly redirect?: string | undefined
}

type LabelPair = readonly [string, string]

/** The operations to check in one state. Tokens store the plan. */
export interface StatePlan extends State {
  readonly operations: readonly PlannedOperation[]
  /** The operations to race with each other. */
  readonly pairs: readonly LabelPair[]
  /** The pairs whose operations have different senders. */
  readonly pairsOfUsers?: readonly LabelPair[]
}

type Labels = ReadonlyMap<AvailableWrite, string>

/** The goals that one plan checks in its state. */
interface Assignment {
  readonly state: State
  readonly goals: readonly Goal[]
}

type WeighRoute = (route: string) => number
type FindProblem = (label: string, isInPair: boolean) => UncheckedReason | undefined

/** The most operations in one plan. Each operation of a state adds to the cost of learning there. */
const MAX_OPERATIONS = 10
/** A prefix of this many requests doubles the cost of a world. */
const COSTLY_PREFIX_LENGTH = 30
/** The number of times that a goal is planned again after one of its requests has failed in a new world. */
const MAX_RETRIES = 1

export class Cover {
  private readonly goalsByState = new Map<State, readonly Goal[]>()
  private readonly plannedKeys = new Set<string>()
  /** The goals that no check has reached yet. */
  private readonly leftOutByKey = new Map<string, JourneysResult['leftOut'][number]>()
  private readonly retriesByKey = new Map<string, number>()
  private readonly assignments = new Map<StatePlan, Assignment>()
  private readonly routesWithRecordedRivals: ReadonlySet<string>

  /** A pair is checked if either of its routes is wanted. */
  constructor(states: readonly ExploredState[], isWanted: (route: string) => boolean = () => true) {
    this.routesWithRecordedRivals = findRoutesWithRecordedRivals(states)
    for (const [state, goals] of listGoalsByState(states)) {
      const wantedGoals = goals.filter((goal) => listRoutes(goal).some(isWanted))
      this.goalsByState.set(state, wantedGoals)
      for (const goal of wantedGoals) this.markLeftOut(goal, 'not finished')
    }
  }

  /** Plans every goal that has no plan yet, or is due for a retry. */
  planStates(weighRoute: WeighRoute = () => 1): StatePlan[] {
    const plans: StatePlan[] = []
    while (true) {
      const assignment = this.findBestAssignment()
      if (assignment === undefined) return this.orderByNewRoutes(plans, weighRoute)

      for (const { key } of assignment.goals) this.plannedKeys.add(key)
      const plan = this.createPlan(assignment)
      this.assignments.set(plan, assignment)
      plans.push(plan)
    }
  }

  /** Records the outcome of a plan. A goal is planned again if one of its requests has failed in a new world. */
  finish(plan: StatePlan, findProblem: FindProblem): void {
    const { state, goals } = this.assignments.get(plan)!
    const labels = labelWrites(goals)
    for (const goal of goals) {
      const [problem] = listProblems(goal, labels, findProblem)
      const isSettled = problem === undefined || goal.writes.some((write) => isDispensable(write, problem))
      if (isSettled) this.leftOutByKey.delete(goal.key)
      else this.markLeftOut(goal, problem)
    }

    // A failed write rules out all its goals in this state, including those outside the plan.
    const hasFailed = (goal: Goal): boolean => listProblems(goal, labels, findProblem).includes('fails alone')
    const viableGoals = this.goalsByState.get(state)!.filter((goal) => !hasFailed(goal))
    this.goalsByState.set(state, viableGoals)
    for (const goal of goals.filter(hasFailed)) this.allowRetry(goal)
  }

  listLeftOut(): JourneysResult['leftOut'] {
    return distinct([...this.leftOutByKey.values()])
  }

  private markLeftOut(goal: Goal, reason: UncheckedReason): void {
    this.leftOutByKey.set(goal.key, { routes: listRoutes(goal), reason })
  }

  private allowRetry({ key }: Goal): void {
    const retries = this.retriesByKey.get(key) ?? 0
    if (retries >= MAX_RETRIES) return
    this.retriesByKey.set(key, retries + 1)
    this.plannedKeys.delete(key)
  }

  /** Finds the state that reaches the most unplanned goals for its cost. Returns undefined if no goal is left. */
  private findBestAssignment(): Assignment | undefined {
    let best: Assignment | undefined
    let bestScore = 0
    for (const [state, allGoals] of this.goalsByState) {
      const goals = this.selectUnplannedGoals(allGoals)
      const cost = 1 + state.prefix.length / COSTLY_PREFIX_LENGTH
      const score = goals.length / cost
      if (score <= bestScore) continue
      best = { state, goals }
      bestScore = score
    }
    return best
  }

  /** Selects one goal for each unplanned key, as far as their writes fit into one plan. */
  private selectUnplannedGoals(goals: readonly Goal[]): Goal[] {
    const selected = new Map<string, Goal>()
    let writes = new Set<AvailableWrite>()
    for (const goal of goals) {
      if (this.plannedKeys.has(goal.key) || selected.has(goal.key)) continue
      const writesWithGoal = new Set([...writes, ...goal.writes])
      if (writesWithGoal.size > MAX_OPERATIONS) continue
      selected.set(goal.key, goal)
      writes = writesWithGoal
    }
    return [...selected.values()]
  }

  private createPlan({ state, goals }: Assignment): StatePlan {
    const labels = labelWrites(goals)
    const singleWrites = listSingleWrites(goals)
    const operations: PlannedOperation[] = []
    for (const [write, label] of labels) {
      const isCheckedAlone = singleWrites.includes(write)
      const derivesArguments = isCheckedAlone && !isRefusal(write) && !this.routesWithRecordedRivals.has(write.route)
      operations.push({ label, choice: write.request, isCheckedAlone, derivesArguments, redirect: write.redirect })
    }

    const goalsOfTwoUsers = goals.filter(({ purpose }) => purpose?.kind === 'two users')
    return {
      journey: state.journey,
      prefix: state.prefix,
      repeats: state.repeats,
      operations,
      pairs: listLabelPairs(goals, labels),
      pairsOfUsers: listLabelPairs(goalsOfTwoUsers, labels),
    }
  }

  /** Puts the plans whose new routes weigh the most first, because a check may run out of time. */
  private orderByNewRoutes(plans: readonly StatePlan[], weighRoute: WeighRoute): StatePlan[] {
    const reachedRoutes = new Set<string>()
    const weighPlan = (plan: StatePlan): number => {
      const newRoutes = this.listRoutesCheckedAlone(plan).filter((route) => !reachedRoutes.has(route))
      return newRoutes.reduce((sum, route) => sum + weighRoute(route), 0)
    }

    const ordered: StatePlan[] = []
    const remaining = new Set(plans)
    while (remaining.size > 0) {
      const heaviest = sortedBy([...remaining], (plan) => [-weighPlan(plan)])[0]!
      remaining.delete(heaviest)
      ordered.push(heaviest)
      for (const route of this.listRoutesCheckedAlone(heaviest)) reachedRoutes.add(route)
    }
    return ordered
  }

  private listRoutesCheckedAlone(plan: StatePlan): string[] {
    const { goals } = this.assignments.get(plan)!
    return unique(listSingleWrites(goals).map(({ route }) => route))
  }
}

/** Labels each write with its route, and numbers the further writes of one route. */
function labelWrites(goals: readonly Goal[]): Labels {
  const labels = new Map<AvailableWrite, string>()
  const countsByRoute = new Map<string, number>()
  for (const write of unique(goals.flatMap(({ writes }) => writes))) {
    const earlier = countsByRoute.get(write.route) ?? 0
    countsByRoute.set(write.route, earlier + 1)
    labels.set(write, earlier === 0 ? write.route : `${write.route} (alternative ${earlier})`)
  }
  return labels
}

function listLabelPairs(goals: readonly Goal[], labels: Labels): LabelPair[] {
  const pairs: LabelPair[] = []
  for (const goal of goals) {
    const [first, second] = goal.writes
    if (second !== undefined) pairs.push([labels.get(first)!, labels.get(second)!])
  }
  return distinct(pairs)
}

function listProblems(goal: Goal, labels: Labels, findProblem: FindProblem): UncheckedReason[] {
  const isPair = goal.writes.length > 1
  const problems: UncheckedReason[] = []
  for (const write of goal.writes) {
    const label = labels.get(write)
    if (label === undefined) continue
    const problem = findProblem(label, isPair)
    if (problem !== undefined) problems.push(problem)
  }
  return problems
}

/**
 * Whether a write can be left out without a gap. A write that no test has sent in this state need not work, and what a
 * refusal writes may be rolled back or be bookkeeping.
 */
function isDispensable(write: AvailableWrite, problem: UncheckedReason): boolean {
  if (write.isGuess === true) return problem === 'no effect' || problem === 'fails alone'
  return problem === 'no effect' && isRefusal(write)
}

function isRefusal({ request }: AvailableWrite): boolean {
  return request.expectedStatus !== undefined
}
