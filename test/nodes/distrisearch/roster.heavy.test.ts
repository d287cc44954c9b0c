import { expect, test } from 'vitest'
import { registry } from '../../../nodes/distrisearch/control/registry.ts'
import { reliabilityOf } from '../../../nodes/distrisearch/roster/reliability.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const ids = ['n1', 'n2', 'n3', 'n4', 'n5']
const ring = { suspectAfterMs: 1_000, gossipEveryMs: 200 }

function statusesAt(cluster: SearchCluster, id: string): readonly string[] {
  const { services } = cluster.state(id).roster
  return [...services].map(([node, { status }]) => `${node} ${status}`).sort()
}

test('all nodes register and see each other as healthy', () => {
  const cluster = new SearchCluster(5, [], ring)
  cluster.world.run(8_000)
  for (const id of ids) expect(statusesAt(cluster, id)).toEqual(ids.map((node) => `${node} HEALTHY`))
})

test('an unresponsive node is marked down until it returns', () => {
  const cluster = new SearchCluster(5, [], ring)
  cluster.world.run(8_000)
  cluster.world.inject({ kind: 'kill', node: 'n5', restartAfterMs: 10_000 })
  cluster.world.run(16_000)
  expect(statusesAt(cluster, 'n4')).toContain('n5 DOWN')
  cluster.world.run(26_000)
  expect(statusesAt(cluster, 'n4')).toContain('n5 HEALTHY')
  expect(cluster.state('n4').roster.services.get('n5')!.epoch).toBe(2)
})

test('a coordinator that was replaced while paused is fenced off', () => {
  const cluster = new SearchCluster(5, [], ring)
  cluster.world.run(8_000)
  const leader = ids.find((id) => cluster.state(id).control.server?.role === 'leader')!
  const { token } = cluster.state(leader).roster
  cluster.world.inject({ kind: 'pause', node: leader, forMs: 5_000 })
  cluster.world.run(15_000)
  for (const id of ids) expect(cluster.state(id).roster.token).toBe(token + 1)
  expect(ids.some((id) => cluster.state(id).tally.staleTokens > 0)).toBe(true)
})

test('the registry rejects stale coordinator tokens and stale node epochs', () => {
  const data = registry.empty()
  expect([registry.apply(data, { action: 'lead' }), registry.apply(data, { action: 'lead' })]).toEqual([1, 2])
  expect(registry.apply(data, { action: 'register', node: 'n1', epoch: 2, atMs: 5 })).toBe(true)
  expect(registry.apply(data, { action: 'register', node: 'n1', epoch: 1, atMs: 6 })).toBe(false)
  expect(registry.apply(data, { action: 'report', token: 1, node: 'n1', status: 'DOWN', atMs: 7 })).toBe(false)
  expect(data.services.get('n1')).toMatchObject({ epoch: 2, status: 'HEALTHY', failures: 0 })
})

test('recorded downtime survives a change of coordinator', () => {
  const asked = [90_000, 130_000].map((atMs) => [atMs, 'n4', { type: 'NODES' }] as const)
  const cluster = new SearchCluster(5, asked, ring)
  cluster.world.run(30_000)
  cluster.world.inject({ kind: 'kill', node: 'n5', restartAfterMs: 20_000 })
  cluster.world.run(100_000)
  const leader = ids.find((id) => cluster.state(id).control.server?.role === 'leader')!
  cluster.world.inject({ kind: 'kill', node: leader, restartAfterMs: 1_000 })
  const [before, after] = cluster.answers(131_000).map(({ nodes }) => {
    const { record } = nodes!.find(({ url }) => url === 'n5')!
    return { ...record!, ...reliabilityOf(record!) }
  })
  expect(before).toMatchObject({ failures: 1, meanTimeToRepairMs: before!.downMs })
  // The node was down for 20 s, and its return is noticed slightly later.
  expect(before!.downMs).toBeGreaterThan(19_000)
  expect(before!.downMs).toBeLessThan(22_000)
  expect(before!.meanTimeToFailureMs).toBeGreaterThan(65_000)
  expect(before!.availability).toBeCloseTo(before!.upMs / (before!.upMs + before!.downMs))
  expect(after!.downMs).toBe(before!.downMs)
  // A failed coordinator loses at most one minute of recorded uptime.
  expect(after!.upMs).toBeGreaterThan(before!.upMs - 60_000 + 25_000)
})

test('a node that never failed has an availability of 1 and no MTTF, MTTR or MTBF', () => {
  expect(reliabilityOf({ upMs: 5_000, downMs: 0, failures: 0 })).toEqual({
    availability: 1,
    meanTimeToFailureMs: null,
    meanTimeToRepairMs: null,
    meanTimeBetweenFailuresMs: null,
  })
})
