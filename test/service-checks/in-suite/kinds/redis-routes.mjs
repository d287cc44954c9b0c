// Routes whose hash fields expire. Only `invite` has a bug: its field lasts for ever if the second command fails.
import { Redis } from 'ioredis'
import { serve } from './kit.mjs'

const redis = new Redis(process.env.STORE_URL)
for (let index = 1; index < 9; index++) await redis.call('VADD', 'points', 'VALUES', 2, index, 9 - index, index)
await redis.hset('locks', 'lasting', 'x')
await redis.call('HSETEX', 'locks', 'EX', 3600, 'FIELDS', 1, 'older', 'x')

async function invite() {
  await redis.hset('invited', 'guest', 'yes')
  await redis.call('HEXPIRE', 'invited', 3600, 'FIELDS', 1, 'guest')
}

async function lease() {
  const isLocked = await redis.call('HSETEX', 'locks', 'FNX', 'EX', 10, 'FIELDS', 1, 'stock', 'x')
  if (isLocked === 0) throw Object.assign(new Error('locked'), { status: 409 })
  try {
    await redis.set('stock', Number(await redis.get('stock')) - 1)
  } finally {
    await Promise.allSettled([redis.hdel('locks', 'stock')])
  }
}

await serve({ invite: { handle: invite }, lease: { handle: lease } }, () => redis.quit())
