import { connect } from 'node:net'
import { Long, ObjectId } from 'mongodb'
import { describe, expect, test, vi } from 'vitest'
import { mongodb, type SimulationBody } from '../../../runner/testing/index.ts'
import { ThreadedServer } from '../../../stores/databases/engine/threaded-server.ts'
import { mongodbCodec } from '../../../stores/databases/mongodb/codec.ts'
import { MONGODB_BIN as binaries } from '../../support/databases.ts'
import { passes, runOnce } from './support/run.ts'
import { withStore } from './support/store.ts'

const id = '0123456789abcdef01234567'
const schema = [{ insert: 't', documents: [{ _id: new ObjectId(id), n: Long.fromInt(1), at: new Date(0) }] }]

const STORIES: Record<string, SimulationBody> = {
  'builds an index, which is gone in the next run': async (sim) => {
    const db = sim.service('db')
    expect(
      await db.query('createIndexes t', [{ indexes: [{ name: 'n', key: { n: 1 }, unique: true }] }]),
    ).toMatchObject({ numIndexesBefore: 1 })
    await expect(db.query('insert t', [{ documents: [{ n: 1 }] }])).rejects.toMatchObject({ code: 11_000 })
  },
  'expires documents on virtual time': async (sim) => {
    await sim
      .service('db')
      .query('createIndexes t', [{ indexes: [{ name: 'at', key: { at: 1 }, expireAfterSeconds: 1 }] }])
    await sim.sleep('90s')
    expect(await sim.service('db').query('find t')).toEqual([])
  },
  'passes megabytes in both directions': async (sim) => {
    const documents = Array.from({ length: 200 }, (_, _id) => ({ _id, text: 'é'.repeat(3000) }))
    await sim.service('db').query('insert big', [{ documents }])
    expect(await sim.service('db').query('find big')).toEqual(documents)
  },
  'loses a write without a journal entry in a crash, but not in a shutdown': async (sim) => {
    const db = sim.service('db')
    for (const how of ['terminate', 'kill'] as const) {
      await db.query('insert t', [{ documents: [{ how: 'journaled' }] }])
      await db.query('insert t', [{ documents: [{ how }], writeConcern: { w: 1, j: false } }])
      await db[how]()
      await db.start()
    }
    expect((await db.query('distinct t', [{ key: 'how' }])).values).toEqual(['journaled', 'terminate'])
  },
  'describes a fixed host': async (sim) => {
    expect(await sim.service('db').query('hostInfo')).toMatchObject({
      system: { hostname: 'db', memSizeMB: 4096, numCores: 1 },
    })
    expect(await sim.service('db').query('serverStatus')).toMatchObject({ ok: 1 })
  },
}

describe.skipIf(binaries === '')('MongoDB', { timeout: 120_000 }, () => {
  test.each(Object.keys(STORIES))('%s', async (name) => {
    expect((await passes(mongodb({ binaries, schema }), STORIES[name]!)).verdict).toBe('ok')
  })

  test("stays idle during a driver's heartbeats, and still runs its timers", async () => {
    const db = mongodb({ binaries, schema })
    const send = vi.spyOn(ThreadedServer.prototype, 'send')
    const ticksWith = async (command: string): Promise<number> => {
      const { violations } = await runOnce(db, async (sim) => {
        const indexes = [{ name: 'at', key: { at: 1 }, expireAfterSeconds: 1 }]
        await sim.service('db').query('createIndexes t', [{ indexes }])
        const [socket, codec] = [connect(27_017, 'db').resume(), mongodbCodec('test')]
        send.mockClear()
        for (let beat = 0; beat < 13; beat++) {
          socket.write(codec.encode(command, []))
          await sim.sleep('5s')
        }
        expect(await sim.service('db').query('find t')).toEqual([])
      })
      expect(violations).toEqual([])
      return send.mock.calls.filter(([{ kind }]) => kind === 'tick').length
    }
    expect(await ticksWith('hello')).toBeLessThan(0.75 * (await ticksWith('listCommands')))
    send.mockRestore()
  })

  test('saves and restores documents with their types', () =>
    withStore(mongodb({ binaries, schema }), async ({ sim, state }) => {
      const service = sim.service('db')
      const restore = await state.save!()
      await service.query('drop t')
      await restore()
      expect(await state.snapshot()).toEqual({
        held: 0,
        tables: { t: { key: ['_id'], rows: [{ _id: id, n: 1, at: new Date(0).toISOString() }] } },
      })
      expect(await service.query('find t', [{ filter: { n: { $type: 'long' } } }])).toHaveLength(1)
    }))

  test.each([
    [{ schema: [{ creat: 't' }] }, /Command 1 in the schema of db failed: no such command/],
    [{ settings: { noSuch: 1 } }, /noSuch/],
    [{ replicaSet: ['db', 'absent'] }, /must list the service names of all members/],
  ])('explains a failed set-up: %j', async (options, message) => {
    await expect(runOnce(mongodb({ binaries, ...options }), () => {})).rejects.toThrow(message)
  })
})
