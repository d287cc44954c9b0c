import { expect, test } from 'vitest'
import { corpusOutcome, type CorpusEntry } from '../../../explore/run/corpus.ts'
import type { RunResult } from '../../../explore/result.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { thinCheckpoints } from '../../../explore/run/token-content.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const SMALL = { ...raftKv.defaults, nodes: 3, clients: 1, operations: 5, durationMs: 500 }
const lost = { from: 'n1', to: 'n2', type: 'AppendEntries', identity: 7, occurrence: 0 }
const plan = {
  ...planRun(raftKv, 3, SMALL),
  faults: [{ id: 1, kind: 'lost-message', atMs: 100, message: lost } as const],
}
const passed = executeRun(raftKv, plan)
const violation = {
  property: 'election safety',
  shape: 'two leaders',
  summary: 'n1 and n2 lead',
  because: [],
  operations: [],
  atMs: 3,
}
const failed: RunResult = { ...passed, verdict: 'violated', violations: [violation] }
const content = readToken(
  raftKv,
  writeToken(raftKv, {
    scenario: raftKv.name,
    seed: plan.seed,
    plan,
    code: '0000000',
    traceHash: passed.traceHash,
    checkpoints: thinCheckpoints(passed.checkpoints),
  }),
)
const passing: CorpusEntry = { token: '', scenario: raftKv.name, why: '', code: '0000000', expect: 'passes' }
const failing: CorpusEntry = { ...passing, expect: 'fails', fingerprint: fingerprintOf(raftKv.name, violation) }

const other = (result: RunResult): RunResult => ({ ...result, traceHash: '0123456789abcdef' })
const outcome = (entry: CorpusEntry, result: RunResult, otherCode = true): string =>
  corpusOutcome(entry, content, result, otherCode)

test('a saved run is "as expected" when its outcome is unchanged, even with changed code', () => {
  expect(outcome(passing, other(passed))).toBe('as expected')
  expect(outcome(failing, other(failed))).toBe('as expected')
})

test('a saved run "fails" when it should pass or fails with another fingerprint', () => {
  expect(outcome(passing, failed)).toBe('fails')
  expect(outcome({ ...failing, fingerprint: '12345678' }, failed)).toBe('fails')
})

test('a failure is "fixed" when the run injects the same faults and passes', () => {
  const met = { ...other(passed), faults: { 'lost-message': 1 }, operations: { ok: 5, fail: 0, info: 0 } }
  expect(outcome(failing, met)).toBe('fixed')
})

test('a run has "diverged" when a saved fault or operation does not occur', () => {
  const unmet = { ...other(passed), faults: {}, operations: { ok: 5, fail: 0, info: 0 } }
  const cut = { ...unmet, faults: { 'lost-message': 1 }, operations: { ok: 4, fail: 0, info: 0 } }
  expect([outcome(failing, unmet), outcome(failing, cut)]).toEqual(['diverged', 'diverged'])
})

test('a saved run is "not deterministic" when it replays differently with unchanged code', () => {
  expect(outcome(passing, other(passed), false)).toBe('not deterministic')
  expect(outcome(passing, passed, false)).toBe('as expected')
})

test('reports runs that are undecided or exceed their event limit', () => {
  expect(outcome(passing, { ...passed, verdict: 'unknown' })).toBe('unknown')
  expect(outcome({ ...passing, mostEvents: passed.events - 1 }, passed)).toBe('too long')
  expect(outcome({ ...passing, mostEvents: passed.events }, passed)).toBe('as expected')
})

test('a failure that disappears with unchanged code is "not deterministic" rather than "fixed"', () => {
  const recorded = { ...content, fingerprint: failing.fingerprint }
  expect(corpusOutcome(failing, recorded, passed, false)).toBe('not deterministic')
  expect(corpusOutcome(failing, recorded, passed, true)).toBe('fixed')
})
