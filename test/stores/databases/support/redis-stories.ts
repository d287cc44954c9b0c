/** Uses of time, waiting and channels, which an external server must handle as the native engine does. */
import { Redis, type RedisOptions } from 'ioredis'
import { expect } from 'vitest'
import type { SimulationBody } from '../../../../runner/testing/index.ts'

export function connect(options: Pick<RedisOptions, 'db' | 'protocol'> = {}): Redis {
  return new Redis('redis://db', { retryStrategy: () => null, ...options }).on('error', () => {})
}

const publishing =
  (protocol: 2 | 3): SimulationBody =>
  async (sim) => {
    const [client, listener, heard] = [connect(), connect({ protocol }), [] as string[][]]
    listener.on('message', (...items) => heard.push(items)).on('pmessage', (...items) => heard.push(items))
    await listener.subscribe('a', 'b')
    await listener.psubscribe('c*')
    expect([await client.publish('a', 'é'), await client.publish('other', '')]).toEqual([1, 0])
    await client.eval("return redis.call('publish', 'cat', ARGV[#ARGV])", 0, 'last')
    await sim.sleep(100)
    expect(heard).toEqual([
      ['a', 'é'],
      ['c*', 'cat', 'last'],
    ])
  }

export const REDIS_STORIES: Record<string, SimulationBody> = {
  'expires keys, however their lifetime was set': async (sim) => {
    const client = connect({ db: 2 })
    await client.multi().set('a', 1, 'EX', 10).setex('b', 10, 1).mset('c', 1, 'd', 1, 'e', 1).expire('e', 0).exec()
    await client.pexpireat('c', Date.now() + 10_000)
    await client.eval("redis.call('pexpire', KEYS[1], 20000)", 1, 'd')
    await expect(client.set('a', 1, 'EX', 0)).rejects.toThrow('invalid expire time')
    await sim.sleep('9s')
    expect([await client.ttl('a'), await client.dbsize()]).toEqual([1, 4])
    await sim.sleep('2s')
    expect(await client.keys('*')).toEqual(['d'])
  },
  'serves blocked clients in order, and times out the rest': async (sim) => {
    const waits: Promise<unknown>[] = []
    const startMs = Date.now()
    for (const wait of [
      () => connect().blmove('a', 'b', 'LEFT', 'LEFT', 0),
      () => connect().blpop('a', 5),
      () => connect().brpop('b', 0),
    ]) {
      waits.push(wait())
      await sim.sleep(100)
    }
    await connect().pipeline().rpush('a', 'x').del('a').exec()
    expect(await Promise.all(waits)).toEqual(['x', null, ['b', 'x']])
    expect(Date.now() - startMs).toBeCloseTo(5200, -3)
  },
  'wakes the reader of a stream with an id from virtual time': async (sim) => {
    const client = connect()
    await client.xadd('s', '*', 'n', 'old')
    const reading = connect({ protocol: 2 }).xread('BLOCK', 0, 'STREAMS', 's', '$')
    await sim.sleep('1m')
    const id = await client.xadd('s', 'MAXLEN', '~', 10, '*', 'n', '*')
    expect(Number.parseInt(id!)).toBeCloseTo(Date.now(), -3)
    expect(await reading).toEqual([['s', [[id, ['n', '*']]]]])
  },
  'delivers messages in RESP2': publishing(2),
  'delivers messages in RESP3': publishing(3),
  'aborts a transaction whose watched key has changed': async () => {
    const client = connect()
    await client.watch('k')
    await connect().set('k', 1)
    expect(await client.multi().set('k', 2).exec()).toBeNull()
  },
  'scans and pops each item once': async () => {
    const client = connect()
    const fields = Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`k${n}`, 'v'.repeat(100)]))
    const names = Object.keys(fields).sort()
    await client.multi().mset(fields).hset('hash', fields).sadd('set', names).exec()
    const pages: string[][] = await client.scanStream({ match: 'k*' }).toArray()
    expect(pages.length).toBeGreaterThan(1)
    expect(pages.flat().sort()).toEqual(names)
    expect(await client.hgetall('hash')).toEqual(fields)
    expect(
      [await client.spop('set'), ...(await client.spop('set', 5)), ...(await client.smembers('set'))].sort(),
    ).toEqual(names)
  },
}
