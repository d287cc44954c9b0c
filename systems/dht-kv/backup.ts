import { setTimeout } from 'node:timers/promises'
import type { Answer, ShownEvent } from '../../nodes/dht/messages/requests.ts'
import { NotDone } from '../cluster/attempt.ts'
import type { BackupEntry } from '../cluster/backup-file.ts'
import { membersAndLeaversAt } from '../ring/ring-nodes.ts'
import type { RingAccess } from '../ring/system.ts'

const CONCURRENT_READS = 16
const RETRY_MS = 250

/** Reads every key of a running ring. Each has the values it had at some time during the backup. */
export async function* dhtEntries(ring: RingAccess, urls: readonly string[]): AsyncGenerator<BackupEntry> {
  const { members, keys } = await retry(ring, () => listKeys(ring, urls))
  let turn = 0
  for (let first = 0; first < keys.length; first += CONCURRENT_READS) {
    const reads = keys
      .slice(first, first + CONCURRENT_READS)
      .map((key) => retry(ring, () => readKey(ring, members[turn++ % members.length]!, key)))
    yield* (await Promise.all(reads)).filter((entry) => entry.length > 1)
  }
}

/**
 * A handover can move a key from a node that has not been listed to one that has. While the membership is unchanged, a
 * key only moves to its primaries and stays there, so a second pass finds it.
 */
async function listKeys(
  ring: RingAccess,
  urls: readonly string[],
): Promise<Record<'members' | 'keys', readonly string[]>> {
  const known = await Promise.all(urls.map((url) => membersAndLeaversAt(ring.fetch, url)))
  const members = [...new Set(known.flatMap((events) => events ?? []).map(({ uri }) => uri))]
  if (members.length === 0) throw new NotDone(`no member of a ring responds at ${urls.join(', ')}`)
  const before = await agreedMembership(ring, members)
  const keys = new Set<string>()
  for (const member of [...members, ...members]) {
    let after: string | undefined
    do {
      const page: Answer = await request(ring, member, `/items?limit=1000${after ? `&after=${after}` : ''}`)
      for (const { key } of page.items!) keys.add(key)
      after = page.next
    } while (after)
  }
  if (before !== (await agreedMembership(ring, members))) throw new NotDone('the membership is changing')
  return { members, keys: [...keys] }
}

async function agreedMembership(ring: RingAccess, members: readonly string[]): Promise<string> {
  const views = await Promise.all(
    members.map(async (member) => {
      const events = await request<readonly ShownEvent[]>(ring, member, '/events')
      // The events do not show that a member has begun to leave.
      const { members: staying = [] } = await request(ring, member, '/ring')
      if (staying.some(({ uri }) => !members.includes(uri))) throw new NotDone('the membership is changing')
      return JSON.stringify([events, staying.map(({ nodeId }) => nodeId)])
    }),
  )
  if (new Set(views).size > 1) throw new NotDone('the nodes disagree about the membership')
  return views[0]!
}

/** A read includes every acknowledged write, or fails. A deleted key has no values. */
async function readKey(ring: RingAccess, member: string, key: string): Promise<BackupEntry> {
  const { values } = await request(ring, member, '/', { type: 'GET', key })
  if (values === undefined) return [key]
  if (values.length === 0) throw new NotDone(`${shortened(key)} has a binary value, which HTTP cannot read`)
  return [key, ...values]
}

function shortened(key: string): string {
  return JSON.stringify(key.slice(0, 80))
}

async function request<Body = Answer>(ring: RingAccess, member: string, path: string, body?: object): Promise<Body> {
  const unreachable = (): never => {
    const removal = ring.removalOf?.(member) ?? `petrel client dht-kv remove ${member}`
    throw new NotDone(
      `${member} does not respond, and may hold keys that no other member has. Start it, or remove it with ${removal}`,
    )
  }
  const post = body && { method: 'POST', body: JSON.stringify(body) }
  const response = await ring
    .fetch(member + path, { ...post, signal: AbortSignal.timeout(Math.ceil(ring.retryForMs)) })
    .catch(unreachable)
  const answer = (await response.json().catch(unreachable)) as Body & { readonly error?: string }
  if (response.ok || (response.status === 404 && path === '/')) return answer
  throw new NotDone(`${member} answered ${response.status}: ${answer.error}`)
}

async function retry<Result>({ retryForMs, deadline }: RingAccess, step: () => Promise<Result>): Promise<Result> {
  let lastFailure = new NotDone('the backup did not finish in time')
  for (const untilMs = performance.now() + retryForMs; ; await setTimeout(RETRY_MS)) {
    try {
      return await step()
    } catch (error) {
      if (!(error instanceof NotDone)) throw error
      // A request that the deadline has cut off says nothing about its node.
      if (deadline?.aborted === true) throw lastFailure
      if (performance.now() > untilMs) throw error
      lastFailure = error
    }
  }
}
