import { UsageError } from '../../../sim/validation/usage-error.ts'
import { unique } from '../../search/data/lists.ts'
import { type Journey, type JourneyRequest, succeeded } from '../format/journey.ts'
import { leavesOf, mapLeaves } from '../format/leaves.ts'
import type { JourneyFile } from '../format/read.ts'
import { type Reference, referencesIn, referencesOf, SECRET } from '../format/references.ts'
import { defaultRouteOf, graphqlOperationOf, matchesRoute, namesRoute, routeNameOf } from '../format/routes.ts'
import type { Swap } from '../rivals/instances.ts'
import type { Field } from '../rivals/values.ts'

/** Identifies a recorded request. Tokens store it. */
export interface RequestId {
  readonly journey: string
  readonly index: number
}

/** How a request differs from its recording. A second user or row is what the state's `repeats` have made. */
export type Variation =
  | { readonly kind: 'second user' | 'second row' }
  | ({ readonly kind: 'swapped users' } & Swap)
  | { readonly kind: 'reversed'; readonly fields: readonly [Field, Field] }

/** A request to send in some state. Tokens store it in fields named `choice`. */
export interface PlannedRequest extends RequestId {
  /** The index of a request of the state's own journey, whose credentials and ids replace those of this one. */
  readonly anchor?: number | undefined
  readonly variation?: Variation | undefined
  /** Set for a request that is refused with this status, and writes all the same. */
  readonly expectedStatus?: number | undefined
}

export interface Entry extends RequestId {
  readonly request: JourneyRequest
  readonly route: string
  /** The indexes of the requests whose responses it needs. */
  readonly needs: readonly number[]
}

/** The journeys of a check, with what follows from their files alone. */
export class Catalogue {
  readonly files: readonly JourneyFile[]
  readonly entries: readonly Entry[]
  /** The routes that the user has excluded. */
  readonly excluded: ReadonlySet<string>
  private readonly byName: ReadonlyMap<string, { readonly journey: Journey; readonly entries: readonly Entry[] }>

  constructor(files: readonly JourneyFile[], exclude: readonly string[] = []) {
    this.files = files
    const working = files.flatMap(({ journey }) => journey.requests.filter(succeeded))
    const known = [...new Map(working.map((request) => [routeNameOf(request), request])).values()]
    this.byName = new Map(files.map((file) => [file.name, { journey: file.journey, entries: entriesOf(file, known) }]))
    this.entries = [...this.byName.values()].flatMap(({ entries }) => entries)
    const routes = unique(this.entries.map(({ route }) => route))
    this.excluded = new Set(exclude.flatMap((pattern) => excludedBy(pattern, routes)))
  }

  journey(name: string): Journey {
    return this.named(name).journey
  }

  entriesOf(name: string): readonly Entry[] {
    return this.named(name).entries
  }

  entry({ journey, index }: RequestId): Entry {
    const entry = this.entriesOf(journey)[index]
    if (entry === undefined)
      throw new UsageError('bad-token', `The journey ${journey} no longer has request ${index + 1}.`)
    return entry
  }

  /** The paths of the references that other requests have to this one. */
  pathsTakenFrom(id: RequestId): string[] {
    const { as } = this.entry(id).request
    const takers = this.entriesOf(id.journey).filter(({ needs }) => needs.includes(id.index))
    return takers
      .flatMap(({ request }) => referencesOf(request))
      .flatMap(({ source, path }) => (source === as ? path : []))
  }

  /** Forms report failure with a redirect too, so only a target that a test has seen means success. */
  isRecordedTarget(route: string, target: string): boolean {
    const redirects = this.entries.filter(
      (one) => one.route === route && succeeded(one.request) && one.request.status >= 300,
    )
    return redirects.some(({ request: { redirect = target } }) => redirect === target)
  }

  private named(name: string): { readonly journey: Journey; readonly entries: readonly Entry[] } {
    const found = this.byName.get(name)
    if (found === undefined)
      throw new UsageError('bad-token', `The journey ${name} no longer exists. Restore it, or remove the token.`)
    return found
  }
}

function excludedBy(pattern: string, routes: readonly string[]): string[] {
  const named = routes.filter((route) => namesRoute(pattern, route))
  if (named.length > 0) return named
  throw new UsageError(
    'bad-option',
    `"${pattern}" in exclude matches no route. The journeys have ${routes.join(', ')}.`,
  )
}

function entriesOf(
  { name, journey: { requests, secrets = {} } }: JourneyFile,
  known: readonly JourneyRequest[],
): Entry[] {
  const indexes = new Map(requests.map(({ as }, index) => [as, index]))
  const inClaims = ({ source, path }: Reference): Reference[] => {
    const claims = source === SECRET ? secrets[path]?.jwt?.claims : undefined
    return leavesOf((map) => mapLeaves(claims, 'json', map)).flatMap(([value]) => referencesIn(value))
  }
  return requests.map((request, index) => {
    const references = referencesOf(request).flatMap((reference) => [reference, ...inClaims(reference)])
    const needs = unique(references.flatMap(({ source }) => indexes.get(source) ?? []))
    return { journey: name, index, request, route: routeOf(request, known), needs }
  })
}

/** A refused request such as `DELETE /users/invalid` belongs to the route that it fits. */
function routeOf(request: JourneyRequest, known: readonly JourneyRequest[]): string {
  const own = routeNameOf(request)
  if (succeeded(request) || graphqlOperationOf(request) !== undefined) return own
  const pathOf = ({ route, path }: JourneyRequest): string => route ?? defaultRouteOf(path)
  const fitting = known.filter((one) => one.method === request.method && matchesRoute(pathOf(request), pathOf(one)))
  const names = fitting.map(routeNameOf)
  return names.includes(own) ? own : (names[0] ?? own)
}
