/** Says what has not been checked of a route. */
import type { RouteGap } from '../../results/check-result.ts'
import { failsCheck } from '../../../checks/verdict.ts'
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import { gapsOf } from '../../search/explain/route-results.ts'
import type { GoalRecord } from './goal-record.ts'
import type { Hindsight } from './hindsight.ts'

export interface RouteRecord {
  readonly name: string
  /** The reasons why requests of the route have led to no goal. They count only if no other request has led to one. */
  readonly reasons: RouteGap[]
  /** The gaps that remain even if the route is checked. */
  readonly gaps: RouteGap[]
}

/** Of the reasons why the requests of a route have led to no check, the first that applies is given. */
const REASON_ORDER: readonly RouteGap['reason'][] = ['bookkeeping', 'no change', 'unsupported', 'never succeeded']

export function unsupported(obstacle: Obstacle): RouteGap {
  return { reason: 'unsupported', obstacle }
}

/** Lists the gaps of a route, given the goals that include one of its requests. */
export function findRouteGaps(route: RouteRecord, goals: readonly GoalRecord[], hindsight: Hindsight): RouteGap[] {
  const gaps = [...route.gaps]
  for (const goal of goals) {
    const [first, second] = goal.routes
    const rival = first === route.name ? second : first
    for (const gap of findGoalGaps(goal, route.name, hindsight))
      gaps.push(rival === undefined ? gap : { ...gap, rival })
  }
  const reason = chooseReason(route, goals)
  return omitFurtherFiles(reason === undefined ? gaps : [...gaps, reason])
}

/** An upload gets another file name in each request, and one name is enough to show the cause. */
function omitFurtherFiles(gaps: readonly RouteGap[]): RouteGap[] {
  const files = gaps.filter(({ obstacle, rival }) => obstacle?.kind === 'file' && rival === undefined)
  const further = new Set(files.slice(1))
  return gaps.filter((gap) => !further.has(gap))
}

function chooseReason({ reasons, gaps }: RouteRecord, goals: readonly GoalRecord[]): RouteGap | undefined {
  if (gaps.length > 0 || goals.some(({ isGuess }) => !isGuess)) return undefined
  const [chosen] = REASON_ORDER.flatMap((wanted) => reasons.filter(({ reason }) => reason === wanted))
  // A check of a refusal says nothing about the route's success.
  if (chosen?.reason === 'never succeeded') return chosen
  const writesAfterAll = goals.some(({ routes, isWrongGuess }) => routes.length === 1 && !isWrongGuess)
  return writesAfterAll ? undefined : chosen
}

function findGoalGaps(goal: GoalRecord, route: string, hindsight: Hindsight): RouteGap[] {
  const { last } = goal
  if (last === undefined) return [{ reason: 'not finished' }]
  if (last.status === 'not applicable') return []
  if (last.status === 'obstructed') return [unsupported(last.obstacle)]

  const obstacles = [...last.obstacles]
  for (const { obstacle, finding } of last.findings)
    if (obstacle !== undefined && !hindsight.isBookkeeping(finding) && failsCheck(hindsight.review(finding)))
      obstacles.push({ ...obstacle, finding: finding.id })
  if (goal.hasHungAfterFault) obstacles.push({ kind: 'hang after fault' })
  const isIdleGuess = goal.isGuess && last.result.unknown.some(({ kind }) => kind === 'no effect')
  const searchGaps = isIdleGuess ? [] : gapsOf(last.spec, last.result, route)
  return [...searchGaps, ...obstacles.map(unsupported)]
}
