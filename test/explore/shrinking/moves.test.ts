import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../../explore/result.ts'
import { fewerServers, type MoveContext } from '../../../explore/shrinking/moves.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { independentStream } from '../../../sim/random/random.ts'

test('removing servers renames a joining server and keeps it on its side of a partition', () => {
  const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
  const plan: RunPlan = {
    ...planRun(raftKv, 1, raftKv.defaults),
    faults: [
      { id: 1, kind: 'members', change: 'add', index: 0, node: 'n1', atMs: 1 },
      { id: 2, kind: 'partition', groups: [['c1'], [...servers, 'n6']], atMs: 1, forMs: 1 },
    ],
  }
  for (let seed = 1; seed <= 10; seed++) {
    const { settings, faults } = fewerServers(plan, {
      scenario: raftKv,
      random: independentStream(seed),
    } as MoveContext)!
    expect(faults.at(-1)).toMatchObject({ groups: [['c1'], servers.slice(0, settings.nodes + 1)] })
  }
})
