import { mongodb, simulation } from 'petrel/testing'
import { expect, test } from 'vitest'
import { post } from '../post.ts'

const members = ['db1', 'db2', 'db3']
const db = mongodb({ replicaSet: members })

test.skipIf(!db.isAvailable()).each(['bug', 'fix'])('%s: a confirmed order survives a failover', (version) =>
  simulation({ services: { db1: db, db2: db, db3: db, api: { run: `./${version}.ts` } }, runs: 3 }, async (sim) => {
    const primaryAmong = (names: string[]): Promise<string> =>
      sim.eventually(
        async () => {
          for (const name of names)
            if ((await sim.service(name).query<{ isWritablePrimary: boolean }>('hello')).isWritablePrimary) return name
          throw new Error('There is no primary.')
        },
        { timeout: '1m' },
      )
    const primary = await primaryAmong(members)
    const others = members.filter((name) => name !== primary)
    expect(await post('/orders/o1')).toBe(201)

    for (const other of others) void sim.partition(primary, other, '2m')
    const status = await post('/orders/o2').catch(() => 'unknown')

    const orders = await sim.service(await primaryAmong(others)).query('find orders')
    expect(orders).toContainEqual({ _id: status === 201 ? 'o2' : 'o1' })
  }),
)
