/** Finds the limits that a test has reached, and the refused requests that write. It needs only what requests did. */
import { sortedBy } from '../../search/data/lists.ts'
import { overlaps } from '../../search/learn/profile.ts'

/** A request of a test. Tables are named `service/table`. */
export interface SeenRequest {
  readonly route: string
  readonly status: number | undefined
  readonly isOk: boolean
  /** Whether its protocol says that it does not write. */
  readonly isRead: boolean
  /** The ids of its steps at stores and fakes, and of those that changed data, sorted. */
  readonly steps: readonly string[]
  readonly writes: readonly string[]
  readonly writtenTables: readonly string[]
  readonly usedTables: readonly string[]
}

/** A write, and a later request that may have been refused because of it. Without the write, both may succeed. */
export interface Boundary<Request> {
  readonly last: Request
  readonly refused: Request
  /** Equal for boundaries that are probably the same limit. */
  readonly identity: string
}

/** Two tests with the same steps can be refused for different reasons, of which only one is a limit. */
const MAX_TESTS_PER_LIMIT = 2
/** Suites test many kinds of invalid input, and each candidate costs a world. */
const MAX_BOUNDARIES_PER_ROUTE = 6
/** What the refusals of more routes write alike comes from middleware, which need not be raced for each. */
const MAX_ROUTES_PER_REFUSAL = 2

/** `hasEffect`: the request is worth checking on its own. */
export function boundariesOf<Request extends SeenRequest>(
  tests: readonly (readonly Request[])[],
  hasEffect: (request: Request) => boolean,
): Boundary<Request>[] {
  const all = tests.flatMap((requests) => {
    const writes: Request[] = []
    return requests.flatMap((request) => {
      const isRefusal = request.isOk ? !hasEffect(request) : request.status !== undefined
      const found = isRefusal && !request.isRead ? boundariesBefore(request, writes) : []
      if (hasEffect(request)) writes.push(request)
      return found
    })
  })
  // A refusal after many successes is most likely a limit.
  const ranked = sortedBy(all, ({ successes }) => [-successes])
  const few = [...Map.groupBy(ranked, ({ identity }) => identity).values()].flatMap((same) =>
    same.slice(0, MAX_TESTS_PER_LIMIT),
  )
  return [...Map.groupBy(few, ({ refused }) => refused.route).values()].flatMap((same) =>
    same.slice(0, MAX_BOUNDARIES_PER_ROUTE),
  )
}

function boundariesBefore<Request extends SeenRequest>(
  refused: Request,
  writes: readonly Request[],
): (Boundary<Request> & { readonly successes: number })[] {
  const ofRoute = writes.filter(({ route }) => route === refused.route)
  const seen = writes.filter(({ writtenTables }) => overlaps(writtenTables, refused.usedTables))
  // A request that succeeds without an effect may be a login, which no other route limits.
  const causes = new Set([...ofRoute.slice(-1), ...(refused.isOk ? [] : seen.slice(-1))])
  return [...causes]
    .filter(
      (last) =>
        last.status !== refused.status ||
        last.steps.join() !== refused.steps.join() ||
        last.writes.join() !== refused.writes.join(),
    )
    .map((last) => {
      const successes = last.route === refused.route ? ofRoute.length : 0
      const identity = JSON.stringify([last.route, refused.route, refused.status, refused.steps, successes > 1])
      return { last, refused, identity, successes }
    })
}

/** The requests that are refused and write all the same, such as a wrong password that is counted. */
export function writingRefusalsOf<Request extends SeenRequest>(requests: readonly Request[]): Request[] {
  const reads = requests.filter(({ isRead, isOk }) => isRead && isOk)
  const ownWrites = ({ route, writes }: Request): string[] =>
    writes.filter((write) => !reads.some((read) => read.route !== route && read.writes.includes(write)))
  const refusals = requests.filter((one) => !one.isOk && (one.status ?? 500) < 500 && ownWrites(one).length > 0)
  return [...Map.groupBy(refusals, (one) => JSON.stringify(ownWrites(one))).values()].flatMap((alike) =>
    [...Map.groupBy(alike, ({ route }) => route).values()].slice(0, MAX_ROUTES_PER_REFUSAL).flat(),
  )
}
