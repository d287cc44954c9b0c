/** Carries a backup from the containers to the host, which reaches only the HTTP API. */
import { pipeline } from 'node:stream/promises'
import type { ServerStatus } from '../../nodes/raft/messages/asking.ts'
import { hangUpSignal } from '../../runtime/http/hang-up.ts'
import type { HttpAnswer, HttpExchange, ServedRoute } from '../../runtime/http/routes.ts'
import { CLUSTER_HEADER } from '../../runtime/net/known-cluster.ts'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { NotDone } from '../cluster/attempt.ts'
import { type BackupEntry, backupLines } from '../cluster/backup-file.ts'
import type { SessionOptions } from './client-session.ts'
import { rawParameters } from '../cluster/configuration.ts'
import { printable } from '../cluster/printable.ts'
import { ask } from '../cluster/http-request.ts'
import type { Members } from './system.ts'
import { raftEntries } from './backup.ts'
import { membersIn } from './members/requests.ts'

const PATH = '/api/backup'

/** Responds with a backup file. `retryForMs` in the query limits the search for a server that is up to date. */
export function backupRoute(options: SessionOptions, defaultRetryForMs: Millis): ServedRoute {
  return { method: 'GET', path: PATH, serve: (exchange) => serveBackup(options, defaultRetryForMs, exchange) }
}

async function serveBackup(
  options: SessionOptions,
  defaultRetryForMs: Millis,
  { query, response }: HttpExchange,
): Promise<HttpAnswer | undefined> {
  const { layout, system, cluster } = options
  const retryForMs = Number(query['retryForMs'] ?? defaultRetryForMs)
  if (!(retryForMs > 0)) return { status: 400, body: { error: '"retryForMs" must be a positive number' } }
  // Another cluster's containers may have taken the port.
  if (cluster !== undefined) response.setHeader(CLUSTER_HEADER, cluster.label.id)
  const header = { system: system.name, startedAt: new Date().toISOString(), parameters: rawParameters(layout) }
  const entries: BackupEntry[] = []
  try {
    for await (const entry of raftEntries(options, retryForMs, hangUpSignal(response))) entries.push(entry)
  } catch (error) {
    if (error instanceof NotDone) return { status: 503, body: { error: error.message } }
    throw error
  }
  response.writeHead(200, { 'content-type': 'application/x-ndjson', 'cache-control': 'no-store' })
  await pipeline(backupLines(header, entries), response)
  return undefined
}

/** What a backup from the HTTP API at `url` has to work with. Undefined if the API does not tell in time. */
export async function fetchMembers(fetchFrom: Fetch, url: string, timeoutMs: Millis): Promise<Members | undefined> {
  const reply = await ask(fetchFrom, url, '/api/status', undefined, timeoutMs)
  const { servers } = (reply?.body ?? {}) as { readonly servers?: readonly ServerStatus[] }
  return Array.isArray(servers) ? membersIn({ outcome: 'status', servers }) : undefined
}

/** The bytes of a backup from the HTTP API at `url`. The caller verifies them. */
export async function* downloadBackup(fetchFrom: Fetch, url: string, retryForMs: Millis): AsyncGenerator<Uint8Array> {
  const response = await fetchFrom(`${url}${PATH}?retryForMs=${retryForMs}`).catch((error: Error) => {
    throw new NotDone(
      error.name === 'AbortError'
        ? 'the backup did not finish in time'
        : `the service http does not respond at ${url}. Start the containers`,
    )
  })
  if (response.status === 404)
    throw new NotDone(`${url} serves no backups. Upgrade the containers: repeat their petrel setup with --force`)
  if (!response.ok) {
    const { error = `status ${response.status}` } = (await response.json().catch(() => ({}))) as { error?: string }
    throw new NotDone(printable(error))
  }
  try {
    yield* response.body!
  } catch (error) {
    throw new NotDone(`the transfer from ${url} did not finish (${(error as Error).message})`)
  }
}
