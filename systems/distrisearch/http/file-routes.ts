import type { HttpAnswer, HttpExchange, ServedRoute } from '../../../runtime/http/routes.ts'
import type { Right } from '../../../runtime/http/policy.ts'
import type { PublicFolders } from '../access/public-folders.ts'
import type { Records } from '../access/records.ts'
import { listProblems } from '../agent/problems.ts'
import type { StoredSecrets } from '../agent/stored-secrets.ts'
import type { Desk } from '../files/desk.ts'
import type { FileStore } from '../files/file-store.ts'
import { insist, patience, whileClientWaits } from '../files/patience.ts'
import { hangUpSignal } from '../../../runtime/http/hang-up.ts'
import { resourceOf } from '../files/resource-id.ts'
import type { SearchMetrics } from '../metrics.ts'
import type { SearchTracing } from '../tracing.ts'
import { found, refusal, refused, shownFailure } from './answers.ts'
import { download } from './download.ts'
import { streamEvents } from './event-stream.ts'
import { searchOf } from './search-query.ts'
import { shownFile, shownHit, shownNode } from './shown.ts'
import type { Sessions } from '../access/sessions.ts'
import { auditAs } from '../access/audit.ts'
import { findFile } from '../files/lookup.ts'
import { BAD_CONSISTENCY, consistencyOf, writeOptionsOf } from './request-options.ts'
import { type WantedFile, wantedFile } from './wanted-file.ts'

/** Short, because a user is waiting. */
const TIMEOUT_MS = 10_000

export interface FileServices {
  readonly desk: Desk
  readonly store: FileStore
  readonly records: Records
  readonly secrets: StoredSecrets
  readonly sessions: Sessions
  readonly folders: PublicFolders
  readonly metrics: SearchMetrics
  readonly tracing: SearchTracing
}

export function fileRoutes(services: FileServices): readonly ServedRoute[] {
  const { desk, store, sessions, folders, metrics } = services
  const get = (path: string, right: Right, serve: ServedRoute['serve']): ServedRoute => ({
    method: 'GET',
    path,
    right,
    serve: (exchange) => serve(exchange).catch(shownFailure),
  })
  /** A file that the caller may not read gets the same 404 as a missing one. */
  const getFile = (
    path: string,
    serve: (wanted: WantedFile, exchange: HttpExchange) => ReturnType<ServedRoute['serve']>,
  ) =>
    get(path, 'read:files', async (exchange) => {
      if (consistencyOf(exchange.query['consistency']) === undefined) return refused(400, BAD_CONSISTENCY)
      const wanted = await wantedFile(desk, exchange.parameters['id']!)
      const isReadable = wanted !== undefined && (await folders.isReadable(wanted.name, exchange.caller))
      return isReadable ? serve(wanted, exchange) : refused(404, 'there is no such file')
    })
  return [
    get('/api/search', 'read:files', (exchange) => search(services, exchange)),
    getFile('/api/files/:id', (wanted, exchange) => describe(desk, wanted, exchange)),
    getFile('/api/files/:id/download', async (wanted, exchange) => {
      const { node, path } = wanted.name
      const isDownload = exchange.request.method === 'GET'
      if (isDownload && exchange.caller.may('read:private')) auditAs(exchange.response, `${node}/${path}`)
      const answer = await download(desk, wanted, exchange)
      if (answer === undefined && isDownload) metrics.count('downloads')
      return answer
    }),
    get('/api/problems', 'list:problems', async () =>
      found(await listProblems(desk, services.records, services.secrets)),
    ),
    get('/api/nodes', 'read:nodes', () => listNodes(desk)),
    get('/api/events', 'read:events', (exchange) => streamEvents(desk, sessions, exchange)),
    {
      method: 'DELETE',
      path: '/api/files/:id',
      right: 'write:files',
      serve: (exchange) => remove(desk, store, exchange),
    },
  ]
}

async function search(
  { desk, folders, metrics, tracing }: FileServices,
  { query, caller, request: { headers } }: HttpExchange,
): Promise<HttpAnswer> {
  const asked = searchOf(query)
  if (typeof asked === 'string') return refused(400, asked)
  const readsAll = caller.may('read:private')
  const request = readsAll ? asked : { ...asked, within: await folders.readable() }
  const startedMs = performance.now()
  const answer = await tracing.search(headers, (trace) =>
    insist(desk, { ...request, ...(trace === undefined ? {} : { trace }) }, patience(TIMEOUT_MS)),
  )
  const { status, hits = [], unanswered = [], isWhole: isAnsweredByAll = false, hasUnsearchedText = false } = answer
  const isWhole = isAnsweredByAll && !hasUnsearchedText
  const durationMs = Math.round(10 * (performance.now() - startedMs)) / 10
  metrics.searched(status !== 200 ? 'failed' : isWhole ? 'whole' : 'partial', durationMs)
  if (status !== 200) return refusal(answer)
  if (asked.needsAllReplicas === true && !isAnsweredByAll)
    return refused(503, 'strong consistency needs every replica, and some did not respond')
  const summary = { isWhole, ...(hasUnsearchedText && { hasUnsearchedText }), durationMs }
  if (readsAll) return found({ hits: hits.map(shownHit), unanswered, ...summary })
  // Scores would reveal how many private files contain the search terms.
  const withoutScores = hits.map(shownHit).map(({ score: _score, ...hit }) => hit)
  return found({ hits: withoutScores, unanswered: [], ...summary })
}

async function describe(
  desk: Desk,
  { name, accepts }: WantedFile,
  { caller, query }: HttpExchange,
): Promise<HttpAnswer> {
  const level = consistencyOf(query['consistency'])
  const answer = await findFile(desk, name, level)
  if (answer.file === undefined) return refusal(answer)
  if (!accepts(answer.file)) return refused(404, 'there is no such file')
  if (!caller.may('read:nodes') || level === 'eventual') return found(shownFile(answer.file))
  const { copies = [] } = await desk.ask({ type: 'FIND COPIES', ...name, path: answer.file.path })
  return found({ ...shownFile(answer.file), copies })
}

/** Deletes a file. A watched file is stored again if it changes in its folder, or its node starts again. */
async function remove(desk: Desk, store: FileStore, exchange: HttpExchange): Promise<HttpAnswer> {
  const { parameters } = exchange
  const options = writeOptionsOf(exchange)
  if (typeof options === 'string') return refused(400, options)
  const name = resourceOf(parameters['id']!)
  if (name === undefined) return refused(404, 'there is no such file')
  const isEventual = options.consistency === 'eventual'
  const answer = await findFile(desk, name, isEventual ? 'eventual' : 'quorum')
  if (answer.file === undefined) return refusal(answer)
  const { path, revision } = answer.file
  try {
    await whileClientWaits(TIMEOUT_MS, hangUpSignal(exchange.response), (deadline) =>
      store.remove({ ...name, path }, revision, deadline, options),
    )
    return found({ id: parameters['id'], ...name }, isEventual ? 202 : 200)
  } catch (error) {
    return shownFailure(error)
  }
}

export async function listNodes(desk: Desk): Promise<HttpAnswer> {
  const answer = await desk.ask({ type: 'NODES' })
  return answer.nodes === undefined ? refusal(answer) : found(answer.nodes.map(shownNode))
}
