import { expect, test } from 'vitest'
import { listDoubts } from '../../../commands/chaos/doubts.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { writeEntry } from '../../../explore/run/known-entries.ts'
import { neverCame } from '../../../runner/chaos/judge.ts'
import { withoutKnown } from '../../../runner/chaos/known.ts'
import type { ChaosRun } from '../../../runner/chaos/run.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import type { FaultKind } from '../../../sim/faults/faults.ts'

const RUN: ChaosRun = {
  verdict: 'ok',
  reason: undefined,
  violations: [],
  seed: 1,
  historyFile: '',
  operations: { ok: 100, fail: 0, info: 0 },
  events: 1000,
  wallMs: 10_000,
  made: new Map([['kill', 2]]),
  madeInstead: new Map(),
  notMade: new Map([['bit-rot', 1]]),
}

function problemsOf(runs: readonly ChaosRun[], nemesis?: FaultKind[], interrupted = false): string {
  const doubts = listDoubts(raftKv, runs, { settings: raftKv.defaults, nemesis, interrupted })
  return doubts.map(({ problem }) => problem).join()
}

test('a listed fault is a doubt if real processes cannot get it, or if many runs lack it', () => {
  expect(problemsOf([RUN], ['kill', 'bit-rot'])).toContain('lists bit-rot,')
  expect(
    problemsOf(
      Array.from({ length: 20 }, () => RUN),
      ['kill', 'pause'],
    ),
  ).toContain('lists pause,')
  expect([problemsOf([RUN], ['kill', 'pause']), problemsOf([RUN])]).toEqual(['', ''])
})

test('a leader that never announced itself is a doubt, unless there are no faults', () => {
  const run = { ...RUN, missingNotes: [raftKv.faults.leads!] }
  expect(problemsOf([run])).toContain('which no node wrote')
  expect(problemsOf([run], [])).toBe('')
})

test('an interruption is a doubt', () => {
  expect(problemsOf([RUN], undefined, true)).toContain('interrupted')
})

test('an accepted failure passes only after the kind of fault that it needed', () => {
  const violation = neverCame('clients are served', 'none is', 5000)
  const fingerprint = fingerprintOf(raftKv.name, violation)
  const scenario = { ...raftKv, known: [writeEntry({ fingerprint, isSecondary: false, faultKinds: ['kill'] })] }
  const verdictAfter = (kind: string, atMs: number) => {
    const faults = { made: new Map([[kind, 1]]), firstFaultsMs: new Map([[kind, atMs]]) }
    return withoutKnown(scenario, { ...RUN, ...faults, verdict: 'violated', violations: [violation] }).verdict
  }
  expect(verdictAfter('kill', 4000)).toBe('ok')
  expect([verdictAfter('kill', 6000), verdictAfter('pause', 4000)]).toEqual(['violated', 'violated'])
})
