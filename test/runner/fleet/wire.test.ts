import { describe, expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { shrinkFailure } from '../../../explore/shrinking/shrink.ts'
import { sweepSeeds, type SweepRequest } from '../../../explore/sweep/sweep.ts'
import { readResult, readWork, writeResult, writeWork, type Work } from '../../../runner/fleet/wire.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const request: SweepRequest = {
  settings: { ...raftKv.defaults, operations: 40, durationMs: 2500, bug: 'R14' },
}
const part = sweepSeeds(raftKv, request, 1, 12)
const [failure] = part.failures

describe('queue payloads', () => {
  test.each<[string, Work]>([
    ['a chunk', { verify: false, task: task('sweep', { firstSeed: 1, count: 12 }) }],
    ['a chunk to be verified', { verify: true, task: task('print', { firstSeed: 1, count: 12 }) }],
    ['a failure to be shrunk', { verify: false, task: task('shrink', { failure: failure! }) }],
  ])('%s round-trips', (_what, work) => {
    expect(readWork(writeWork(work))).toEqual(work)
  })

  test('a chunk result round-trips with its field order preserved', () => {
    const read = readResult(raftKv, 'sweep', writeResult('sweep', part))
    expect(read).toEqual(part)
    expect(JSON.stringify(read)).toBe(JSON.stringify(part))
  })

  test('a shrunk failure round-trips with its plan, including permanent faults, and its run result', () => {
    const shrunk = shrinkFailure(raftKv, planRun(raftKv, failure!.seed, request.settings), failure!.fingerprint)
    const permanent = { ...shrunk, plan: { ...shrunk.plan, faults: shrunk.plan.faults.map(lasting) } }
    const read = readResult(raftKv, 'shrink', writeResult('shrink', permanent))!
    expect(JSON.stringify(read.plan)).toBe(JSON.stringify(permanent.plan))
    expect(read.plan).toEqual(permanent.plan)
    expect(read.result.traceHash).toBe(executeRun(raftKv, permanent.plan).traceHash)
  })

  test('the undefined result of an unsuccessful shrink round-trips', () => {
    expect(readResult(raftKv, 'shrink', writeResult('shrink', undefined))).toBeUndefined()
  })

  test.each([
    ['is not a string', { verify: false }, /not a string of at most/],
    ['is too long', 'x'.repeat(16 * 1024 * 1024 + 1), /not a string of at most 16777216 characters/],
    ['is not JSON', 'nonsense', /can't be read/],
    ['lacks a field', '{"verify":false}', /work that this version of Petrel does not support: task/],
    [
      'is of an unknown kind',
      written({ kind: 'format-disk' }),
      /work that this version of Petrel does not support: task\.kind/,
    ],
    ['requests too many runs', written({ input: { firstSeed: 1, count: 1e9 } }), /does not support: count/],
    [
      'cannot be verified',
      JSON.stringify({ verify: true, task: task('sweep', { firstSeed: 1, count: 1 }) }),
      /requests --verify/,
    ],
  ])('work that %s is rejected', (_what, text, expectedError) => {
    expect(() => readWork(text)).toThrow(expectedError)
  })

  test.each([
    ['traceHash', 'f00'],
    ['runs', -1],
    ['okCounts', [1, 2]],
    ['failures', [{ ...failure, seeds: [] }]],
  ])('a result with an invalid %s is rejected', (field, value) => {
    const text = JSON.stringify({ ...part, [field]: value })
    expect(() => readResult(raftKv, 'sweep', text)).toThrow(
      new RegExp(`a result that this version of Petrel does not support: ${field}`),
    )
  })

  test('a value that JSON cannot represent is rejected instead of silently dropped', () => {
    const [seed] = part.failures.map((item) => item.seed)
    const plan = planRun(raftKv, seed!, request.settings)
    const strange = { id: 1, client: 0, atMs: 1, input: new Map([['a', 1]]) }
    const shrunk = { plan: { ...plan, operations: [strange] } } as never
    expect(() => writeResult('shrink', shrunk)).toThrow(/cannot be sent to fleet workers/)
  })
})

function task<Kind extends 'sweep' | 'print' | 'shrink', Input>(kind: Kind, input: Input) {
  return { kind, scenario: raftKv.name, order: request, input } as never
}

function written(changes: object): string {
  const whole: object = task('sweep', { firstSeed: 1, count: 1 })
  return JSON.stringify({ verify: false, task: { ...whole, ...changes } })
}

function lasting<Fault extends object>(fault: Fault): Fault {
  return 'forMs' in fault ? { ...fault, forMs: Infinity } : fault
}
