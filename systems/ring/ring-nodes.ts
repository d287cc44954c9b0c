import type { ShownEvent, ShownMember } from '../../nodes/dht/messages/requests.ts'
import type { KnownCluster } from '../../runtime/net/known-cluster.ts'
import { clusterFetch, type Fetch } from '../../runtime/tls/node-fetch.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { ask, type HttpReply } from '../cluster/http-request.ts'
import { checkedFetch } from '../cluster/other-cluster.ts'
import type { OpenSystem } from './system.ts'

/** Fetches a node's view of the membership. Undefined if it does not respond or is not a member. */
export async function membersAt(
  fetchFrom: Fetch,
  url: string,
  timeoutMs?: Millis,
): Promise<readonly ShownMember[] | undefined> {
  const reply = await ask(fetchFrom, url, '/ring', undefined, timeoutMs)
  if (reply?.status !== 200) return undefined
  const { members } = reply.body as { readonly members: readonly ShownMember[] }
  return members.some(({ isSelf }) => isSelf) ? members : undefined
}

/** Fetches the ADD events of the current members, including those that are still handing over their data. */
export async function membersAndLeaversAt(
  fetchFrom: Fetch,
  url: string,
  timeoutMs?: Millis,
): Promise<readonly ShownEvent[] | undefined> {
  if ((await membersAt(fetchFrom, url, timeoutMs)) === undefined) return undefined
  const reply = await ask(fetchFrom, url, '/events', undefined, timeoutMs)
  if (reply?.status !== 200) return undefined
  const last = new Map((reply.body as readonly ShownEvent[]).map((event) => [event.nodeId, event]))
  return [...last.values()].filter(({ type }) => type === 'ADD')
}

/** The URLs that do not respond, and those of the members that the responding nodes suspect. */
export async function findSilentNodes(
  fetchFrom: Fetch,
  urls: readonly string[],
  timeoutMs: Millis,
): Promise<readonly string[]> {
  const replies = await Promise.all(urls.map((url) => ask(fetchFrom, url, '/ring', undefined, timeoutMs)))
  const members = replies.flatMap(
    (reply) => (reply?.body as { members?: readonly ShownMember[] } | undefined)?.members ?? [],
  )
  const suspected = members.filter(({ uri, isSuspected }) => isSuspected && !urls.includes(uri)).map(({ uri }) => uri)
  return [...new Set([...urls.filter((_, index) => replies[index] === undefined), ...suspected])]
}

export function reasonIn({ body }: HttpReply): string {
  return (body as { readonly error?: string }).error ?? 'it gave no reason'
}

/** Sends requests to a ring's nodes with the rights of whoever holds the key. */
export function operatorFetch({ access, scheme }: OpenSystem, keyFile: string, cluster?: KnownCluster): Fetch {
  const fetchFrom = access?.fetch(keyFile) ?? (scheme === 'https' ? clusterFetch(keyFile) : fetch)
  return checkedFetch(fetchFrom, cluster, keyFile)
}
