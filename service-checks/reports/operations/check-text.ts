/** Words the result of a check. */
import {
  type CheckResult,
  type CheckText,
  type GapReason,
  type Problem,
  problemsOf,
  type RouteGap,
  unusedKnownOf,
  writingRoutes,
} from '../../results/check-result.ts'
import { type Remark, remark } from '../../../checks/remarks.ts'
import { describeUnseen } from '../../../explore/coverage.ts'
import type { Guess } from '../../results/excuses.ts'
import type { UnracedPair } from '../../results/operation-results.ts'
import { journeyNotes } from '../journeys/notes.ts'
import { plural } from '../../../reports/text/words.ts'
import { NUMBERED_MASK } from './differences.ts'
import { trialNotes, unconfirmedText, unknownText } from './notes.ts'
import { obstacleText, sharedObstacleText } from './obstacles.ts'
import { literalList } from './words.ts'

/** Each continues "because". */
const GAPS: Readonly<Record<GapReason, string>> = {
  'never succeeded': 'no recorded request succeeded',
  'does not replay': 'the recorded requests no longer succeed, or no longer write',
  'fails alone': 'the request failed in a new world',
  'no effect': 'only data that is not compared changed',
  'steps missed': 'the steps differ from call to call',
  'not finished': 'the check ended early',
  'no change': 'the requests changed no data',
  bookkeeping: 'these reads write only what other reads write too',
  unconfirmed: 'an anomaly did not occur again',
  websocket: 'WebSocket messages are not recorded',
  unsupported: 'the trials cannot be carried out',
}

const UNRACED: Readonly<Record<UnracedPair['reason'], string>> = {
  limit: 'other rivals came first',
  'no common state': 'they did not both succeed on the same rows',
}
/** The summary names only this many unraced pairs. A verbose report lists them all. */
const MAX_NAMED_PAIRS = 3

export function gapText({ reason, detail, obstacle }: RouteGap): string {
  return obstacle === undefined ? (detail ?? GAPS[reason]) : obstacleText(obstacle)
}

export function describeCheck(result: CheckResult): CheckText {
  const { unit, operations, journeys } = result
  const { unracedPairs = [] } = operations
  return {
    notes: [
      ...(journeys === undefined ? [] : journeyNotes(journeys)),
      ...(unit === 'route' ? routeNotes(result) : []),
      ...(operations.trials.length === 0 ? [] : trialNotes(operations)),
      ...describeUnracedPairs(unracedPairs),
    ],
    warnings: [
      ...describeSelection(journeys?.selected ?? []),
      ...unusedKnownOf(result).map(describeUnseen),
      ...summarizeUnracedPairs(unracedPairs),
      // The same trial has been judged again, in a new world and with the full wait.
      ...operations.repaired.map((id) =>
        remark('judged harmless', `${unconfirmedText(id)} Background work probably repairs it.`),
      ),
    ],
    problems: problemTexts(result, problemsOf(result)),
  }
}

export function listGuesses({ operations }: CheckResult): readonly Guess[] {
  return (operations.guesses ?? []).map(withStablePath)
}

/** The number of a mask differs between runs, so options must not depend on it. */
function withStablePath(guess: Guess): Guess {
  return { ...guess, path: guess.path.replaceAll(NUMBERED_MASK, '*') }
}

function describeSelection(routes: readonly string[]): Remark[] {
  if (routes.length === 0) return []
  return [remark('user choice', `This result holds only for ${routes.join(', ')}. The other routes were not checked.`)]
}

function describeUnracedPairs(pairs: readonly UnracedPair[]): string[] {
  const items = pairs.map(({ routes, reason }) => ({ title: UNRACED[reason], name: routes.join(' || ') }))
  return byTitle(items).map(([why, names]) => `Not raced, because ${why}: ${names.join(', ')}.`)
}

function summarizeUnracedPairs(pairs: readonly UnracedPair[]): Remark[] {
  if (pairs.length === 0) return []
  const names = pairs.slice(0, MAX_NAMED_PAIRS).map(({ routes }) => routes.join(' || '))
  const more = pairs.length > names.length ? ` and ${pairs.length - names.length} more` : ''
  const text = `Not raced, although they share tables: ${names.join(', ')}${more}. To race a pair, send both in one test.`
  return [remark('stated limit', text)]
}

/** The names that have each title, in their order. */
function byTitle(items: readonly { readonly title: string; readonly name: string }[]): [string, string[]][] {
  const titles = [...new Set(items.map(({ title }) => title))]
  return titles.map((title) => [
    title,
    [...new Set(items.filter((one) => one.title === title).map(({ name }) => name))],
  ])
}

function routeNotes(result: CheckResult): string[] {
  const { routes, journeys } = result
  const { all, checked } = writingRoutes(result)
  const states = journeys === undefined ? '' : ` in ${plural(journeys.states, 'state')}`
  const total = `Checked ${checked.length} of ${plural(all.length, 'writing route')}${states}`
  const gaps = routes.flatMap(({ name, status, gaps: own }) =>
    own.map((gap) => {
      if (gap.reason === 'no change') return { title: 'Changed no data', name }
      if (gap.rival !== undefined)
        return { title: `Left out, because ${gapText(gap)}`, name: [name, gap.rival].sort().join(' || ') }
      return { title: `${status === 'not checked' ? 'Not' : 'Partly'} checked, because ${gapText(gap)}`, name }
    }),
  )
  // The note on the chosen routes stands for all others.
  const isListed = journeys?.selected === undefined
  const excluded = routes
    .filter(({ status }) => isListed && status === 'excluded')
    .map(({ name }) => ({ title: 'Excluded', name }))
  const items = [...checked.map((name) => ({ title: total, name })), ...gaps, ...excluded]
  return byTitle(items).map(([title, names]) => `${title}: ${names.join(', ')}.`)
}

/** The routes with the same gap share a sentence. */
export function problemTexts(result: CheckResult, problems: readonly Problem[]): string[] {
  const gaps = problems.filter((problem) => problem.kind === 'route')
  const reasons = gaps.map(({ route, gap }) => ({
    title: gap.obstacle === undefined ? gapText(gap) : sharedObstacleText(gap.obstacle),
    name: route,
  }))
  const ofRoutes = byTitle(reasons).map(([why, names]) => {
    const advice = ` Repair the service, record again, or set exclude: ${literalList(names)}.`
    // An obstacle names its own remedy.
    const isPlain = gaps.some(({ route, gap }) => names.includes(route) && gap.obstacle === undefined)
    const adviceForSuite = isPlain ? ' Add a test in which it succeeds and writes, or exclude it.' : ''
    const hasTrials = result.routes.some(({ name, trials }) => names.includes(name) && trials > 0)
    return `${names.join(', ')} could not be checked${hasTrials ? ' in full' : ''}, because ${why}.${result.journeys === undefined ? adviceForSuite : advice}`
  })
  const others = problems.filter((problem) => problem.kind !== 'route').map((problem) => problemText(result, problem))
  return [...new Set([...others, ...ofRoutes])]
}

function problemText({ routes, journeys }: CheckResult, problem: Exclude<Problem, { kind: 'route' }>): string {
  switch (problem.kind) {
    case 'search':
      return unknownText(problem.reason)
    case 'crash':
      return `${problem.route} crashed a service when it was tried in a state of ${problem.journey}: ${problem.message}`
    case 'guesses': {
      const paths = [...new Set(problem.guesses.map((guess) => withStablePath(guess).path))].sort()
      return `only a guess excuses the differences in ${paths.join(', ')}. List each in "strict" if it is a bug, or in "ignore" if it is harmless.`
    }
    case 'too few routes':
      if (problem.total > 0) {
        const triedRoutes = routes.filter(({ trials }) => trials > 0).length
        const extent = triedRoutes > problem.checked ? ' in full' : ''
        return `only ${problem.checked} of ${plural(problem.total, 'writing route')} could be checked${extent}.`
      }
      if (journeys?.selected !== undefined) return 'none of the chosen routes changes data that Petrel can see.'
      if (routes.some(({ status }) => status === 'excluded')) return 'every writing route is excluded.'
      return journeys === undefined
        ? 'no request changes data that Petrel can see.'
        : 'no request of the journeys changes data that Petrel can see. Show other state with "observe" or "fakes".'
  }
}
