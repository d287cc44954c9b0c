/** Finds the requests of a test that made a request's user and its rows, to repeat them or to swap two users. */
import { sortedBy, unique } from '../../search/data/lists.ts'
import type { JourneyRequest } from '../format/journey.ts'
import { referencesOf } from '../format/references.ts'
import { isDeclaredRead } from '../format/routes.ts'
import { credentialsOf, isCredential, namesIn } from './values.ts'

export interface TestRequest {
  /** Its position in the test. */
  readonly index: number
  readonly route: string
  readonly request: JourneyRequest
  readonly isOk: boolean
  /** The indexes of the requests whose responses it needs. */
  readonly needs: readonly number[]
}

/** Two users of a test take each other's place. */
export interface Swap {
  /** The requests whose responses take each other's place. The first of each belongs to the recorded sender. */
  readonly pairs: readonly (readonly [number, number])[]
  /** If no request has made the users: a request of the other one, whose credentials are sent. */
  readonly sender?: number | undefined
}

/** Every world of a state sends the repeated requests again. */
const MAX_PREPARATIONS = 8
/** A path such as `/teams/:id/members/:id` names two rows. */
const MAX_ROWS = 2
/** How many other users of a test are tried in the place of the sender. */
const MAX_SWAPS = 3

/** How the requests of one test depend on each other. Lists of indexes are in the order of the test. */
export class Lineage {
  private readonly requests: readonly TestRequest[]
  private readonly parents: readonly (readonly number[])[]

  constructor(requests: readonly TestRequest[]) {
    // A login depends on the sign-up that first had its email address, although it uses nothing of that response.
    const origins = new Map<string, TestRequest>()
    this.requests = requests
    this.parents = requests.map((one) => {
      const named = namesIn(one.request).flatMap((name) => origins.get(name) ?? [])
      if (one.isOk && !isDeclaredRead(one.request))
        for (const name of namesIn(one.request, (place) => !isCredential(place)))
          if (!origins.has(name)) origins.set(name, one)
      // Two sign-ups may share a value such as a password. The later one has what is new.
      const byRoute = Map.groupBy(
        named.filter(({ route }) => route !== one.route),
        ({ route }) => route,
      )
      const latest = Array.from(byRoute.values(), (same) => Math.max(...same.map(({ index }) => index)))
      return inOrder([...one.needs, ...latest])
    })
  }

  /** The requests before `end` that depend on any of `roots`, directly or not. */
  dependentsOf(roots: readonly number[], end: number): number[] {
    const found = new Set(roots)
    for (let index = 0; index < end; index++)
      if (this.parents[index]!.some((parent) => found.has(parent))) found.add(index)
    return [...found].filter((index) => !roots.includes(index))
  }

  /** What to repeat for another sender of a request, who has either the same rows or rows of their own. */
  secondUser(index: number, rows: 'same' | 'own'): number[] {
    const user = this.userOf(index)
    if (user.length === 0) return []
    const creators = this.ancestorsOf(this.rowsOf(index)).filter((one) => !user.includes(one))
    const dependents = this.dependentsOf(user, index)
    if (rows === 'own')
      return this.withPreparations([...user, ...creators.filter((one) => dependents.includes(one))], index)
    // Whatever has prepared the rows themselves must not happen twice.
    const onRows = new Set([
      ...creators,
      ...this.dependentsOf(creators, index).filter((one) => this.userOf(one).at(-1) === user.at(-1)),
    ])
    return this.withPreparations(user, index).filter((one) => user.includes(one) || !onRows.has(one))
  }

  /** For each row that a request names: the route that made it, and what to repeat for another such row. */
  secondRows(index: number): { readonly creator: string; readonly repeats: number[] }[] {
    return this.rowsOf(index)
      .filter((row) => !isDeclaredRead(this.requests[row]!.request))
      .slice(-MAX_ROWS)
      .map((row) => ({ creator: this.requests[row]!.route, repeats: this.withPreparations([row], index) }))
  }

  /** The ways in which another user of the test can send a request. The users that it names come first. */
  swapsOf(index: number): Swap[] {
    const user = this.userOf(index)
    if (user.length === 0) return this.otherSenders(index).map((sender) => ({ pairs: [], sender }))
    const login = this.requests[user.at(-1)!]!
    const logins = this.requests
      .slice(0, index)
      .filter((one) => one.isOk && one.route === login.route && !user.includes(one.index))
    // A second login of the same user has no sign-up of its own.
    const others = logins.map((one) => this.userBehind([one.index])).filter((other) => other[0] !== user[0])
    const named = new Set(this.ancestorsOf(this.rowsOf(index)))
    const ranked = sortedBy(others, (other) => [Number(!other.some((one) => named.has(one))), -other[0]!])
    return ranked.slice(0, MAX_SWAPS).map((other) => ({ pairs: this.counterparts(user, other, index) }))
  }

  private otherSenders(index: number): number[] {
    const textOf = ({ request }: TestRequest): string => JSON.stringify(credentialsOf(request))
    const fieldsOf = ({ request }: TestRequest): string =>
      JSON.stringify(Object.values(credentialsOf(request)).map((part) => Object.keys(part ?? {}).sort()))
    const own = this.requests[index]!
    const others = this.requests.filter(
      (one) =>
        one.isOk &&
        fieldsOf(one) === fieldsOf(own) &&
        textOf(one) !== textOf(own) &&
        this.userOf(one.index).length === 0,
    )
    return Array.from(Map.groupBy(others, textOf).values(), ([first]) => first!.index).slice(0, MAX_SWAPS)
  }

  /** Pairs what only one user has done with what only the other has done on the same route. */
  private counterparts(user: readonly number[], other: readonly number[], end: number): [number, number][] {
    const [ours, theirs] = [user, other].map((roots) => inOrder([...roots, ...this.dependentsOf(roots, end)]))
    const byRoute = (own: readonly number[], foreign: readonly number[]): Map<string, number[]> =>
      Map.groupBy(
        own.filter((one) => !foreign.includes(one) && this.requests[one]!.isOk),
        (one) => this.requests[one]!.route,
      )
    const candidates = byRoute(theirs!, ours!)
    return [...byRoute(ours!, theirs!)].flatMap(([route, indexes]) =>
      (candidates.get(route) ?? []).slice(0, indexes.length).map((one, at): [number, number] => [indexes[at]!, one]),
    )
  }

  /** The requests that lead to the credentials of this one, such as a sign-up and a login. */
  private userOf(index: number): number[] {
    return this.userBehind(this.issuersOf(index))
  }

  /** An administrator who has created the user is no part of that user. */
  private userBehind(issuers: readonly number[]): number[] {
    const found = new Set(issuers)
    for (const one of found) {
      const ownIssuers = this.issuersOf(one)
      const inData = this.parents[one]!.filter((parent) => !ownIssuers.includes(parent))
      for (const parent of issuers.includes(one) ? this.parents[one]! : inData) found.add(parent)
    }
    return inOrder([...found])
  }

  private issuersOf(index: number): number[] {
    const { request, needs } = this.requests[index]!
    const sourcesOf = (part: Partial<JourneyRequest>): Set<string | undefined> =>
      new Set(referencesOf({ method: request.method, path: '/', ...part }).map(({ source }) => source))
    const [inCredentials, anywhere] = [sourcesOf(credentialsOf(request)), sourcesOf(request)]
    // What the request does not refer to itself is in the claims of its token.
    return needs.filter(
      (need) => inCredentials.has(this.requests[need]!.request.as) || !anywhere.has(this.requests[need]!.request.as),
    )
  }

  private rowsOf(index: number): number[] {
    const user = this.userOf(index)
    return this.parents[index]!.filter((parent) => !user.includes(parent))
  }

  private ancestorsOf(indexes: readonly number[]): number[] {
    const found = new Set(indexes)
    for (const one of found) for (const parent of this.parents[one]!) found.add(parent)
    return inOrder([...found])
  }

  /** Adds what the test has done with a user or a row before the request, such as filling an order. */
  private withPreparations(creators: readonly number[], index: number): number[] {
    const preparations = this.dependentsOf(creators, index).filter((one) => {
      const { isOk, route, request } = this.requests[one]!
      return isOk && route !== this.requests[index]!.route && (!isDeclaredRead(request) || request.as !== undefined)
    })
    return inOrder([...creators, ...preparations.slice(-MAX_PREPARATIONS)])
  }
}

function inOrder(indexes: readonly number[]): number[] {
  return unique(indexes).sort((a, b) => a - b)
}
