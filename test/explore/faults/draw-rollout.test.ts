import { expect, test } from 'vitest'
import type { PlanSubject } from '../../../explore/faults/draft.ts'
import { drawRollout } from '../../../explore/faults/draw-rollout.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'

const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5']
const CALM_AT_MS = 3000

function rolloutsOf(menu: FaultMenu, more: Partial<PlanSubject> = {}, others: Parameters<typeof drawRollout>[2] = []) {
  const nodes = [...SERVERS.map((id) => ({ id, role: 'server', upgraded: true })), { id: 'c1', role: 'client' }]
  const subject = { nodes, menu, calmAtMs: CALM_AT_MS, ...more }
  const drawn = Array.from({ length: 100 }, (_, seed) => drawRollout(seed, subject, others))
  return drawn
    .filter(({ length }) => length > 0)
    .map((faults) => faults.filter((fault) => fault.kind === 'kill' || fault.kind === 'deploy'))
}

function coursesOf(menu: FaultMenu): readonly string[] {
  const courses = rolloutsOf(menu).map((faults) => {
    const reached = new Set(faults.filter(({ upgrade }) => upgrade).map(({ node }) => node))
    const undone = new Set(faults.filter(({ rollback }) => rollback).map(({ node }) => node))
    if (undone.size > 0) expect(undone).toEqual(reached)
    return `${reached.size === SERVERS.length ? 'finished' : 'halfway'}${undone.size > 0 ? ', undone' : ''}`
  })
  return [...new Set(courses)].sort()
}

test('a rollout is undone only as the fault model allows', () => {
  expect(coursesOf({})).toEqual(['finished', 'halfway'])
  expect(coursesOf({ rollbacks: 'unfinished' })).toEqual(['finished', 'halfway', 'halfway, undone'])
  expect(coursesOf({ rollbacks: true })).toEqual(['finished', 'finished, undone', 'halfway', 'halfway, undone'])
})

test('each server is back before the next one stops, and the last before the faults end', () => {
  for (const faults of rolloutsOf({ rollbacks: true }))
    for (const [index, { atMs, restartAfterMs }] of faults.entries())
      expect(atMs + restartAfterMs!).toBeLessThan(faults[index + 1]?.atMs ?? CALM_AT_MS)
})

test.each([
  ['kill', {}, {}],
  ['deploy', {}, { stopHandlers: SERVERS }],
  ['deploy', { kinds: ['partition'] }, {}],
  ['kill', {}, { stopHandlers: SERVERS, nemesis: ['kill'] }],
  ['', {}, { nemesis: ['partition'] }],
  ['', { kinds: [] }, {}],
] as const)('servers are stopped by "%s" with the fault model %j and %j', (kind, menu, more) => {
  const kinds = new Set(rolloutsOf(menu, more).flatMap((faults) => faults.map((fault) => fault.kind)))
  expect([...kinds].join()).toBe(kind)
})

test('a server whose disk loses synced data is not restarted', () => {
  const restarted = rolloutsOf({}, {}, [{ kind: 'lost-sync', node: 'n2', atMs: 0, forMs: 10 }]).flat()
  expect(new Set(restarted.map(({ node }) => node))).toEqual(new Set(['n1', 'n3', 'n4', 'n5']))
})
