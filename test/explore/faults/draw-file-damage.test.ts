import { expect, test } from 'vitest'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'
import { drawFaults } from '../../../explore/strategies/fault-plan.ts'
import { type FaultKind, isFileDamage } from '../../../sim/faults/faults.ts'

const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, role: 'server' }))

function damageOf(menu: FaultMenu, nemesis?: readonly FaultKind[]): readonly string[] {
  const plans = Array.from({ length: 40 }, (_, seed) =>
    drawFaults(seed, { nodes, menu, nemesis, calmAtMs: 3000 }, 'swarm'),
  )
  const damage = plans.flatMap(({ faults }) => faults.filter(({ kind }) => isFileDamage(kind)))
  return [...new Set(damage.map((fault) => ('sparesLogs' in fault ? 'truncated-file, no log' : fault.kind)))].sort()
}

test.each<[FaultMenu, readonly FaultKind[] | undefined, readonly string[]]>([
  [{}, undefined, ['bit-rot', 'truncated-file, no log']],
  [{ emptyDiskRoles: ['server'] }, undefined, ['bit-rot', 'lost-file', 'truncated-file, no log']],
  [{ oldDiskRoles: ['server'] }, undefined, ['bit-rot', 'truncated-file']],
  [{ without: ['truncated-file'] }, undefined, ['bit-rot']],
  [{ without: ['bit-rot'], emptyDiskRoles: ['server'] }, undefined, []],
  [{ roles: { 'bit-rot': ['client'] } }, undefined, []],
  [{ kinds: ['bit-rot', 'kill'] }, undefined, ['bit-rot']],
  [{ kinds: ['truncated-file', 'lost-file'] }, undefined, ['lost-file', 'truncated-file']],
  [{}, ['truncated-file', 'lost-file'], ['lost-file', 'truncated-file, no log']],
])('the fault model %j with the nemesis %j damages files by %j', (menu, nemesis, expected) => {
  expect(damageOf(menu, nemesis)).toEqual(expected)
})
