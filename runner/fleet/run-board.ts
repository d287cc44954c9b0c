import type { QueueBase } from 'bullmq'
import { z } from 'zod'
import type { Link } from './link.ts'

/**
 * The registry through which workers find runs: a set of ids, each with a lease that its owner renews. A run without a
 * lease is abandoned, and any process that notices deletes its queue.
 */

/** The prefix of all of Petrel's Redis keys, including BullMQ's. */
export const KEY_PREFIX = 'petrel'
const RUNS_KEY = `${KEY_PREFIX}:runs`
export const LEASE_MS = 60_000
/** A chunk fails after this many workers have died running it, since it may be the cause. */
export const MOST_DEATHS = 5
const LONGEST_NOTICE = 100_000
/** The expiry of queue keys, so that a killed run is cleaned up even if no other Petrel process connects. */
const ABANDONED_MS = 3_600_000
/** Keys whose expiry BullMQ relies on. For example, it checks for stalled jobs when `stalled-check` expires. */
const OWN_EXPIRY = new Set(['stalled-check', 'limiter'])
/**
 * BullMQ pauses a queue before deleting it. This error means that another process deleted it in between, which is
 * harmless.
 */
const TAKEN_AWAY = 'Cannot obliterate non-paused queue'

const noticeSchema = z.object({
  schema: z.literal(1),
  id: z.string().regex(/^[0-9a-f]{12}$/),
  /** A worker that is silent for this long is presumed dead. */
  lostAfterMs: z.number().min(1),
  /** Each scenario with its code hash. */
  scenarios: z.array(z.object({ scenario: z.string(), code: z.string() })).min(1),
})

/** The announcement of a run to workers. */
export type Notice = z.infer<typeof noticeSchema>

export function queueName(id: string): string {
  return `run-${id}`
}

/** Creates or renews a run's lease. The lease is written first, so a listed run never appears abandoned. */
export async function announce({ redis }: Link, notice: Notice): Promise<void> {
  await redis.set(leaseKey(notice.id), JSON.stringify(notice), 'PX', LEASE_MS)
  await redis.sadd(RUNS_KEY, notice.id)
  await redis.pexpire(RUNS_KEY, ABANDONED_MS)
}

/**
 * Renews the expiry of a queue's keys. Call it after each change, since Redis recreates an emptied list without one.
 */
export async function letExpire({ redis }: Link, queue: QueueBase, tasks: readonly string[] = []): Promise<void> {
  const kept = Object.keys(queue.keys).filter((name) => !OWN_EXPIRY.has(name))
  const pipeline = redis.pipeline()
  for (const name of [...kept, ...tasks]) pipeline.pexpire(queue.toKey(name), ABANDONED_MS)
  await pipeline.exec()
}

/** Lists the active runs and deletes abandoned ones. Entries that are not valid announcements are ignored. */
export async function currentRuns(link: Link): Promise<readonly Notice[]> {
  const ids = (await link.redis.smembers(RUNS_KEY)).filter((id) => /^[0-9a-f]{12}$/.test(id)).sort()
  const notices: Notice[] = []
  for (const id of ids) {
    const text = await link.redis.get(leaseKey(id))
    if (text === null) await remove(link, id)
    else {
      const notice = parse(text)
      if (notice?.id === id) notices.push(notice)
    }
  }
  return notices
}

export async function isCurrent({ redis }: Link, id: string): Promise<boolean> {
  return (await redis.exists(leaseKey(id))) === 1
}

/** Deletes all of a run's data. Its workers stop when they notice. */
export async function remove(link: Link, id: string): Promise<void> {
  await link.redis.del(leaseKey(id))
  const queue = new link.bullmq.Queue(queueName(id), {
    connection: link.redis,
    prefix: KEY_PREFIX,
    skipMetasUpdate: true,
  })
  try {
    await queue.obliterate({ force: true })
  } catch (error) {
    if ((error as Error).message !== TAKEN_AWAY) throw error
  } finally {
    await queue.close()
  }
  await link.redis.srem(RUNS_KEY, id)
}

function leaseKey(id: string): string {
  return `${KEY_PREFIX}:lease:${id}`
}

function parse(text: string): Notice | undefined {
  if (text.length > LONGEST_NOTICE) return undefined
  try {
    return noticeSchema.safeParse(JSON.parse(text)).data
  } catch {
    return undefined
  }
}
