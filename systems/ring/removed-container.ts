/** A node that has left its ring, but whose container Compose still starts. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { writeDurably } from '../../runtime/disk/durable.ts'
import { aborted, listenForInterruption } from '../../runner/terminal/interruption.ts'
import type { Log } from '../../runtime/log/log.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** A node that is started after it has left joins again. Starting a container does not mean that the operator wants this. */
const MARKER_FILE = 'left-ring'

export function markAsLeft(dataDirectory: string): void {
  writeDurably(join(dataDirectory, MARKER_FILE), '')
}

export function isMarkedAsLeft(dataDirectory: string): boolean {
  return pathExists(join(dataDirectory, MARKER_FILE))
}

/**
 * Keeps the container of a node that has left its ring alive and healthy, until it is stopped. Otherwise the engine would
 * restart it forever, and `docker compose up --wait` would fail for a cluster that works.
 */
export async function idleAfterLeaving(node: string, { host, port }: Address, log: Log): Promise<void> {
  const { signal } = listenForInterruption()
  const server = createServer(({ url }, response) => {
    const isHealthCheck = url === '/readyz' || url === '/healthz'
    response.writeHead(isHealthCheck ? 200 : 404, { 'content-type': 'application/json' })
    response.end(`${JSON.stringify({ node, status: 'removed' })}\n`)
  })
  await once(server.listen(port, host), 'listening')
  log.warn(
    {},
    'is no longer a member, and has handed over its data. Its container is idle. To join again, it needs an empty volume',
  )
  await aborted(signal)
  server.close()
  server.closeAllConnections()
}
