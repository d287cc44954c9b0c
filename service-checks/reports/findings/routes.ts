/** The table of routes and the totals, with which the terminal report ends and the page begins. */
import type { RouteGap, RouteResult } from '../../results/check-result.ts'
import { RACE_KINDS, SEVERITIES, type Severity } from '../../results/operation-results.ts'
import { gapText } from '../operations/check-text.ts'
import { plural } from '../../../reports/text/words.ts'
import type { CheckFailure, CheckReport } from './report.ts'

/** Worst first, each as the totals count it. */
const OUTCOMES = {
  error: 'with errors',
  warning: 'with warnings',
  'not checked': 'not checked',
  'partly checked': 'partly checked',
  known: 'with known findings',
  passed: 'passed',
  excluded: 'excluded',
} as const

export type RouteOutcome = keyof typeof OUTCOMES

export interface RouteRow {
  readonly name: string
  readonly outcome: RouteOutcome
  readonly isReused: boolean
  readonly races: number
  readonly faults: number
  /** The numbers of its findings in the report, from 1. */
  readonly findings: readonly number[]
  /** What was left out, and why. */
  readonly gaps: readonly string[]
}

export function severityOf({ violation }: Pick<CheckFailure, 'violation'>): Severity {
  return violation.finding?.severity ?? 'error'
}

export function routeRows(report: CheckReport): readonly RouteRow[] {
  const rows = report.result.routes.map((route) => rowOf(report, route))
  return Object.keys(OUTCOMES).flatMap((outcome) => rows.filter((row) => row.outcome === outcome))
}

function rowOf({ result, failures }: CheckReport, route: RouteResult): RouteRow {
  const { name, status, trials, hasKnownFinding } = route
  // An error and a warning may share an id, and a finding from one shard knows only the routes of that shard.
  const own = failures.filter(({ violation: { property, finding } }) => {
    const isAmbiguous = failures.filter((other) => other.violation.property === property).length > 1
    return finding?.related.operations?.includes(name) === true || (!isAmbiguous && route.findings.includes(property))
  })
  const races = result.operations.trials
    .filter(({ kind, operation, rival }) => RACE_KINDS.has(kind) && (operation === name || rival === name))
    .reduce((sum, count) => sum + count.trials, 0)
  const worst = SEVERITIES.find((severity) => own.some((failure) => severityOf(failure) === severity))
  const withoutFindings =
    status === 'has findings' ? 'error' : status === 'passed' && hasKnownFinding ? 'known' : status
  return {
    name,
    outcome: worst ?? withoutFindings,
    isReused: route.isReused === true,
    races,
    faults: trials - races,
    findings: own.map((failure) => failures.indexOf(failure) + 1),
    gaps: describeGaps(route.gaps),
  }
}

/** A check that ends early can leave dozens of pairs for one route. The JSON report lists them all. */
const MAX_NAMED_RIVALS = 3

function describeGaps(gaps: readonly RouteGap[]): string[] {
  const lines = gaps.map((gap) => {
    const text = gapText(gap)
    if (gap.rival === undefined) return text
    const rivals = new Set(gaps.filter((other) => gapText(other) === text).flatMap(({ rival }) => rival ?? []))
    return `not raced with ${rivals.size > MAX_NAMED_RIVALS ? plural(rivals.size, 'route') : gap.rival}: ${text}`
  })
  return [...new Set(lines)]
}

function describeCoverage({ routeCoverage }: CheckReport): readonly (readonly [label: string, text: string])[] {
  if (routeCoverage === undefined || routeCoverage.unreached.length === 0) return []
  const { declared, unreached } = routeCoverage
  return [['Untested', `no test reaches ${unreached.length} of ${plural(declared, 'writing route')}`]]
}

export function totalsOf(report: CheckReport): readonly (readonly [label: string, text: string])[] {
  const { failures, result } = report
  const rows = routeRows(report)
  const ofRoutes = Object.entries(OUTCOMES).flatMap(([outcome, text]) => {
    const { length } = rows.filter((row) => row.outcome === outcome)
    return length === 0 ? [] : `${length} ${text}`
  })
  const ofFindings = SEVERITIES.map((severity) =>
    plural(failures.filter((one) => severityOf(one) === severity).length, severity),
  )
  const reused = rows.filter(({ isReused }) => isReused).length
  const known = Object.values(result.operations.known).filter((trials) => trials > 0).length
  const trials = (isRace: boolean): number =>
    result.operations.trials
      .filter(({ kind }) => RACE_KINDS.has(kind) === isRace)
      .reduce((sum, count) => sum + count.trials, 0)
  return [
    [result.unit === 'route' ? 'Routes' : 'Operations', `${ofRoutes.join(' | ') || 'none'} (${rows.length})`],
    ...describeCoverage(report),
    ...(reused === 0 ? [] : [['Cache', `${plural(reused, 'route')} reused`] as const]),
    ['Findings', [...ofFindings, ...(known === 0 ? [] : [`${known} known`])].join(' | ')],
    ['Trials', `${plural(trials(true), 'race')} | ${plural(trials(false), 'fault')}`],
  ]
}
