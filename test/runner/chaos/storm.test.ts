import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { Storm, type FaultTarget } from '../../../runner/chaos/storm.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

/** Sets up a manual clock and fake processes that record the actions applied to them. */
function stage(
  faults: readonly Fault[],
  calmAtMs = 1_000,
  service: Pick<FaultTarget, 'service' | 'restartService'> = {},
) {
  let nowMs = 0
  const due: { readonly atMs: number; readonly act: () => void }[] = []
  const done: string[] = []
  const target: FaultTarget = {
    ...service,
    ids: ['n1', 'n2', 'c1'],
    isServer: (id) => id.startsWith('n'),
    setActiveFaults: (active) => done.push(`${nowMs} faults ${active.map(({ fault }) => fault.kind).join('+')}`),
    crash: ({ node }) => done.push(`${nowMs} crash ${node}`) > 0,
    deploy: ({ node }) => done.push(`${nowMs} deploy ${node}`) > 0,
    halt: (id, isHalted) => done.push(`${nowMs} ${isHalted ? 'halt' : 'go on'} ${id}`),
    reset: (from, to) => done.push(`${nowMs} reset ${from} to ${to.join()}`),
    spawn: (index) => done.push(`${nowMs} spawn ${index}`),
    changeMembers: ({ change, node }) => done.push(`${nowMs} ${change} ${node}`),
    calm: () => done.push(`${nowMs} calm`),
  }
  const after = (delayMs: number, act: () => void): void => void due.push({ atMs: nowMs + delayMs, act })
  const storm = new Storm({ faults, calmAtMs }, target, { now: () => nowMs, after })
  const goTo = (untilMs: number): void => {
    for (;;) {
      due.sort((one, other) => one.atMs - other.atMs)
      if (due.length === 0 || due[0]!.atMs > untilMs) break
      const { atMs, act } = due.shift()!
      nowMs = atMs
      act()
    }
    nowMs = untilMs
  }
  return { storm, done, goTo }
}

test('faults start and end on schedule, and the recovery phase ends any that remain', () => {
  const { storm, done, goTo } = stage([
    { id: 1, kind: 'pause', node: 'n1', atMs: 10, forMs: 20 },
    { id: 2, kind: 'kill', node: 'n2', atMs: 15, restartAfterMs: 5 },
    { id: 3, kind: 'loss', probability: 1, atMs: 900, forMs: 5_000 },
  ])
  storm.begin()
  goTo(2_000)
  const expected = ['10 halt n1', '10 faults pause', '15 crash n2', '30 go on n1', '30 faults ', '900 faults loss']
  expect(done).toEqual([...expected, '1000 faults ', '1000 calm'])
})

test('a permanent fault stays active in the recovery phase', () => {
  const cut: Fault = { id: 1, kind: 'partition', groups: [['n1'], ['n2']], atMs: 5, forMs: 10, forGood: true }
  const { storm, goTo } = stage([cut])
  storm.begin()
  goTo(3_000)
  expect(storm.activeFaults().map(({ fault }) => fault.kind)).toEqual(['partition'])
})

test('a triggered fault targets the node that emitted the note', () => {
  const when = { note: 'became leader', occurrence: 2 }
  const { storm, done, goTo } = stage([{ id: 1, kind: 'kill', node: '@noted', atMs: 7, when }])
  storm.begin()
  storm.noted('n1', 'became leader')
  goTo(50)
  storm.noted('n2', 'became leader')
  goTo(60)
  expect(done).toEqual(['57 crash n2'])
})

test('unsupported faults are skipped and counted, and downgraded faults are counted separately', () => {
  const { storm, done, goTo } = stage([
    { id: 1, kind: 'bit-rot', node: 'n1', atMs: 1 },
    { id: 2, kind: 'pause', node: 'c1', atMs: 2, forMs: 5 },
    { id: 3, kind: 'power-loss', node: 'n1', atMs: 3 },
  ])
  storm.begin()
  goTo(10)
  expect(done).toEqual(['3 crash n1'])
  expect([...storm.notMade]).toEqual([
    ['bit-rot', 1],
    ['pause', 1],
  ])
  expect([...storm.madeInstead]).toEqual([['power-loss', 1]])
  expect([...storm.made]).toEqual([])
})

test('a user-provided service gets only link faults, and restarts when possible', () => {
  let restarts = 0
  const faults: readonly Fault[] = [
    { id: 1, kind: 'kill', node: 'n2', atMs: 1, restartAfterMs: 5 },
    { id: 2, kind: 'power-loss', node: 'n2', atMs: 10, restartAfterMs: 20 },
    { id: 3, kind: 'pause', node: 'n2', atMs: 40, forMs: 10 },
    { id: 4, kind: 'disk-full', node: 'n2', atMs: 60, forMs: 10 },
  ]
  const { storm, done, goTo } = stage(faults, 1_000, { service: 'n2', restartService: () => restarts++ === 0 })
  storm.begin()
  goTo(100)
  expect(done).toEqual([
    '10 reset n1 to n2',
    '10 reset c1 to n2',
    '10 faults partition',
    '30 faults ',
    '40 faults clog',
    '40 faults clog+clog',
    '50 faults clog',
    '50 faults ',
  ])
  expect([...storm.made, ...storm.madeInstead, ...storm.notMade]).toEqual([
    ['rabbitmq-restart', 1],
    ['rabbitmq-crash', 1],
    ['rabbitmq-pause', 1],
    ['disk-full', 1],
  ])
})

test('every scheduled fault in a plan is counted as injected, downgraded or skipped', () => {
  for (let seed = 1; seed <= 30; seed++) {
    const plan = planRun(raftKv, seed, raftKv.defaults)
    const { storm, goTo } = stage(plan.faults, plan.calmAtMs)
    storm.begin()
    goTo(plan.endMs)
    const counted = [storm.made, storm.madeInstead, storm.notMade].flatMap((one) => [...one.values()])
    expect(counted.reduce((sum, one) => sum + one, 0)).toBe(plan.faults.filter(({ when }) => when === undefined).length)
  }
})

test('a deploy is made on a server, and skipped on a client, which has no process of its own', () => {
  const { storm, done, goTo } = stage([
    { id: 1, kind: 'deploy', node: 'n1', atMs: 10, graceMs: 100 },
    { id: 2, kind: 'deploy', node: 'c1', atMs: 20, graceMs: 100 },
  ])
  storm.begin()
  goTo(100)
  expect(done).toEqual(['10 deploy n1'])
  expect([storm.made.get('deploy'), storm.notMade.get('deploy')]).toEqual([1, 1])
})
