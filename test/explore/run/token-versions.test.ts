import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { readToken, writeToken } from '../../../explore/run/token.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const token = readFileSync(new URL('../shrinking/tokens/R21.token', import.meta.url), 'utf8').trim()
const old = readToken(raftKv, token)

test('a version 1 token reproduces its run with the legacy correlated random streams', () => {
  const { relatedStreams, ...independent } = old.plan
  expect(relatedStreams).toBe(true)
  expect(executeRun(raftKv, old.plan).traceHash).toBe(old.traceHash)
  expect(executeRun(raftKv, independent).traceHash).not.toBe(old.traceHash)
})

test('tokens derived from a version 1 token keep that version', () => {
  expect(writeToken(raftKv, old)).toBe(token)
  const plan = { ...old.plan, operations: old.plan.operations.slice(0, 5) }
  expect(readToken(raftKv, writeToken(raftKv, { ...old, plan })).plan).toEqual(plan)
})

test('the seed of a version 1 token now draws different operations and gives a version 7 token', () => {
  const plan = planRun(raftKv, old.seed, old.plan.settings)
  const written = writeToken(raftKv, { ...old, plan })
  expect(plan.operations).not.toEqual(old.plan.operations)
  expect(written).toMatch(/^v7\./)
  expect(readToken(raftKv, written).plan).toEqual(plan)
})

test('a token of a later version is refused', () => {
  expect(() => readToken(raftKv, token.replace('v1', 'v8'))).toThrow('this release reads v1 to v7')
})
