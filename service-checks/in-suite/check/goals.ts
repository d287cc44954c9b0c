/** Chooses what to check when a request has been answered. It applies the rules of journeys to the test so far. */
import type { SuiteDatabase } from '../../../stores/databases/relay.ts'
import { conflictsOf } from '../../journeys/check/effects.ts'
import { outlineOf, shapeOf } from '../../journeys/check/survey.ts'
import { boundariesOf, writingRefusalsOf } from '../../journeys/rivals/boundaries.ts'
import type { ObservedRequest, SavedState } from '../hub/requests.ts'
import { adaptHost, adaptRival, canHost, type RivalPool } from '../rivals/pool.ts'
import { addressSiblings, type Subject, wasCreatedBy } from '../rivals/siblings.ts'
import type { Send, Sendable } from '../trials/calls.ts'

/** One search: the races and faults of a request, or the races of two. */
export interface Goal {
  /** Equal for goals of which one is enough. */
  readonly key: string
  readonly requests: readonly [Sendable] | readonly [Sendable, Sendable]
  /** The first in which all requests succeed is used. */
  readonly states: readonly SavedState[]
  /** True if no test has seen these requests write in these states. If they do not, nothing is missing. */
  readonly isGuess: boolean
  /** True for two requests that are raced only because they use the same data. */
  readonly isPlainPair?: boolean
  /** True for a success and the refusal that follows it. */
  readonly isBoundary?: boolean
  /** True for two requests of one route that name different rows. */
  readonly usesTwoRows?: boolean
  /** Tells apart the goals that have the same key and requests, but build different rivals. */
  readonly variant?: unknown
  /** Gives the second request. What it sends for that becomes a part of the state. */
  readonly buildRival?: (send: Send) => Promise<Sendable | undefined>
  /** Set if the second request is from another test. Gives the forms in which the two may work together. */
  readonly adaptRival?: () => readonly Pick<Goal, 'requests' | 'states'>[]
}

/** Each rival costs a search, and the later a write, the more likely it is to concern the same rows. */
const MAX_RIVALS = 4

export function isWriting({ isOk, writes }: ObservedRequest): boolean {
  return isOk && writes.length > 0
}

export function listRoutes({ requests }: Goal): readonly string[] {
  return requests.map(({ original }) => original.route)
}

export function listDatabases({ states }: Goal): readonly SuiteDatabase[] {
  return [...new Set(states.flatMap((state) => [...state.keys()]))]
}

export function asSent(original: ObservedRequest): Sendable {
  return { original, request: original.captured.request, redirect: original.redirect }
}

function isSameRequest(a: ObservedRequest, b: ObservedRequest): boolean {
  // supertest has another port for each request.
  const textOf = ({ captured: { request } }: ObservedRequest): string =>
    JSON.stringify({ ...request, headers: request.headers.filter(([name]) => name !== 'host') })
  return textOf(a) === textOf(b)
}

/** A database that only the other request uses is as that one found it. */
function stateBefore(request: ObservedRequest, other: ObservedRequest): SavedState {
  return new Map([...other.before, ...request.before])
}

/** A request that succeeds in a new state may reach a store that only earlier requests of the test have used. */
function addOtherStores(state: SavedState, earlier: readonly ObservedRequest[]): SavedState {
  const services = new Set(Array.from(state.values(), ({ service }) => service))
  const others = earlier.flatMap(({ after }) => [...after]).filter(([, { service }]) => !services.has(service))
  return new Map([...state, ...others])
}

/** `test` ends with the request. `kinds` has one request of each kind that the suite has sent so far. */
export function goalsFor(test: readonly ObservedRequest[], kinds: readonly ObservedRequest[]): Goal[] {
  const request = test.at(-1)!
  return [...ownGoals(request, kinds), ...boundaryGoals(test), ...pairGoals(test)]
}

function ownGoals(request: ObservedRequest, kinds: readonly ObservedRequest[]): Goal[] {
  const { route, writes, status, before, isOk, isRead, mayWriteUnseen } = request
  const alone = { key: shapeOf(route, writes), requests: [asSent(request)], states: [before] } as const
  if (isWriting(request)) return [{ ...alone, isGuess: false }]
  if (isOk) return mayWriteUnseen && !isRead ? [{ ...alone, isGuess: true }] : []
  if (!writingRefusalsOf([...kinds, request]).includes(request)) return []
  const refusal = { ...asSent(request), expectedStatus: status }
  return [{ ...alone, key: JSON.stringify([alone.key, status]), requests: [refusal], isGuess: true }]
}

/** The last success races with the refusal that follows it, in the state in which only one of them should succeed. */
function boundaryGoals(test: readonly ObservedRequest[]): Goal[] {
  const boundaries = boundariesOf([test], isWriting).filter(({ refused }) => refused === test.at(-1))
  return boundaries.map(({ last, refused, identity }) => {
    const rival = { ...asSent(refused), redirect: last.route === refused.route ? last.redirect : undefined }
    const requests = isSameRequest(last, refused) ? ([asSent(last)] as const) : ([asSent(last), rival] as const)
    const state = addOtherStores(stateBefore(last, refused), test.slice(0, test.indexOf(last)))
    return { key: identity, requests, states: [state], isGuess: true, isBoundary: true }
  })
}

function pairGoals(test: readonly ObservedRequest[]): Goal[] {
  const request = test.at(-1)!
  if (!isWriting(request)) return []
  const rivals = test.slice(0, -1).filter((other) => isWriting(other) && !isSameRequest(other, request))
  return rivals
    .filter((other) => conflictsOf([other, request]).length > 0)
    .slice(-MAX_RIVALS)
    .reverse()
    .map((other) => {
      const states = [stateBefore(other, request), stateBefore(request, other)]
      return {
        key: identifyPair(other, request),
        requests: [asSent(other), asSent(request)],
        states,
        isGuess: true,
        isPlainPair: true,
      }
    })
}

/** Races the last request of `test` with the same request for a sibling row. `instanceGoals` covers rows that requests made. */
export function siblingGoals(test: readonly ObservedRequest[], subject: Subject): Goal[] {
  const write = test.at(-1)!
  if (wasCreatedBy(test, subject)) return []
  return addressSiblings(write.captured.request, subject).map((request) => ({
    key: JSON.stringify(['sibling row', outlineOf(write.route, write.writtenTables)]),
    requests: [asSent(write), { ...asSent(write), request }],
    states: [write.before],
    isGuess: true,
    usesTwoRows: true,
  }))
}

/** The key of the goal that races two requests of one test. */
export function identifyPair(...requests: readonly ObservedRequest[]): string {
  const outlines = requests.map(({ route, writtenTables }) => outlineOf(route, writtenTables))
  return JSON.stringify(outlines.sort())
}

/** Races the last request of `test`, which has written, with the conflicting requests of the whole suite. */
export function borrowRivals(test: readonly ObservedRequest[], pool: RivalPool, process: object): Goal[] {
  const request = test.at(-1)!
  const ownState = addOtherStores(request.before, test)
  return pool.add(request, process).map((rival): Goal => {
    // The rows of either test may be the ones on which both work, whichever test runs first.
    const earlierStates = canHost(rival, request) ? [stateBefore(rival.request, request)] : []
    return {
      key: JSON.stringify(['borrowed', identifyPair(rival.request, request)]),
      requests: [asSent(request), asSent(rival.request)],
      states: [ownState, ...earlierStates],
      isGuess: true,
      isPlainPair: true,
      adaptRival: () => [
        ...adaptRival(rival, test, process).map((form) => ({
          requests: [asSent(request), form] as const,
          states: [ownState],
        })),
        ...earlierStates.map((state) => ({ requests: adaptHost(rival, request, process), states: [state] })),
      ],
    }
  })
}
