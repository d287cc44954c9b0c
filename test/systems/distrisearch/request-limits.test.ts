import { expect, test } from 'vitest'
import { spendTokens, type TokenBucket } from '../../../systems/distrisearch/auth/token-bucket.ts'
import { DistributedLimit } from '../../../systems/distrisearch/access/request-limits.ts'

const LIMIT = { aMinute: 100 }

/** Rate limiters of several nodes that share a clock and token buckets. */
function nodesWith(spend?: () => Promise<number>) {
  const clock = { nowMs: 1_000_000 }
  const buckets = new Map<string, TokenBucket>()
  const shared = {
    spend: async (name: string, count: number) => {
      const { bucket, waitMs } = spendTokens(buckets.get(name), LIMIT, clock.nowMs, count)
      buckets.set(name, bucket)
      return waitMs
    },
  }
  const nodes = [1, 2, 3].map(
    () => new DistributedLimit(spend === undefined ? shared : { spend }, LIMIT, () => clock.nowMs),
  )
  /** Sends requests round-robin and returns how many were served. */
  const served = async (name: string, requests: number) => {
    let count = 0
    for (let index = 0; index < requests; index++) {
      if (nodes[index % nodes.length]!.take(name) === 0) count++
      await Promise.resolve()
    }
    return count
  }
  return { clock, served }
}

test('a user who spreads requests over several nodes exceeds the rate limit by at most a fixed margin', async () => {
  const { clock, served } = nodesWith()
  const first = await served('ada', 1_000)
  expect(first).toBeGreaterThanOrEqual(LIMIT.aMinute)
  expect(first).toBeLessThanOrEqual(LIMIT.aMinute + 3 * 20)
  // Others have a limit of their own.
  expect(await served('eve', 50)).toBe(50)
  let later = 0
  for (let second = 0; second < 600; second++) {
    clock.nowMs += 1_000
    later += await served('ada', 10)
  }
  // The initial excess is deducted later.
  expect(first + later).toBeGreaterThan(9 * LIMIT.aMinute)
  expect(first + later).toBeLessThanOrEqual(11 * LIMIT.aMinute + 3 * 20)
})

test('each node limits independently when the shared bucket is unavailable', async () => {
  const { served } = nodesWith(() => Promise.reject(new Error('too few nodes answer')))
  expect(await served('ada', 1_000)).toBe(3 * LIMIT.aMinute)
})
