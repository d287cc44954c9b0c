/** Picks few states in which each kind of write, and each conflicting pair of writes, is checked once. */
import type { JourneysResult, UncheckedReason } from '../../../checks/journey-results.ts'
import { distinct, sortedBy, unique } from '../../search/data/lists.ts'
import type { Choice } from './catalogue.ts'
import type { Conflict, ExploredState, Option } from './effects.ts'
import type { Proposal, Purpose } from './proposals.ts'
import { outlineOf, shapeOf, type State, type Survey } from './stops.ts'

export interface PlannedOperation {
  readonly label: string
  readonly choice: Choice
  /** True if it meets faults and races with itself here. Otherwise it is only here for its pairs. */
  readonly isCheckedAlone: boolean
  /** False if the recorded requests to its route give other arguments. */
  readonly derivesArguments: boolean
  /** Where its response leads if it succeeds. */
  readonly redirect?: string | undefined
}

/** What to check in one state. Tokens store it. */
export interface StatePlan extends State {
  readonly operations: readonly PlannedOperation[]
  /** Of labels. */
  readonly pairs: readonly (readonly [string, string])[]
  /** Those of the pairs that have different senders. */
  readonly pairsOfUsers?: readonly (readonly [string, string])[]
}

/** One way to reach a goal, with one option or two. */
interface Way {
  readonly goal: string
  readonly options: readonly Option[]
  readonly purpose?: Purpose | undefined
}

/** Each operation of a state adds to the cost of learning there. */
const MAX_OPERATIONS = 10
/** A prefix of this many requests doubles the cost of a world. */
const COSTLY_PREFIX_LENGTH = 30
/** How often a goal is planned again after one of its requests has failed in a new world. */
const MAX_RETRIES = 1

/** The states in which the writes were recorded, for those that no exploration has found. */
export function recordedStates(survey: Survey, explored: readonly ExploredState[]): ExploredState[] {
  const shapes = new Set(explored.flatMap(({ options }) => options.map(({ shape }) => shape)))
  return [...survey.played].flatMap(([journey, requests]) => {
    const writes = requests.filter(({ shape }) => shape !== undefined)
    return writes.flatMap((write, at) => {
      if (shapes.has(write.shape!)) return []
      shapes.add(write.shape!)
      // The next write may work here too. If it does not, the check of the state leaves it out.
      const rivals = writes.slice(at + 1, at + 2).filter(({ needs }) => needs.every((need) => need < write.index))
      const options = [write, ...rivals].map(({ index, route, shape, request, writtenTables }) => ({
        choice: { journey, index },
        route,
        shape: shape!,
        outline: outlineOf(route, writtenTables),
        isRepeatable: undefined,
        redirect: request.redirect,
      }))
      const conflicts = rivals.map(() => ({ options: [0, 1] as const, isOnSameRow: false }))
      return { ...survey.stateBefore(journey, write.index), options, conflicts }
    })
  })
}

/** Without a database to reset, only the check of a state can show whether its proposed requests work. */
export function guessedStates(survey: Survey, proposals: readonly Proposal[]): ExploredState[] {
  const optionOf = (choice: Choice, like: Choice): Option => {
    const [own, other] = [choice, like].map(({ journey, index }) => survey.played.get(journey)![index]!)
    const { route, writes, writtenTables, request } = own!.route === other!.route ? other! : own!
    const kind = { shape: shapeOf(route, writes), outline: outlineOf(route, writtenTables) }
    return { choice, route, ...kind, isRepeatable: undefined, redirect: request.redirect, isGuess: true }
  }
  return proposals.flatMap(({ pairs, ...state }) =>
    pairs.flatMap(({ purpose, first, second, isIncidental }): ExploredState[] => {
      if (isIncidental === true || purpose.kind === 'reversed') return []
      if (second === undefined) return [{ ...state, options: [optionOf(first, first)], conflicts: [] }]
      const options = [first, second].map((choice) => ({ ...optionOf(choice, first), isOnlyRival: true }))
      return [{ ...state, options, conflicts: [{ options: [0, 1], isOnSameRow: false, purpose }] }]
    }),
  )
}

/** The higher, the more a race of the two can show. */
function strengthOf({ isOnSameRow, isDisjoint }: Conflict): number {
  return Number(isOnSameRow) + Number(isDisjoint !== true)
}

function pairsOf({ options, conflicts }: ExploredState): (Way & { readonly conflict: Conflict })[] {
  return conflicts.map((conflict) => {
    const { purpose } = conflict
    const pair = conflict.options.map((index) => options[index]!)
    return {
      goal: JSON.stringify([pair.map(({ outline }) => outline).sort(), purpose]),
      options: pair,
      purpose,
      conflict,
    }
  })
}

function singlesOf({ options }: ExploredState): Way[] {
  return options
    .filter(({ isOnlyRival }) => isOnlyRival !== true)
    .map((option) => ({
      goal: JSON.stringify([option.shape, option.isRepeatable, option.choice.expectedStatus]),
      options: [option],
    }))
}

/** A guess need not work, and what a refusal writes may be rolled back or be bookkeeping. */
function isDispensable({ isGuess, choice }: Option, reason: UncheckedReason): boolean {
  if (reason === 'no effect') return isGuess === true || choice.expectedStatus !== undefined
  return reason === 'fails alone' && isGuess === true
}

export class Cover {
  private readonly ways = new Map<State, Way[]>()
  private readonly done = new Set<string>()
  /** The goals that no check has reached yet. */
  private readonly open = new Map<string, JourneysResult['leftOut'][number]>()
  private readonly retries = new Map<string, number>()
  private readonly routesWithArguments = new Set<string>()
  private readonly planned = new Map<
    StatePlan,
    { readonly state: State; readonly ways: readonly Way[]; readonly labels: Map<Option, string> }
  >()

  /** Of the pairs, only one route need be wanted. */
  constructor(states: readonly ExploredState[], isWanted: (route: string) => boolean = () => true) {
    // A pair that can meet on one row is checked where it does. Elsewhere it would be a weaker test.
    const strongest = new Map<string, number>()
    for (const { goal, conflict, purpose, options } of states.flatMap(pairsOf)) {
      strongest.set(goal, Math.max(strongest.get(goal) ?? 0, strengthOf(conflict)))
      const [a, b] = options.map(({ route }) => route)
      if (conflict.isOnSameRow && purpose === undefined && a === b) this.routesWithArguments.add(a!)
    }
    for (const state of states) {
      const singles = singlesOf(state)
      const pairs = pairsOf(state).filter(({ goal, conflict }) => strengthOf(conflict) === strongest.get(goal))
      const ways = [...singles, ...pairs].filter(({ options }) => options.some(({ route }) => isWanted(route)))
      this.ways.set(state, ways)
      for (const { goal, options } of ways)
        this.open.set(goal, { routes: options.map(({ route }) => route).sort(), reason: 'not finished' })
    }
  }

  /** Plans for all open goals. Those whose new routes weigh the most come first, because a check may run out of time. */
  plans(weightOf: (route: string) => number = () => 1): StatePlan[] {
    const rest: StatePlan[] = []
    for (let plan = this.next(); plan !== undefined; plan = this.next()) rest.push(plan)
    const routesOf = (plan: StatePlan): string[] =>
      unique(this.planned.get(plan)!.ways.flatMap(({ options: [a, b] }) => (b === undefined ? a!.route : [])))
    const ordered: StatePlan[] = []
    const reached = new Set<string>()
    while (rest.length > 0) {
      const gainOf = (plan: StatePlan): number =>
        routesOf(plan).reduce((sum, route) => sum + (reached.has(route) ? 0 : weightOf(route)), 0)
      const [best] = sortedBy(rest, (plan) => [-gainOf(plan)])
      for (const route of routesOf(best!)) reached.add(route)
      ordered.push(...rest.splice(rest.indexOf(best!), 1))
    }
    return ordered
  }

  /** The plan for the state that reaches the most open goals for its cost. Undefined if there are none. */
  private next(): StatePlan | undefined {
    let best: { state: State; ways: Way[]; score: number } | undefined
    for (const [state, all] of this.ways) {
      const ways = this.openWays(all)
      const score = ways.length / (1 + state.prefix.length / COSTLY_PREFIX_LENGTH)
      if (score > (best?.score ?? 0)) best = { state, ways, score }
    }
    if (best === undefined) return undefined
    const { state, ways } = best
    for (const { goal } of ways) this.done.add(goal)
    const labels = labelsOf(unique(ways.flatMap(({ options }) => options)))
    const operations = Array.from(labels, ([option, label]): PlannedOperation => {
      const isCheckedAlone = ways.some(({ options }) => options.length === 1 && options[0] === option)
      const derivesArguments =
        isCheckedAlone && option.choice.expectedStatus === undefined && !this.routesWithArguments.has(option.route)
      return { label, choice: option.choice, isCheckedAlone, derivesArguments, redirect: option.redirect }
    })
    const labelled = (some: readonly Way[]): StatePlan['pairs'] =>
      distinct(
        some.flatMap(({ options: [a, b] }) => (b === undefined ? [] : [[labels.get(a!)!, labels.get(b)!] as const])),
      )
    const pairsOfUsers = labelled(ways.filter(({ purpose }) => purpose?.kind === 'two users'))
    const { journey, prefix, repeats } = state
    const plan = { journey, prefix, repeats, operations, pairs: labelled(ways), pairsOfUsers }
    this.planned.set(plan, { state, ways, labels })
    return plan
  }

  /** Takes the outcome of a plan. A goal is planned again if one of its requests has failed in a new world. */
  finish(plan: StatePlan, problemOf: (label: string, isInPair: boolean) => UncheckedReason | undefined): void {
    const { state, ways, labels } = this.planned.get(plan)!
    const problemsOf = ({ options }: Way): UncheckedReason[] =>
      options.flatMap((option) =>
        labels.has(option) ? (problemOf(labels.get(option)!, options.length > 1) ?? []) : [],
      )
    for (const way of ways) {
      const [reason] = problemsOf(way)
      if (reason === undefined || way.options.some((option) => isDispensable(option, reason)))
        this.open.delete(way.goal)
      else this.open.set(way.goal, { routes: way.options.map(({ route }) => route).sort(), reason })
    }
    const hasFailed = (way: Way): boolean => problemsOf(way).includes('fails alone')
    this.ways.set(
      state,
      this.ways.get(state)!.filter((way) => !hasFailed(way)),
    )
    for (const { goal } of ways.filter(hasFailed)) {
      const retries = this.retries.get(goal) ?? 0
      if (retries < MAX_RETRIES) this.done.delete(goal)
      this.retries.set(goal, retries + 1)
    }
  }

  leftOut(): JourneysResult['leftOut'] {
    return distinct([...this.open.values()])
  }

  private openWays(all: readonly Way[]): Way[] {
    const chosen = new Map<string, Way>()
    const members = new Set<Option>()
    for (const way of all) {
      if (this.done.has(way.goal) || chosen.has(way.goal)) continue
      if (new Set([...members, ...way.options]).size > MAX_OPERATIONS) continue
      chosen.set(way.goal, way)
      for (const option of way.options) members.add(option)
    }
    return [...chosen.values()]
  }
}

function labelsOf(options: readonly Option[]): Map<Option, string> {
  return new Map(
    options.map((option, at) => {
      const earlier = options.slice(0, at).filter(({ route }) => route === option.route).length
      return [option, earlier === 0 ? option.route : `${option.route} (alternative ${earlier})`]
    }),
  )
}
