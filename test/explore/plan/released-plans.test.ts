import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'

const idle = () => ({ start: () => ({}), onMessage: () => {} })

// The digests come from release eadc9f56. Never update them: users' tests depend on the plans of their seeds.
test.each<[string, string, FaultMenu]>([
  ['default', 'b9814cf4607d5a55', {}],
  [
    'targeted',
    '81c7866e4f812aa5',
    {
      without: ['pause'],
      moments: ['elected'],
      leads: 'elected',
      oldDiskRoles: ['server'],
      emptyDiskRoles: ['server'],
      partialCutsForGood: true,
    },
  ],
  ['selected', '77368d81faa14789', { kinds: ['kill', 'partition', 'loss'] }],
])('a state machine scenario with %s faults draws the same plans as the earlier release', (_name, digest, menu) => {
  const scenario = defineScenario({
    name: 'pinned',
    about: '',
    protocol: {},
    server: idle,
    client: idle,
    operation: (random) => random.integer(0, 999),
    properties: [],
    defaults: { operations: 4 },
    faults: menu,
  })
  const hash = createHash('sha256')
  for (let seed = 1; seed <= 200; seed++) {
    const { faults, network, syncMs, luck, operations, calmAtMs, endMs } = planRun(scenario, seed, scenario.defaults)
    hash.update(JSON.stringify([faults, network, syncMs, luck, operations, calmAtMs, endMs]))
  }
  expect(hash.digest('hex').slice(0, 16)).toBe(digest)
})
