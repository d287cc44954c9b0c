import type { Fetch } from '../../../runtime/tls/node-fetch.ts'
import { ask } from '../../cluster/http-request.ts'
import type { ListedNode } from '../http/shown.ts'

/** The URL of the coordinator that the node at `url` hears, if any. */
export async function coordinatorAt(fetchFrom: Fetch, url: string): Promise<string | undefined> {
  return (await nodesAt(fetchFrom, url)).find(({ isCoordinator }) => isCoordinator)?.url
}

/** The names that the node at `url` knows, by URL. It lists a node by its URL until it has heard the name. */
export async function namesAt(fetchFrom: Fetch, url: string): Promise<ReadonlyMap<string, string>> {
  const named = (await nodesAt(fetchFrom, url)).filter((node) => node.name !== node.url)
  return new Map(named.map((node) => [node.url, node.name]))
}

async function nodesAt(fetchFrom: Fetch, url: string): Promise<readonly ListedNode[]> {
  // Workers have only the first route, and gateways only the second.
  for (const path of ['/api/replication/nodes', '/api/nodes']) {
    const reply = await ask(fetchFrom, url, path)
    if (reply?.status === 200) return reply.body as readonly ListedNode[]
  }
  return []
}
