import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { Address } from '../../sim/machine/machine.ts'
import { listenError } from '../net/addresses/listen-error.ts'
import type { HostedMachine } from './host-machine.ts'
import { metricsOf } from './metrics.ts'
import type { PeerServices } from './services.ts'
import { namesThisHost, OTHER_HOST } from '../net/addresses/host-header.ts'

const MAX_CONNECTIONS = 64
const REQUEST_MS = 5_000

/** A node's `/healthz` and `/metrics`. */
export interface StatusServer {
  readonly address: Address
  close(): Promise<void>
}

/**
 * Serves `GET /healthz` (200 while the node runs, then 503), `GET /readyz` (200 while it can serve clients) and
 * `GET /metrics` (Prometheus format, including the node's services). `names` are further names for the Host header.
 */
export async function serveStatus(
  node: HostedMachine,
  address: Address,
  services?: PeerServices,
  names: readonly string[] = [],
): Promise<StatusServer> {
  const registry = await metricsOf(node, services)
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method, url } = request
    const path = url?.split('?')[0]
    if (!namesThisHost(request, [address.host, ...names]))
      end(response, 403, 'text/plain', `Forbidden: ${OTHER_HOST}.\n`)
    else if (method !== 'GET' && method !== 'HEAD')
      end(response, 405, 'text/plain', 'Method not allowed. Use GET or HEAD.\n')
    else if (path === '/healthz') {
      const { isRunning, self, figures } = node
      const problem = Object.values(services ?? {})
        .map((service) => service.problem?.())
        .find(Boolean)
      const status = !isRunning ? 'ending' : problem === undefined ? 'ok' : 'degraded'
      const body = { node: self, status, problem, events: figures.events, waiting: figures.waiting }
      end(response, status === 'ok' ? 200 : 503, 'application/json', `${JSON.stringify(body)}\n`)
    } else if (path === '/readyz') {
      const problems = Object.values(node.isRunning ? (services ?? {}) : {}).map(
        async (service) => service.problem?.() ?? service.whyNotReady?.(),
      )
      const problem = node.isRunning ? (await Promise.all(problems)).find(Boolean) : 'the node is stopping'
      const body = { node: node.self, status: problem === undefined ? 'ready' : 'not ready', problem }
      end(response, problem === undefined ? 200 : 503, 'application/json', `${JSON.stringify(body)}\n`)
    } else if (path === '/metrics') end(response, 200, registry.contentType, await registry.metrics())
    else end(response, 404, 'text/plain', 'Not found. Use /healthz, /readyz or /metrics.\n')
  }
  const server = createServer({ requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS }, (request, response) => {
    answer(request, response).catch(() => end(response, 500, 'text/plain', 'Failed to collect the metrics.\n'))
  })
  server.maxConnections = MAX_CONNECTIONS
  const listening = await listen(server, address)
  void node.ended.then(() => close(server))
  return { address: listening, close: () => close(server) }
}

function listen(server: Server, { host, port }: Address): Promise<Address> {
  return new Promise((resolve, reject) => {
    const refuse = (error: Error): void => reject(listenError({ host, port }, error))
    server.once('error', refuse)
    server.listen(port, host, () => {
      server.off('error', refuse)
      resolve({ host, port: (server.address() as { readonly port: number }).port })
    })
  })
}

function close(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve())
    server.closeAllConnections()
  })
}

function end(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' })
  response.end(body)
}
