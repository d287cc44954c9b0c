/** A request of the tests, with what it did. */
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import type { TableImage } from '../../../stores/databases/data/table-copy.ts'
import type { DatabaseImage, SuiteDatabase } from '../../../stores/databases/relay.ts'
import type { ChangedRow, Footprint } from '../../journeys/check/effects.ts'
import { isDeclaredRead, PARAMETER, redirectOf, routeNameOf } from '../../journeys/format/routes.ts'
import type { SeenRequest } from '../../journeys/rivals/boundaries.ts'
import { unique } from '../../search/data/lists.ts'
import { parsedIfJson } from '../../search/data/values.ts'
import { defaultOutcome } from '../../search/run/calls.ts'
import { differenceOf } from '../../../stores/contract/change-tracker.ts'
import { type DataAccess, hasTable, unionOf } from '../../../stores/contract/data-access.ts'
import type { TableChanges } from '../../search/data/trial.ts'
import { headerOf } from '../../../sim/protocols/http.ts'
import { isWrite, type StepRequest, withoutIds } from '../../../sim/protocols/steps.ts'
import { type CapturedRequest, fromBase64, type HttpResponse } from '../../agent/protocol.ts'
import type { Link } from './link.ts'
import type { RecordedCall } from './providers.ts'

export interface SavedDatabase {
  readonly service: string
  readonly image: DatabaseImage
}

/** The contents of the databases that some requests use. */
export type SavedState = ReadonlyMap<SuiteDatabase, SavedDatabase>

export interface TakenStep {
  readonly service: string
  readonly key: string
  readonly isCall: boolean
  /** The request that the step has sent, if it went to a store. */
  readonly sent?: StepRequest
  /** True if the step's connection was opened during the request. */
  readonly isOnNewLink?: boolean
  /** Exact only once the catalog has been read. */
  readonly access: () => DataAccess
}

export interface Activity {
  readonly captured: CapturedRequest
  /** The test file that has sent the request. Undefined under an unknown runner. */
  readonly testFile: string | undefined
  /** The start of the request, by the wall clock. Undefined if the test fakes the date. */
  readonly beganAtMs: number | undefined
  /** The connections to stores that the request has used. */
  readonly links: ReadonlySet<Link>
  readonly taken: readonly TakenStep[]
  readonly calls: readonly RecordedCall[]
  readonly before: SavedState
  readonly after: SavedState
  /** The databases whose changes from `before` to `after` may not all be its own. */
  readonly writtenByOthers: ReadonlySet<SuiteDatabase>
  /** True if it has left a timer, or if something has written meanwhile whose origin is unknown. */
  readonly mayWriteUnseen: boolean
  readonly obstacle: Obstacle | undefined
}

export interface ObservedRequest extends Activity, SeenRequest, Footprint {
  readonly status: number
  readonly redirect: string | undefined
  readonly answeredAtMs: number
}

/** Such a pattern stands for many routes, as that of a mounted library does. */
const WILDCARD = /\*|\.\.\.|\(\.|\{\//
/** A declared segment with many digits, or a long one with any digit, may be a secret, as in the path of a webhook. */
const POSSIBLE_TOKEN = /^(?:\D*\d){3}|^(?=.{16})\D*\d/
/** Common segments that have a digit, but are no ids. Their shape is that of an id such as `user2`. */
const TERM_WITH_DIGIT = /^(?:oauth[12]|saml2|fido2|auth0|2fa|u2f|i18n|l10n|b2[bc]|p2p|k8s|ipv[46]|base64)$/i

export function bodyOf({ body }: Pick<HttpResponse, 'body'>): unknown {
  return parsedIfJson(fromBase64(body).toString())
}

export function redirectIn({ status, headers }: HttpResponse): string | undefined {
  return redirectOf(status, headerOf(headers, 'location'))
}

/** Gives all parameters one name. The application has declared only `declaredEnd`, so ids before it are guessed. */
export function normalizeRoutePath(path: string, declaredEnd = path): string {
  const segments = path.replace(/(?<=.)\/$/, '').split('/')
  const firstDeclared = segments.length - declaredEnd.split('/').filter(Boolean).length
  const normalized = segments.map((segment, index) => {
    if (/^[:[]/.test(segment)) return PARAMETER
    if (TERM_WITH_DIGIT.test(segment)) return segment
    const mayBeValue = index < firstDeclared || POSSIBLE_TOKEN.test(segment)
    return mayBeValue ? withoutIds(segment, PARAMETER) : segment
  })
  return normalized.join('/')
}

export function routeOf({ request, pattern, routerPattern }: CapturedRequest): Pick<SeenRequest, 'route' | 'isRead'> {
  const { method } = request
  const isDeclared = pattern !== undefined && !WILDCARD.test(pattern)
  const path = isDeclared ? pattern : request.path.split('?')[0]!
  const route = normalizeRoutePath(path, isDeclared ? routerPattern : '')
  const message = { method, path, route, json: bodyOf(request) }
  return { route: routeNameOf(message), isRead: isDeclaredRead(message) }
}

export function describeRequest(activity: Activity): ObservedRequest {
  const { captured, taken } = activity
  const { status } = captured.response
  const rows = changedRows(activity)
  const idsOf = (steps: readonly TakenStep[]): string[] =>
    unique(steps.map(({ service, key }) => `${service} ${key}`)).sort()
  const byService = Map.groupBy(taken, ({ service }) => service)
  const access = new Map(
    Array.from(byService, ([service, steps]) => [service, unionOf(steps.map((step) => step.access()))]),
  )
  const tablesOf = (side: 'reads' | 'writes'): string[] =>
    [...access].flatMap(([service, { [side]: tables }]) =>
      (tables === 'all' ? [''] : tables).map((table) => `${service}/${table.toLowerCase()}`),
    )
  // A poller may have changed other tables meanwhile.
  const mayChange = (service: string, table: string): boolean => hasTable(access.get(service)!.writes, table)
  const hasWritten = (step: TakenStep): boolean =>
    isWrite(step.access()) &&
    (step.isCall || rows.some(({ service, table }) => service === step.service && mayChange(service, table)))
  return {
    ...activity,
    ...routeOf(captured),
    status,
    isOk: defaultOutcome({ status, body: bodyOf(captured.response) }) === 'ok',
    redirect: redirectIn(captured.response),
    answeredAtMs: Date.now(),
    steps: idsOf(taken),
    writes: idsOf(taken.filter(hasWritten)),
    writtenTables: tablesOf('writes'),
    usedTables: unique([...tablesOf('writes'), ...tablesOf('reads')]),
    rows,
    access,
  }
}

function changedRows({ before, after }: Activity): ChangedRow[] {
  return [...after].flatMap(([database, { service, image }]) => {
    const [earlier, later] = [before.get(database)!.image.tables, image.tables]
    return [...new Map([...earlier, ...later])].flatMap(([table, { key }]): ChangedRow[] => {
      const [old, now] = [earlier.get(table), later.get(table)]
      if (old === now) return []
      return asChangedRows(service, table, { key, ...differenceOf(rowsNotIn(old, now), rowsNotIn(now, old)) })
    })
  })
}

function asChangedRows(service: string, table: string, { key, removed, added }: TableChanges): ChangedRow[] {
  return [
    ...removed.map((row) => ({ service, table, key, row, identity: JSON.stringify([service, table, row]) })),
    ...added.map((row) => ({ service, table, key, row, identity: undefined })),
  ]
}

/** Most entries of a large table are the same objects in both images. */
function rowsNotIn(table: TableImage | undefined, other: TableImage | undefined): ChangedRow['row'][] {
  const shared = new Set(other?.entries)
  return table?.entries.filter((entry) => !shared.has(entry)).flatMap(({ rows }) => rows) ?? []
}

/** Whether something else has written to a request's databases while it ran. */
export function hasOverlapped({ before, writtenByOthers }: ObservedRequest): boolean {
  return [...before.keys()].some((database) => writtenByOthers.has(database))
}
