import { describe, expect, test } from 'vitest'
import { redis } from '../../../runner/testing/index.ts'
import { redisEngines } from './support/engines.ts'
import { connect, REDIS_STORIES } from './support/redis-stories.ts'
import { notesOf, passes, resultsOfSeeds, runOnce } from './support/run.ts'

const engines = await redisEngines()

test.skipIf(engines.length === 0)('Redis is available on each engine', () => {
  expect(engines.map(([, engine]) => redis(engine).isAvailable())).toEqual([true, true])
})

describe.each(engines)('Redis %s', (_name, engine) => {
  const db = redis(engine)
  /** An external server refuses CONFIG. */
  const isNative = engine.server === undefined

  test.each(Object.keys(REDIS_STORIES))('%s', async (name) => {
    expect((await passes(db, REDIS_STORIES[name]!)).verdict).toBe('ok')
  })

  test.runIf(isNative)('expires keys and ends blocking commands on virtual time', async () => {
    await passes(db, async (sim) => {
      const [client, listener] = [connect(), connect()]
      await client.config('SET', 'notify-keyspace-events', 'Ex')
      await listener.subscribe('__keyevent@0__:expired')
      await client.set('lock', 1, 'PX', 2000)
      const startMs = Date.now()
      await new Promise((resolve) => listener.on('message', resolve))
      listener.disconnect()
      expect(await client.blpop('queue', 3)).toBeNull()
      expect(Date.now() - startMs).toBeCloseTo(5000, -3)
      const popping = client.blpop('queue', 0)
      await sim.sleep(100)
      await sim.service('db').query('RPUSH queue', ['a b'])
      expect(await popping).toEqual(['queue', 'a b'])
    })
  })

  test('an idle hour takes fewer than 100 simulation events', async () => {
    const { events } = await passes(db, async (sim) => {
      const client = connect()
      await client.set('key', 1, 'EX', 3000)
      await sim.sleep('1h')
      expect(await client.get('key')).toBeNull()
    })
    expect(events).toBeLessThan(100)
  })

  test.runIf(isNative)('closes an idle client after CONFIG SET timeout', async () => {
    await passes(db, async (sim) => {
      const client = connect()
      await client.config('SET', 'timeout', 2)
      await sim.sleep('4s')
      expect(client.status).toBe('end')
    })
  })

  test('SRANDMEMBER results vary with the seed', async () => {
    const orders = await resultsOfSeeds(db, 3, async () => {
      const client = connect()
      await client.sadd('set', ...'abcdefghijkl')
      const order = await client.srandmember('set', -12)
      await client.smembers('set')
      await client.multi().info('everything').time().xadd('stream', '*', 'a', 1).exec()
      await client.pipeline().flushall().client('LIST').exec()
      return order.join('')
    })
    expect(new Set(orders).size).toBe(3)
  })

  test.each([
    ['always', 'powerOff', ['1', '1']],
    ['everysec', 'kill', ['1', '1']],
    ['everysec', 'powerOff', ['1', null]],
    ['rdb', 'kill', ['1', null]],
    ['rdb', 'terminate', ['1', '1']],
    ['none', 'terminate', [null, null]],
  ] as const)(
    'with persistence %s, a restart after %s leaves an old and a recent key as %j',
    async (persistence, stop, kept) => {
      const settings = { requirepass: 'two words', ...(persistence === 'rdb' ? { save: '2 1' } : {}) }
      const result = await passes(redis({ ...engine, persistence, settings }), async (sim) => {
        const service = sim.service('db')
        await service.query('INCR old')
        await sim.sleep(3500)
        await service.query('INCR new')
        await service[stop]()
        await service.start()
        expect(await service.query('MGET old new')).toEqual(kept)
      })
      expect(notesOf(result)).toHaveLength(kept[1] === null ? 1 : 0)
    },
  )

  test.each([
    ['before', null],
    ['after', '2'],
  ] as const)(
    'commit-disconnect closes the connection just %s a transaction or script executes',
    async (side, count) => {
      await passes(db, async (sim) => {
        await sim.inject({ kind: 'commit-disconnect', node: 'db', forMs: Infinity, side })
        await expect(connect().multi().incr('n').exec()).rejects.toThrow('closed')
        await sim.inject({ kind: 'commit-disconnect', node: 'db', forMs: Infinity, side })
        await expect(connect().eval("return redis.call('incr', KEYS[1])", 1, 'n')).rejects.toThrow('closed')
        expect(await sim.service('db').query('GET n')).toBe(count)
      })
    },
  )

  test.each([
    [{}, ['1', null]],
    [{ appendonly: true }, ['1', '1']],
    [{ save: '' }, [null, null]],
  ])('the keys that survive a kill depend on the persistence settings: %j', async (settings, kept) => {
    await passes(redis({ ...engine, settings }), async (sim) => {
      const service = sim.service('db')
      await service.query('INCR old')
      await sim.sleep('2h')
      await service.query('INCR new')
      await service.kill()
      await service.start()
      expect(await service.query('MGET old new')).toEqual(kept)
    })
  })

  test('echoes a value of one megabyte', async () => {
    await passes(db, async () => expect(await connect().echo('x'.repeat(1e6))).toHaveLength(1e6))
  })

  test('slow-statement preserves command order, and holder-pause lets the lock of a client expire', async () => {
    await passes(db, async (sim) => {
      const client = connect()
      await sim.inject({ kind: 'slow-statement', node: 'db', forMs: Infinity, byMs: 1000 })
      void client.set('key', 1)
      await sim.sleep(500)
      expect([await sim.service('db').query('GET key'), await client.get('key')]).toEqual([null, '1'])
      await sim.inject({ kind: 'holder-pause', node: 'db', forMs: Infinity, byMs: 2000 })
      expect(await client.set('key', 2, 'NX')).toBeNull()
      expect(await client.set('lock', 1, 'PX', 1000, 'NX')).toBe('OK')
      expect(await client.get('lock')).toBeNull()
    })
  })

  test('reports an endless script, and works again in the next run', async () => {
    const { violations } = await runOnce(redis({ ...engine, maxStatementCpuMs: 300 }), () =>
      connect().eval('while true do end', 0),
    )
    expect(violations[0]?.summary).toContain('endless query: eval while true do end')
    await passes(db, (sim) => expect(sim.service('db').query('NOPE')).rejects.toThrow('unknown command'))
  })
})
