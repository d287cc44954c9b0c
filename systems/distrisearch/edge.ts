import { join } from 'node:path'
import { AuditLog } from './auth/audit-log.ts'
import { TextExtractor } from './extraction/text-extractor.ts'
import type { NodeEdge, NodeEnvironment } from '../ring/system.ts'
import { Accounts } from './access/accounts.ts'
import { Attempts } from './access/attempts.ts'
import { Audit } from './access/audit.ts'
import { PublicFolders } from './access/public-folders.ts'
import { Records } from './access/records.ts'
import { RequestLimits } from './access/request-limits.ts'
import { Sessions } from './access/sessions.ts'
import { agentFor } from './agent/folder-agent.ts'
import { hostFolderOfContainer } from '../compose/inside.ts'
import { Desk } from './files/desk.ts'
import { FileStore } from './files/file-store.ts'
import { Uploads } from './files/uploads.ts'
import { accountRoutes } from './http/account-routes.ts'
import { CHECKPOINT_RIGHT, checkpointRoutes } from './http/checkpoint-routes.ts'
import { fileRoutes } from './http/file-routes.ts'
import { healthRoutes, whyNotReady } from './http/health-routes.ts'
import { nodeRoutes, ringAnswer, ringRoutes } from './http/node-routes.ts'
import { uploadRoutes } from './http/upload-routes.ts'
import { SearchMetrics } from './metrics.ts'
import { searchPage } from './page/document.ts'
import { SEARCH_PARAMETERS, type SearchParameters } from '../../nodes/deployments/distrisearch.ts'
import { SearchTracing } from './tracing.ts'
import { Reindexer } from './agent/reindexer.ts'
import { StoredSecrets } from './agent/stored-secrets.ts'
import { rpcRoute } from './http/rpc-route.ts'
import { passiveService } from '../../runtime/host/services.ts'

/** Long enough to upload a large file over a slow connection in one request. */
const REQUEST_MS = 6 * 3_600_000
const HEADERS_MS = 20_000
const SLACK_MS = 5_000
/** URLs contain file ids, which grow with the file's path. */
const HEADER_BYTES = 32 * 1024

/**
 * Builds a node's HTTP API and its services. Client routes and internal routes are kept apart, so that they can be
 * served on different ports.
 */
export function searchEdge(
  { REQUEST_TIMEOUT, AUDIT_RETENTION_DAYS = SEARCH_PARAMETERS.AUDIT_RETENTION_DAYS }: SearchParameters,
  { dataDirectory, folder, role, log, url, keyFile }: NodeEnvironment,
): NodeEdge {
  const desk = new Desk()
  const extractor = new TextExtractor()
  const store = new FileStore(desk, extractor, log)
  const reindexer = new Reindexer({ dataDirectory, desk, store, log, url })
  const metrics = new SearchMetrics(desk, role)
  const tracing = new SearchTracing(url)
  const uploads = new Uploads(join(dataDirectory, 'uploads'), store, ({ content }) => {
    metrics.count('uploads')
    metrics.count('uploadedBytes', content!.sizeBytes)
  })
  const records = new Records(desk)
  const secrets = new StoredSecrets({ desk, store, records, keyFile, log })
  const [accounts, folders] = [new Accounts(records), new PublicFolders(records)]
  const audit = new Audit(new AuditLog(join(dataDirectory, 'audit'), AUDIT_RETENTION_DAYS, log))
  const [attempts, requests] = [new Attempts(records), new RequestLimits(records)]
  const sessions = new Sessions({ records, accounts, attempts, requests, audit, metrics, keyFile, url })
  const forClients = [
    ...accountRoutes({ sessions, accounts, folders, audit }),
    ...fileRoutes({ desk, store, records, secrets, sessions, folders, metrics, tracing }),
    ...uploadRoutes(uploads),
    ...checkpointRoutes(desk, records, reindexer),
  ]
  const served = [...(role === 'worker' ? [] : forClients), ...(role === 'gateway' ? [] : nodeRoutes(desk))]
  return {
    admit: (request, route, response) => sessions.admit(request, route, response),
    routes: [...served, rpcRoute(served), ...(role === 'gateway' ? [] : ringRoutes), ...healthRoutes(desk)],
    ...(role === 'worker' ? {} : { pages: { '/': searchPage } }),
    // In containers, the host reaches only the gateway's port for clients.
    forKeyHolder: { right: CHECKPOINT_RIGHT, isSigned: (request) => sessions.isSignedWithKey(request) },
    answer: ringAnswer,
    limits: {
      answerMs: 2 * REQUEST_TIMEOUT + SLACK_MS,
      requestMs: REQUEST_MS,
      headersMs: HEADERS_MS,
      headerBytes: HEADER_BYTES,
    },
    services: {
      agent: agentFor(folder, {
        hostFolder: hostFolderOfContainer(),
        url,
        records,
        dataDirectory,
        desk,
        store,
        secrets,
        log,
      }),
      secrets,
      reindexer,
      desk,
      sessions,
      metrics,
      tracing,
      health: { ...passiveService, whyNotReady: () => whyNotReady(desk) },
      extractor: { ...passiveService, stop: () => extractor.close() },
    },
  }
}
