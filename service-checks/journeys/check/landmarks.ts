/**
 * Finds the requests of a token in a later recording of the same tests. A test that gains a request gives a
 * journey with another name, in which the other requests have moved.
 */
import { createHash } from 'node:crypto'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { sortedBy, unique } from '../../search/data/lists.ts'
import { fixtureIdentityOf, requestIdentityOf } from '../import/identity.ts'
import type { Catalogue, PlannedRequest, Entry } from './catalogue.ts'
import type { StatePlan } from './cover.ts'

/** Digests of what a state needs from one journey. They are short, because tokens are pasted into source files. */
export interface Landmarks {
  readonly fixture: string
  /** In order. `route` includes the status, and `content` leaves out generated values. */
  readonly requests: readonly (readonly [index: number, route: string, content: string])[]
}

export interface MarkedState extends StatePlan {
  /** By journey. The tokens of version 0.4 have none. */
  readonly landmarks?: Readonly<Record<string, Landmarks>> | undefined
}

interface Location {
  readonly journey: string
  /** By the former index. */
  readonly indexes: ReadonlyMap<number, number>
}

const DIGEST_LENGTH = 4

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url').slice(0, DIGEST_LENGTH)
}

const routeMarkOf = ({ route, request }: Entry): string => digestOf(`${route} ${request.status}`)
const contentMarkOf = ({ request }: Entry): string => digestOf(requestIdentityOf(request))

/** `move` gives the new index of a request. */
function withIndexes(state: StatePlan, move: (journey: string, index: number) => number): StatePlan {
  const own = (index: number): number => move(state.journey, index)
  const moved = ({ anchor, variation, ...request }: PlannedRequest): PlannedRequest => ({
    ...request,
    index: move(request.journey, request.index),
    anchor: anchor === undefined ? undefined : own(anchor),
    variation:
      variation?.kind === 'swapped users'
        ? {
            ...variation,
            pairs: variation.pairs.map(([a, b]) => [own(a), own(b)]),
            sender: variation.sender === undefined ? undefined : own(variation.sender),
          }
        : variation,
  })
  return {
    ...state,
    prefix: state.prefix.map(own),
    repeats: state.repeats?.map(own),
    operations: state.operations.map((operation) => ({ ...operation, choice: moved(operation.choice) })),
  }
}

export function landmarksOf(catalogue: Catalogue, state: StatePlan): Record<string, Landmarks> {
  const needed = new Map([[state.journey, new Set<number>()]])
  withIndexes(state, (journey, index) => {
    needed.set(journey, (needed.get(journey) ?? new Set<number>()).add(index))
    return index
  })
  const landmarks = Array.from(needed, ([journey, indexes]): [string, Landmarks] => {
    const entries = catalogue.entriesOf(journey).filter(({ index }) => indexes.has(index))
    const requests = entries.map((entry) => [entry.index, routeMarkOf(entry), contentMarkOf(entry)] as const)
    return [journey, { fixture: digestOf(fixtureIdentityOf(catalogue.journey(journey))), requests }]
  })
  return Object.fromEntries(landmarks)
}

/** The earliest requests in order that fit. Undefined unless each landmark has one. */
function matchIn(
  entries: readonly Entry[],
  { requests }: Landmarks,
  needsContent: boolean,
): Location['indexes'] | undefined {
  const indexes = new Map<number, number>()
  for (const entry of entries) {
    const [former, route, content] = requests[indexes.size] ?? []
    if (route === routeMarkOf(entry) && (!needsContent || content === contentMarkOf(entry)))
      indexes.set(former!, entry.index)
  }
  return indexes.size === requests.length ? indexes : undefined
}

/**
 * A journey of another name must have the same fixture or the same contents. The routes alone may be those of another
 * test, whose data need not show the bug.
 */
function locate(catalogue: Catalogue, name: string, landmarks: Landmarks): Location {
  const entries = catalogue.files.some((file) => file.name === name) ? catalogue.entriesOf(name) : []
  const isInPlace = landmarks.requests.every(
    ([index, route]) => index < entries.length && routeMarkOf(entries[index]!) === route,
  )
  if (entries.length > 0 && isInPlace) return { journey: name, indexes: new Map() }
  const candidates = catalogue.files.flatMap(({ name: journey, journey: contents }) => {
    const byRoute = matchIn(catalogue.entriesOf(journey), landmarks, false)
    if (byRoute === undefined) return []
    const byContent = matchIn(catalogue.entriesOf(journey), landmarks, true)
    const likeness = [
      journey === name,
      byContent !== undefined,
      digestOf(fixtureIdentityOf(contents)) === landmarks.fixture,
    ]
    return likeness.includes(true) ? [{ journey, indexes: byContent ?? byRoute, likeness }] : []
  })
  const [best] = sortedBy(candidates, ({ likeness }) => likeness.map((isAlike) => (isAlike ? 0 : 1)))
  if (best !== undefined) return best
  throw new UsageError(
    'bad-token',
    `No journey has the requests that a token took from ${name}. Restore that test, or remove the token.`,
  )
}

/** The state in terms of the present journeys. */
export function relocated(catalogue: Catalogue, state: MarkedState): StatePlan {
  const locations = new Map(
    Object.entries(state.landmarks ?? {}).map(([name, marks]) => [name, locate(catalogue, name, marks)]),
  )
  if ([...locations].every(([name, { journey, indexes }]) => journey === name && indexes.size === 0)) return state
  const nameOf = (name: string): string => locations.get(name)?.journey ?? name
  const moved = withIndexes(state, (journey, index) => locations.get(journey)?.indexes.get(index) ?? index)
  const journey = nameOf(state.journey)
  const operations = moved.operations.map((one) => ({
    ...one,
    choice: { ...one.choice, journey: nameOf(one.choice.journey) },
  }))
  // The others may now take a value from the request that is new.
  const entries = catalogue.entriesOf(journey)
  const sent = operations.flatMap(({ choice }) => choice.anchor ?? (choice.journey === journey ? choice.index : []))
  const needed = new Set([...moved.prefix, ...sent.flatMap((index) => entries[index]!.needs)])
  for (const index of needed) for (const need of entries[index]!.needs) needed.add(need)
  return { ...moved, journey, operations, prefix: unique(needed).sort((a, b) => a - b) }
}
