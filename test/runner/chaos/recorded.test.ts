import { expect, test } from 'vitest'
import { recordedServer } from '../../../runner/chaos/servers/recorded.ts'
import type { Catalogue } from '../../../runner/project/catalogue.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

test.each(['cycles', 'churn', 'guided'])('a recording that names the strategy %s has its added server', (strategy) => {
  const catalogue = { scenarios: [raftKv] } as unknown as Catalogue
  const chaos = { seed: 2, settings: { ...raftKv.defaults }, nemesis: ['members'], strategy, upgraded: false }
  const { machine } = recordedServer(catalogue, { self: 'n6', system: 'raft-kv', configuration: { chaos } })
  expect(machine()).toHaveProperty('onMessage')
})
