/** Chooses the states in which to try other requests, and those requests. Their number depends on the routes only. */
import { sortedBy, unique } from '../../search/data/lists.ts'
import { overlaps } from '../../search/learn/profile.ts'
import { LIMITS } from '../format/journey.ts'
import { isDeclaredRead } from '../format/routes.ts'
import { referencesOf } from '../format/references.ts'
import { credentialsOf } from '../rivals/values.ts'
import type { Catalogue, PlannedRequest, Entry } from './catalogue.ts'
import type { Observation, Replay } from './replay.ts'

/** A state: the fixture of a journey, and some of its requests. */
export interface State {
  readonly journey: string
  /** The indexes of the requests that lead to it. */
  readonly prefix: readonly number[]
  /** The requests that are then sent a second time, to make another user or row. */
  readonly repeats?: readonly number[] | undefined
}

export function stateKey({ journey, prefix, repeats }: State): string {
  return JSON.stringify([journey, prefix, repeats])
}

/** A state at which the replay of a journey pauses to try other requests. Tokens store its fields. */
export interface ExplorationPoint extends State {
  /** For each route, the requests to try, the most promising first. The route of the recorded request is first. */
  readonly candidates: readonly (readonly PlannedRequest[])[]
}

/** A recorded request with what it did when it was replayed. */
export interface Played extends Entry, Observation {
  readonly isRead: boolean
  /** Its route and its writes. Undefined unless it succeeded and wrote. */
  readonly shape: string | undefined
}

/** A write is examined after this many different ones. */
const MAX_STATES_PER_SHAPE = 3
const MAX_OWN_REQUESTS = 3
const MAX_DONORS = 2
/** With the two usual requests, these fill half of the operations of a state. */
const MAX_OTHER_KINDS = 3

export function shapeOf(route: string, writes: readonly string[]): string {
  return JSON.stringify([route, writes])
}

/** Writes that differ only in their columns, as edits of different fields do, are alike as rivals of another write. */
export function outlineOf(route: string, writtenTables: readonly string[]): string {
  return JSON.stringify([route, [...writtenTables].sort()])
}

/** What the replays have shown. */
export class Survey {
  /** By journey. */
  readonly played: ReadonlyMap<string, readonly Played[]>
  /** The requests that may write, by route. */
  readonly writers: ReadonlyMap<string, readonly Played[]>
  /** The read routes that write, but only what other reads write too. */
  readonly bookkeeping: readonly string[]
  /** The journeys that were replayed, which are all unless the time ran out. */
  readonly replayed: ReadonlySet<string>
  private readonly catalogue: Catalogue
  private readonly tables = new Map<string, Pick<Observation, 'writtenTables' | 'usedTables'>>()

  /** `hasOtherState`: the test observes data whose writes are not visible as steps. */
  constructor(catalogue: Catalogue, replays: readonly Replay[], hasOtherState: boolean) {
    const all = replays.flatMap(({ journey, observations }) =>
      observations.map((observation, index) => ({ ...catalogue.entry({ journey, index }), ...observation })),
    )
    // What several reads write alike is bookkeeping, such as the time of a session's last use.
    const reads = all.filter(({ request }) => isDeclaredRead(request))
    const readsByWrite = Map.groupBy(
      reads.flatMap(({ route, writes }) => writes.map((write) => ({ route, write }))),
      ({ write }) => write,
    )
    const isOwnWrite = (write: string): boolean =>
      unique(readsByWrite.get(write)!.map(({ route }) => route)).length === 1
    const ownWrites = new Set([...readsByWrite.keys()].filter(isOwnWrite))
    const played = all.map((one): Played => {
      const { request, route, writes, isOk } = one
      const wrote = isDeclaredRead(request)
        ? writes.some((write) => ownWrites.has(write))
        : writes.length > 0 || hasOtherState
      return {
        ...one,
        isRead: isDeclaredRead(request),
        shape: isOk && wrote && !catalogue.excluded.has(route) ? shapeOf(route, writes) : undefined,
      }
    })
    this.catalogue = catalogue
    this.replayed = new Set(replays.map(({ journey }) => journey))
    this.played = Map.groupBy(played, ({ journey }) => journey)
    this.writers = Map.groupBy(
      played.filter(
        ({ request, route, shape }) =>
          shape !== undefined || !(isDeclaredRead(request) || catalogue.excluded.has(route)),
      ),
      ({ route }) => route,
    )
    const writingReads = unique(reads.filter(({ writes }) => writes.length > 0).map(({ route }) => route))
    this.bookkeeping = writingReads.filter((route) => !this.writers.has(route) && !catalogue.excluded.has(route)).sort()
    for (const [route, requests] of this.writers)
      this.tables.set(route, {
        writtenTables: unique(requests.flatMap(({ writtenTables }) => writtenTables)),
        usedTables: unique(requests.flatMap(({ usedTables }) => usedTables)),
      })
  }

  /** The state before the request with this index. Reads are left out, unless their responses are needed. */
  stateBefore(journey: string, position: number): State {
    const matters = ({ request, writes, isOk }: Played): boolean =>
      request.as !== undefined || writes.length > 0 || (isOk && !isDeclaredRead(request))
    const earlier = this.played.get(journey)!.slice(0, position)
    return { journey, prefix: earlier.filter(matters).map(({ index }) => index) }
  }

  /** Whether a test has sent it together with another request, which suggests that its author feared a race. */
  isConcurrent(route: string): boolean {
    return this.writers.get(route)?.some(({ request }) => request.concurrent === true) === true
  }

  /** Whether it needs no earlier response, and gives later requests their credentials. */
  isLogin(route: string): boolean {
    return (this.writers.get(route) ?? []).some(({ journey, request: { as }, needs }) => {
      const sendsResponse = ({ request }: Played): boolean =>
        referencesOf({ method: '', path: '', ...credentialsOf(request) }).some(({ source }) => source === as)
      return as !== undefined && needs.length === 0 && this.played.get(journey)!.some(sendsResponse)
    })
  }

  /** A route that has never written may do so in any state. */
  areRelated(a: string, b: string): boolean {
    const [one, other] = [this.tables.get(a)!, this.tables.get(b)!]
    if (a === b || !this.writers.get(b)!.some(({ isOk }) => isOk)) return true
    return overlaps(one.writtenTables, other.usedTables) || overlaps(other.writtenTables, one.usedTables)
  }

  /** The points at which a wanted route, or one of its rivals, can be tried. */
  listExplorationPoints(isWanted: (route: string) => boolean): ExplorationPoint[] {
    const contexts = new Map<string, Set<string>>()
    const isNovel = (shape: string, context: string, max: number): boolean => {
      const known = contexts.get(shape) ?? new Set()
      return known.size < max && !known.has(context) && contexts.set(shape, known.add(context)) !== undefined
    }
    return [...this.played].flatMap(([journey, requests]) => {
      const writes = requests.filter(({ shape }) => shape !== undefined)
      const fixtures = Object.values(this.catalogue.journey(journey).fixtures ?? {})
      const filledTables = fixtures.flatMap(({ tables }) => Object.keys(tables)).join()
      const before = writes.filter(({ shape }, at) =>
        isNovel(shape!, writes[at - 1]?.shape ?? filledTables, MAX_STATES_PER_SHAPE),
      )
      const last = writes.slice(-1).filter(({ shape }) => isNovel(`after ${shape}`, '', 1))
      const points = [
        ...before.map((anchor) => this.createPoint(anchor, anchor.index)),
        ...last.map((anchor) => this.createPoint(anchor, requests.length)),
      ]
      return points.flatMap((point) => this.narrowed(point, isWanted))
    })
  }

  /** For each route, a successful write that can be sent in the place of this request. The nearest come first. */
  writesNear(request: Played): PlannedRequest[] {
    const distanceOf = ({ journey, index, needs }: Played): number =>
      journey === request.journey && needs.every((need) => need < request.index)
        ? Math.abs(index - request.index)
        : LIMITS.requestsPerJourney
    const writes = [...this.writers.values()].flat().filter(({ shape }) => shape !== undefined)
    const nearest = sortedBy(writes, (write) => [Number(write.route !== request.route), distanceOf(write)])
    return Array.from(Map.groupBy(nearest, ({ route }) => route).values(), ([write]) => {
      const { journey, index, needs } = write!
      const isUsable = needs.length === 0 || distanceOf(write!) < LIMITS.requestsPerJourney
      return isUsable ? { journey, index } : { journey, index, anchor: request.index }
    })
  }

  private narrowed(point: ExplorationPoint, isWanted: (route: string) => boolean): ExplorationPoint[] {
    const routeOf = ([request]: readonly PlannedRequest[]): string => this.catalogue.entry(request!).route
    const wanted = point.candidates.map(routeOf).filter(isWanted)
    const isRival = (route: string): boolean => wanted.some((one) => this.areRelated(one, route))
    const candidates = point.candidates.filter((requests) => isWanted(routeOf(requests)) || isRival(routeOf(requests)))
    return wanted.length === 0 ? [] : [{ ...point, candidates }]
  }

  private createPoint(anchor: Played, position: number): ExplorationPoint {
    const routes = unique([anchor.route, ...this.writers.keys()]).filter((route) =>
      this.areRelated(anchor.route, route),
    )
    const requestsByRoute = routes.map((route) => this.planRequests(this.writers.get(route)!, anchor, position))
    return {
      ...this.stateBefore(anchor.journey, position),
      candidates: [...requestsByRoute.filter(({ length }) => length > 0), ...this.otherKindsOf(anchor)],
    }
  }

  /** Each state is costly to learn, so it pays to have all kinds of write of a route in one. */
  private otherKindsOf(anchor: Played): PlannedRequest[][] {
    const others = this.writers.get(anchor.route)!.filter(({ shape }) => shape !== undefined && shape !== anchor.shape)
    const kinds = [...Map.groupBy(others, ({ shape }) => shape).values()].slice(0, MAX_OTHER_KINDS)
    return kinds.map(([first]) => [{ journey: first!.journey, index: first!.index, anchor: anchor.index }])
  }

  private planRequests(requests: readonly Played[], anchor: Played, position: number): PlannedRequest[] {
    // Succeeding without a write, as a login does, is all that this route has ever done.
    if (requests.some(({ isOk }) => isOk) && requests.every(({ shape }) => shape === undefined)) return []
    const isUsable = ({ journey, needs }: Played): boolean =>
      journey === anchor.journey && needs.every((need) => need < position)
    const nearest = sortedBy(requests.filter(isUsable), ({ index }) => [Math.abs(index - position + 0.25)])
    const own = nearest.slice(0, MAX_OWN_REQUESTS).map(({ journey, index }) => ({ journey, index }))
    const others = requests.filter((one) => !isUsable(one))
    const byShape = Map.groupBy(others, ({ shape }) => shape)
    const working = [...byShape].flatMap(([shape, group]) => (shape === undefined ? [] : group.slice(0, 1)))
    const donors = unique([...working, ...others.filter(({ isOk }) => isOk), ...others]).slice(0, MAX_DONORS)
    const aimed = donors.map(({ journey, index }) => ({ journey, index, anchor: anchor.index }))
    const asRecorded = donors
      .filter(({ needs }) => needs.length === 0)
      .map(({ journey, index }) => ({ journey, index }))
    return [...own.slice(0, 1), ...aimed.slice(0, 1), ...own.slice(1), ...aimed.slice(1), ...asRecorded]
  }
}
