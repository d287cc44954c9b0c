/** `data:` and `blob:` URLs, which need no network. Node's own `fetch` reads them. */
import { nodeGlobals } from '../../../nodejs/host/dom-environment.ts'
import type { StoredResponse } from './cache.ts'

export const { fetch: fetchLocal } = nodeGlobals

export function isLocal({ protocol }: URL): boolean {
  return protocol === 'data:' || protocol === 'blob:'
}

export async function readLocal(url: URL, method: string): Promise<StoredResponse> {
  const response = await fetchLocal(url, { method })
  const head = { status: response.status, words: response.statusText, headers: [...response.headers].flat() }
  return { head, body: Buffer.from(await response.arrayBuffer()) }
}
