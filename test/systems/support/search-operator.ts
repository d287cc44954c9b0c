import { searchRing, type SearchRingOptions } from './search-ring.ts'
import { NodeClient } from '../../../systems/distrisearch/client/node-client.ts'
import { searchClient } from '../../../systems/distrisearch/client/commands.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'

/** A one-node cluster with accounts, and ways to use it as the holder of its key. */
export async function operatedNode(options: SearchRingOptions = {}) {
  const node = (await searchRing(1, { hasAccounts: true, ...options }))[0]!
  const request = async (
    line: string,
    body?: string | object,
    headers: Record<string, string> = {},
  ): Promise<Response> => {
    const [method = '', path = ''] = line.split(' ')
    return fetch(node.url + path, {
      method,
      body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
      headers: { ...(await searchAccess.headers(node.keyFile)), ...headers },
    })
  }
  return {
    node,
    request,
    client: new NodeClient([node.url], node.keyFile),
    run: (...words: string[]) => searchClient.workOf(words)!([node.url], node.keyFile),
    put: (path: string, text: string, headers?: Record<string, string>) =>
      request(`PUT /api/files?path=${encodeURIComponent(path)}`, text, headers),
    read: async (path: string) => {
      const response = await request(`GET /api/files/${resourceId({ node: 'uploads', path })}/download`)
      return response.ok ? response.text() : response.status
    },
  }
}
