import type { Fetch } from '../../../runtime/tls/node-fetch.ts'
import { ask } from '../../cluster/ring/ring-nodes.ts'
import type { ListedNode } from '../http/shown.ts'

/** The URL of the coordinator that the node at `url` hears, if any. */
export async function coordinatorAt(fetchFrom: Fetch, url: string): Promise<string | undefined> {
  // Workers have only the first route, and older releases only the second.
  for (const path of ['/api/replication/nodes', '/api/nodes']) {
    const reply = await ask(fetchFrom, url, path)
    if (reply?.status === 200)
      return (reply.body as readonly ListedNode[]).find(({ isCoordinator }) => isCoordinator)?.url
  }
  return undefined
}
