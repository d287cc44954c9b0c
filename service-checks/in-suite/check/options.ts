import { MOCKS } from '../../search/data/paths.ts'
import type { Spec } from '../../search/data/spec.ts'
import { specOf } from '../../search/options.ts'
import type { OperationsSetup } from '../../search/types.ts'
import { isEntryForWarnings } from '../../search/explain/known.ts'
import { API } from '../hub/link.ts'
import type { Sendable } from '../trials/calls.ts'
import { matchesPattern } from './route-patterns.ts'

/** The options of `checkOperations` that are plain data, and apply to a running suite. */
export const RULE_NAMES = [
  'ignore',
  'strict',
  'atLeastOnce',
  'idempotencyKeys',
  'failureStates',
  'compensations',
  'deriveArguments',
  'known',
  'prune',
  'failOn',
] as const

export type TrialSelection = 'races' | 'faults'

export interface Shard {
  /** The number of the shard, counted from 1. */
  readonly index: number
  readonly of: number
}

export interface SuiteRules extends Pick<OperationsSetup<unknown>, (typeof RULE_NAMES)[number]> {
  /** These three are patterns of routes. */
  readonly routes?: readonly string[] | undefined
  readonly exclude?: readonly string[] | undefined
  readonly retryable?: readonly string[] | undefined
  /** Set if only one kind of trial runs, as in the replay of a finding. */
  readonly trials?: TrialSelection | undefined
  readonly shard?: Shard | undefined
  readonly isThorough?: boolean | undefined
  /** True if only one finding is wanted, whose pair must be searched whatever it costs. */
  readonly isReplay?: boolean | undefined
  /** False if no timer or job repairs what a failed request leaves, so that such damage is a finding. */
  readonly timersRepair?: boolean | undefined
}

export function isExcluded({ routes, exclude = [] }: SuiteRules, route: string): boolean {
  const isIn = (patterns: readonly string[]): boolean => patterns.some((pattern) => matchesPattern(pattern, route))
  return isIn(exclude) || (routes !== undefined && !isIn(routes))
}

export function labelled(requests: readonly Sendable[]): Map<string, Sendable> {
  const isAlternative = ({ original }: Sendable, index: number): boolean =>
    index > 0 && original.route === requests[0]!.original.route
  return new Map(
    requests.map((one, index) => [one.original.route + (isAlternative(one, index) ? ' (alternative 1)' : ''), one]),
  )
}

/** The search reads only what kind of service each is. It leaves starting and calling them to its executor. */
export function specFor(
  rules: SuiteRules,
  requests: ReadonlyMap<string, Sendable>,
  databases: readonly string[],
): Spec {
  const providers = [...requests.values()].flatMap(({ original }) => original.taken.filter(({ isCall }) => isCall))
  const fakes = [...new Set([MOCKS, ...providers.map(({ service }) => service)])]
  const services = Object.fromEntries([
    ...[API, ...fakes].map((name) => [name, { kind: 'program' }]),
    ...databases.map((name) => [name, { kind: 'store' }]),
  ])
  const [first, second] = requests.keys()
  const operations = Array.from(requests, ([label, { original, request, expectedStatus }]) => {
    const hasKey = request.headers.some(([name]) => /^(?:x-)?idempotency-key$/.test(name))
    const isRetryable = hasKey || (rules.retryable ?? []).some((pattern) => matchesPattern(pattern, original.route))
    const derivesArguments = rules.deriveArguments !== false && second === undefined && expectedStatus === undefined
    return [
      label,
      {
        name: original.route,
        isRead: false,
        isOrderFree: false,
        isRetryable,
        derivesArguments,
        expectedStatus,
      },
    ] as const
  })
  return {
    ...specOf({ ...rules, services: {}, fakes, operations: {} }),
    services,
    // A later request may turn a warning into an error, so the ledger applies the entries for warnings.
    known: (rules.known ?? []).filter((entry) => !isEntryForWarnings(entry)),
    acceptsByTable: true,
    tableUses: 'later',
    operations: Object.fromEntries(operations),
    ...(second !== undefined && { scope: { alone: [], pairs: [[first!, second] as const] } }),
  }
}
