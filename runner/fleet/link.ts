import type * as BullMq from 'bullmq'
import type { Redis } from 'ioredis'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { serverNameOf } from '../../runtime/net/addresses/server-name.ts'
import { checkPeerVersion } from '../../runtime/installation/optional-peers.ts'
import type { RedisAddress } from './redis-address.ts'
import { UnavailableError } from '../terminal/unavailable-error.ts'

/** A Redis connection that reconnects automatically for a limited time. */
export interface Link {
  readonly bullmq: typeof BullMq
  readonly address: RedisAddress
  readonly redis: Redis
  /** Rejects with an UnavailableError when the connection was lost and did not come back in time. */
  readonly lost: Promise<never>
  close(): void
}

const CONNECT_TIMEOUT_MS = 10_000
const LONGEST_WAIT_MS = 2000

/** Loaded on demand, because only fleets need these packages. */
async function loadEngine() {
  checkPeerVersion('bullmq')
  checkPeerVersion('ioredis')
  try {
    return { bullmq: await import('bullmq'), Client: (await import('ioredis')).Redis }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error
    throw new UsageError(
      'no-bullmq',
      'petrel fleet requires BullMQ and ioredis. Install them with: npm install --save-dev bullmq ioredis.',
      { cause: error },
    )
  }
}

/** Connects, or throws an UnavailableError that says why not. */
export async function openLink(address: RedisAddress, patienceMs: number): Promise<Link> {
  const { bullmq, Client } = await loadEngine()
  /** Whether to reconnect. This also applies to the connections that BullMQ duplicates from this one. */
  let comesBack = false
  const url = new URL(address.url)
  const redis = new Client(address.url, {
    ...(url.protocol === 'rediss:' && { tls: serverNameOf(url) }),
    lazyConnect: true,
    connectTimeout: CONNECT_TIMEOUT_MS,
    // Required by BullMQ. Commands wait for a reconnection until the link times out.
    maxRetriesPerRequest: null,
    retryStrategy: (times) => (comesBack ? Math.min(times * 100, LONGEST_WAIT_MS) : null),
  })
  let problem: Error | undefined
  redis.on('error', (error: Error) => (problem = error))
  try {
    await Promise.race([redis.connect().then(() => redis.ping()), silence(CONNECT_TIMEOUT_MS)])
  } catch (error) {
    redis.disconnect()
    throw unavailable(address, problem ?? (error as Error))
  }
  comesBack = true
  const close = (): void => {
    comesBack = false
    redis.disconnect()
  }
  return { bullmq, address, redis, lost: lossOf(redis, address, patienceMs), close }
}

/** Rejects after a timeout, since a server that is not Redis may never respond. */
function silence(timeoutMs: number): Promise<never> {
  return new Promise((_, reject) => {
    setTimeout(() => reject(new Error(`no response within ${timeoutMs / 1000} s`)), timeoutMs).unref()
  })
}

/** The number of ping intervals allowed without a reply. Counting them tolerates stalls of this process. */
const MAX_UNANSWERED = 8

/** Pings Redis periodically, because a suspended server keeps its connections open without responding. */
function lossOf(redis: Redis, address: RedisAddress, patienceMs: number): Promise<never> {
  const lost = new Promise<never>((_, reject) => {
    let unanswered = 0
    let asked = false
    const ask = async (): Promise<void> => {
      asked = true
      // A ping fails while the connection is down, and is retried.
      const answered = await redis.ping().then(
        () => true,
        () => false,
      )
      if (answered) unanswered = 0
      asked = false
    }
    const timer = setInterval(() => {
      if (!asked) void ask()
      if (++unanswered <= MAX_UNANSWERED) return
      clearInterval(timer)
      const what = redis.status === 'ready' ? 'has not responded for' : 'disconnected and did not reconnect within'
      reject(new UnavailableError(`Redis at ${address.shown} ${what} ${patienceMs / 1000} s.`))
    }, patienceMs / MAX_UNANSWERED)
    timer.unref()
    redis.on('end', () => clearInterval(timer))
  })
  // Avoid an unhandled rejection before a caller awaits it.
  lost.catch(() => undefined)
  return lost
}

/** The client's messages name hosts and commands, never passwords. */
function unavailable({ shown }: RedisAddress, { message }: Error): UnavailableError {
  const refused = /NOAUTH|WRONGPASS|invalid password|NOPERM/i.test(message)
  const advice = refused
    ? 'set the user and password in PETREL_REDIS_URL, as redis://user:password@host:6379'
    : 'check that it is running and that the address is correct.'
  return new UnavailableError(
    refused
      ? `Redis at ${shown} denied access (${message}): ${advice}.`
      : `Redis at ${shown} can't be reached (${message}): ${advice}`,
  )
}
