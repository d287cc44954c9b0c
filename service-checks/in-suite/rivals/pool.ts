/** Keeps one request of each kind from the whole suite, and lends it to later tests as a rival. */
import { headerOf, type HttpHeaders } from '../../../sim/protocols/http.ts'
import { shapeOf } from '../../journeys/check/survey.ts'
import { sortedBy } from '../../search/data/lists.ts'
import type { ObservedRequest, SavedState } from '../hub/requests.ts'
import type { Sendable } from '../trials/calls.ts'
import { measureFootprint, rankConflict, type TableFootprint } from './footprint.ts'
import { findReferences, redirectReferences, type Reference } from './references.ts'

export interface Rival {
  /** The request, with the rows that it has found unless they are many. */
  readonly request: ObservedRequest
  readonly footprint: TableFootprint
  readonly references: readonly Reference[]
  /** Identifies the process that has answered the request. */
  readonly process: object
}

/** These headers describe the request itself. Any other header may say who sends it. */
const OWN_HEADER = /^(?:content-|accept|if-)|idempoten|signature/
/** The most users as whom a rival is sent. Each sender costs a trial, and a test seldom has more users. */
const MAX_SENDERS = 3
/** Bounds the memory that a long suite needs for each kind of write. */
const MAX_KEPT_ROWS = 5000

function countRows(state: SavedState): number {
  const tables = [...state.values()].flatMap(({ image }) => [...image.tables.values()])
  return tables.reduce((sum, { entries }) => sum + entries.length, 0)
}

export class RivalPool {
  private readonly rivals = new Map<string, Rival>()

  /** Adds a request that has written. Returns the earlier ones that conflict with it, the most suspicious first. */
  add(request: ObservedRequest, process: object): readonly Rival[] {
    const shape = shapeOf(request.route, request.writes)
    if (!this.rivals.has(shape))
      this.rivals.set(shape, {
        request: {
          ...request,
          before: countRows(request.before) <= MAX_KEPT_ROWS ? request.before : new Map(),
          after: new Map(),
        },
        footprint: measureFootprint(request),
        references: findReferences(request),
        process,
      })
    const own = this.rivals.get(shape)!
    const rank = (other: Rival): number => (other === own ? 0 : rankConflict(own.footprint, other.footprint))
    const conflicting = [...this.rivals.values()].filter((other) => rank(other) > 0)
    return sortedBy(conflicting, (other) => [-rank(other)])
  }
}

/**
 * The forms in which a rival may work on the rows that the last request of `test` has found: as each user of that test,
 * and then with its own credentials.
 */
export function adaptRival(rival: Rival, test: readonly ObservedRequest[], process: object): readonly Sendable[] {
  const host = test.at(-1)!
  const { request: original } = rival
  const request = redirectReferences(original.captured.request, rival.references, host)
  const forms = new Map<string, Sendable>()
  const addForm = (sender: ObservedRequest, headers: HttpHeaders): void => {
    // A tRPC caller has its user in a context, and supertest has another port for each request.
    const identity = JSON.stringify([sender.captured.context, headers.filter(([name]) => name !== 'host').sort()])
    const borrowed = { sender: sender.captured.id, isFromSameProcess: rival.process === process }
    if (!forms.has(identity))
      forms.set(identity, { original, request: { ...request, headers }, redirect: original.redirect, borrowed })
  }
  for (const sender of [...test].reverse()) {
    const credentials = sender.captured.request.headers.filter(([name]) => !OWN_HEADER.test(name))
    const kept = request.headers.filter(([name]) => headerOf(credentials, name) === undefined)
    if (forms.size < MAX_SENDERS) addForm(sender, [...kept, ...credentials])
  }
  addForm(host, request.headers)
  return [...forms.values()]
}

/** Whether the rows that a rival has found fit the databases that `host` uses. */
export function canHost({ request: { before } }: Rival, host: ObservedRequest): boolean {
  const fits = [...before].every(
    ([database, { image }]) => host.before.get(database)?.image.structure === image.structure,
  )
  return before.size > 0 && fits
}

/** The pair the other way round: the rival as its own test has sent it, and `host` with the rival's rows and user. */
export function adaptHost(rival: Rival, host: ObservedRequest, process: object): readonly [Sendable, Sendable] {
  const { request: original } = rival
  const guest = { request: host, footprint: measureFootprint(host), references: findReferences(host), process }
  const [adapted] = adaptRival(guest, [original], process)
  // The application of the earlier test may be gone.
  const sender = host.captured.id
  const borrowed = { sender, isFromSameProcess: rival.process === process }
  return [
    { original, request: original.captured.request, redirect: original.redirect, borrowed },
    { ...adapted!, borrowed: { sender, isFromSameProcess: true } },
  ]
}
