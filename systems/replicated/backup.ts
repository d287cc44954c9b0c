import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import type { ClientReply, ClientRequest } from '../../nodes/raft/messages/messages.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { passiveService, type PeerService, type ServiceHost } from '../../runtime/host/services.ts'
import type { NodeId, Tagged } from '../../sim/machine/machine.ts'
import { protocol } from '../../sim/machine/protocol.ts'
import { NotDone } from '../cluster/attempt.ts'
import type { BackupEntry } from '../cluster/backup-file.ts'
import { ClientSession, type SessionOptions } from './client-session.ts'
import { readClient } from '../cluster/configuration.ts'
import { entriesOf, type Entry } from './backup-entries.ts'
import type { Replication } from '../../nodes/replicated/replication.ts'
import { BARRIER } from '../../nodes/replicated/state-machine.ts'

/** A page ends after this many entries or characters, so it stays well below the size limit of a message. */
const PAGE_ENTRIES = 200
const PAGE_CHARACTERS = 1024 * 1024
const MAX_COPIES = 4
const COPY_IDLE_MS = 15_000
const PAGE_TIMEOUT_MS = 3_000
const RETRY_MS = 100

const count = z.int().nonnegative()
const requestSchema = z.strictObject({ type: z.literal('BackupRequest'), attempt: count, offset: count })
/** An empty page is the last one. Null: the server cannot provide a backup now. */
const pageSchema = z.strictObject({
  type: z.literal('BackupPage'),
  attempt: count,
  entries: z.array(z.tuple([z.string(), z.string()])).nullable(),
})
type BackupRequest = z.infer<typeof requestSchema>
type BackupPage = z.infer<typeof pageSchema>

const backupProtocol = protocol<BackupRequest | BackupPage>({
  BackupRequest: { transport: 'stream', schema: requestSchema, open: true },
  BackupPage: { transport: 'stream', schema: pageSchema },
})

interface Copy {
  readonly attempt: number
  readonly expiry: NodeJS.Timeout
  /** The entries that have not been sent, and the offset of the first. */
  entries?: Iterator<Entry>
  offset: number
}

function takePage(copy: Copy): Entry[] | undefined {
  if (copy.entries === undefined) return undefined
  const page: Entry[] = []
  let characters = 0
  while (page.length < PAGE_ENTRIES && characters < PAGE_CHARACTERS) {
    const { done, value: entry } = copy.entries.next()
    if (done === true) break
    page.push(entry)
    characters += entry[0].length + entry[1].length
  }
  copy.offset += page.length
  return page
}

/**
 * Serves backups from a running server. It first does a linearizable read: once that is answered, the server has
 * applied every write that was acknowledged before the request, so a copy of its data contains them all.
 */
export function backupSource(replication: Replication): PeerService {
  let host: ServiceHost
  let deliver: ((message: Tagged) => boolean) | undefined
  const copies = new Map<NodeId, Copy>()
  const release = (client: NodeId): void => {
    clearTimeout(copies.get(client)?.expiry)
    copies.delete(client)
  }
  const sendPage = (client: NodeId, attempt: number, offset: number): void => {
    const copy = copies.get(client)
    const entries = copy?.attempt === attempt && copy.offset === offset ? takePage(copy) : undefined
    const page: BackupPage = { type: 'BackupPage', attempt, entries: entries ?? null }
    host.send(client, page)
    if (entries?.length) copy!.expiry.refresh()
    else release(client)
  }
  return {
    protocol: backupProtocol,
    attach: (attached) => {
      host = attached
    },
    start: async (toMachine) => {
      deliver = toMachine
    },
    intercept: (client, message) => {
      if (message.type !== 'BackupRequest') return false
      const { attempt, offset } = message as BackupRequest
      if (offset === 0) release(client)
      if (offset > 0 || copies.size >= MAX_COPIES) sendPage(client, attempt, offset)
      else {
        copies.set(client, { attempt, offset: 0, expiry: setTimeout(() => release(client), COPY_IDLE_MS).unref() })
        const read: ClientRequest = {
          type: 'ClientRequest',
          session: client,
          serial: attempt,
          command: BARRIER,
        }
        deliver?.(read)
      }
      return true
    },
    receive: (message) => {
      const { session: client, serial, status } = message as ClientReply
      const copy = copies.get(client)
      if (copy?.attempt !== serial || copy.entries !== undefined) return
      if (status === 'ok') copy.entries = entriesOf(replication, host.state() as RaftState)
      sendPage(client, serial, 0)
    },
    stop: async () => {
      for (const client of copies.keys()) release(client)
    },
  }
}

/** Fetches the data as of one moment. If a server fails, starts again with the next until `retryForMs` is over. */
export async function* raftEntries(
  options: SessionOptions,
  retryForMs: number,
  deadline?: AbortSignal,
): AsyncGenerator<BackupEntry> {
  const servers = Object.keys(readClient(options.layout, options.system, options.client).servers)
  let host: ServiceHost
  let onPage: ((page: BackupPage) => void) | undefined
  let cancelPage: (() => void) | undefined
  deadline?.addEventListener('abort', () => cancelPage?.())
  const service: PeerService = {
    ...passiveService,
    protocol: backupProtocol,
    attach: (attached) => {
      host = attached
    },
    intercept: (_from, message) => {
      if (message.type === 'BackupPage') onPage?.(message as BackupPage)
      return false
    },
  }
  const fetchPage = (request: BackupRequest): Promise<BackupPage['entries']> =>
    new Promise((resolve) => {
      if (deadline?.aborted === true) return resolve(null)
      const round = 1 + Math.floor(request.attempt / servers.length)
      const timeout = setTimeout(resolve, Math.min(retryForMs / servers.length, round * PAGE_TIMEOUT_MS), null)
      cancelPage = () => {
        clearTimeout(timeout)
        resolve(null)
      }
      onPage = ({ attempt, entries }) => {
        if (attempt !== request.attempt) return
        clearTimeout(timeout)
        resolve(entries)
      }
      host.send(servers[request.attempt % servers.length]!, request)
    })
  const session = await ClientSession.open({ ...options, services: { '.backup': service } })
  try {
    const untilMs = performance.now() + retryForMs
    for (let attempt = 0; attempt < servers.length || performance.now() < untilMs; attempt++) {
      const entries: BackupEntry[] = []
      let page: BackupPage['entries']
      do {
        page = await fetchPage({ type: 'BackupRequest', attempt, offset: entries.length })
        entries.push(...(page ?? []))
      } while (page?.length)
      if (page !== null) return yield* entries
      if (deadline?.aborted === true && entries.length > 0) throw new NotDone('the backup did not finish in time')
      if (deadline?.aborted === true) break
      if (options.cluster?.hasAdmitted === false && options.cluster.foreign.size === servers.length) break
      await sleep(RETRY_MS)
    }
  } finally {
    await session.close()
  }
  throw new NotDone(
    'no server could confirm that it is up to date. A backup needs a running majority and a server of this release. ' +
      `If the majority is lost, use petrel client ${options.system.name} recover SERVER FILE`,
  )
}
