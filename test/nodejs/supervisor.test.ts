import { expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { notes, run } from './support/programs.ts'

const FAILING = `console.log('no database'); process.exit(69)`
const IDLE = `setInterval(() => {}, 1000)`
const supervised = { superviseMs: [50, 50], untilMs: 30_000 } as const

test('a program that keeps exiting waits longer each time, and then fails the run with its last message', async () => {
  const world = await run({ n1: FAILING }, supervised)
  expect(notes(world).map(({ atMs }) => atMs)).toEqual([0, 50, 250, 650, 1450, 3050, 6250])
  expect(world.findings).toMatchObject([
    { property: 'no restart loop', summary: 'n1 keeps exiting soon after its start (exit code 69): no database' },
  ])
})

test.each<[string, string, Fault[]]>([
  ['it starts after a few seconds', `if (Date.now() < 1_700_000_004_000) process.exit(1); ${IDLE}`, []],
  ['it stays up for long each time', `setTimeout(() => process.exit(1), 10_000)`, []],
  ['a fault is active', FAILING, [{ id: 1, kind: 'pause', node: 'n2', atMs: 0, forMs: 90_000 }]],
  ['another node is down', FAILING, [{ id: 1, kind: 'kill', node: 'n2', atMs: 1 }]],
])('exits are no restart loop if %s', async (_reason, n1, faults) => {
  const world = await run({ n1, n2: IDLE }, { ...supervised, untilMs: 70_000, faults })
  expect(world.node('n1').incarnation).toBeGreaterThan(5)
  expect(world.findings).toEqual([])
})

test.each([
  ['kill', 1],
  ['power-loss', 2],
] as const)('after a final exit code and a %s, the program has started %i times', async (kind, incarnation) => {
  const faults: Fault[] = [{ id: 1, kind, node: 'n1', atMs: 100, restartAfterMs: 10 }]
  const world = await run({ n1: FAILING }, { ...supervised, faults, calmAtMs: 1000, options: { finalExitCodes: [69] } })
  expect(world.node('n1')).toMatchObject({ up: false, exitCode: 69, incarnation })
})
