import { stripVTControlCharacters as plain } from 'node:util'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { progressLine } from '../../reports/progress.ts'
import { PLAIN } from '../../reports/text/style.ts'
import { sweepSummary } from '../../reports/summary.ts'
import { failing, hostileSweeps, passing, undecided } from './support/sweep.ts'
import { staleFailure } from './support/stale-read.ts'

describe('the summary of a sweep', () => {
  test('shows what was simulated, the injected faults and the verdict', () => {
    expect(`\n${sweepSummary(passing, { colour: 0, unicode: true })}`).toBe(`
PASS raft-kv  1,000 runs, seeds 0x1 to 0x3e8, in 9.1 s, 110 runs/s

  simulated   2.8 virtual hours in 9.1 s, 1,099 times real time
              12,345,678 events, 9,876,543 messages, trace hash 00c0ffee00c0ffee
  operations  281,334 ok, 4,100 failed, 12,566 unknown; 287 ok in the median run

  faults      35,302,982 took effect, of 39 of 40 kinds
  link                      process                    disk                      clock
  loss                   1  kill                 444k  slow-sync          1.46M  clock-skew   2.37M
  duplication        1,734  power-loss           501k  disk-error         1.56M  clock-drift   2.5M
  delay-constant     6,933  torn-write           561k  disk-full          1.67M  clock-jump   2.64M
  delay-uniform     15,598  crash-in-output      626k  bit-rot            1.77M
  delay-exponential 27,729  crash-in-recovery    693k  truncated-file     1.89M
  delay-long-tailed 43,326  pause                764k  lost-file             2M
  reordering        62,389  slow-process         839k  lost-sync          2.12M
  partition         84,918  restart-old-disk     917k  misdirected-write  2.25M
  partial-partition   111k  restart-empty-disk   998k
  bridge              140k  upgrade             1.08M
  one-way-partition   173k  rollback            1.17M
  clog                210k  spawn               1.26M
  slow-link           250k  buggify             1.36M
  bandwidth              ·
  stream-reset        340k
  corruption          390k
  upgrades    0 runs upgraded every server

  seen        leader changed 412 · log conflict overwritten 88

  every property held in all 1,000 runs (exit 0)
`)
  })

  test('lists failures by fingerprint with their counts, and unreached coverage properties', () => {
    const text = sweepSummary(failing, PLAIN)
    expect(text).toContain('FAIL raft-kv  1,000 runs')
    expect(text).toContain('  never seen  read served by a follower: no evidence from 1,000 runs\n')
    expect(text).toContain(`  failures    1 kind in 37 of 1,000 runs
       37x linearizable(x): stale read  (1a2b3c4d, first seed 0x5eed1f)
           npx petrel replay v1.raft-kv.5eed1f.kQ4x
`)
    expect(text).toMatch(/1 kind of failure found \(exit 1\)\n$/)
  })

  test('omits operations if none were recorded, unless the result is inconclusive', () => {
    const operations = { ...passing.operations, ok: 0, fail: 0, info: 0, medianOk: 0 }
    expect(sweepSummary({ ...passing, operations }, PLAIN)).not.toContain('operations')
    expect(sweepSummary({ ...undecided, operations }, PLAIN)).toContain('operations  0 ok')
  })

  test('counts the faults that took effect and their distinct kinds', () => {
    const faults = { kill: 1, loss: 0, deploy: 2, 'slow-statement': 1 }
    expect(sweepSummary({ ...passing, faults }, PLAIN)).toContain('4 took effect, of 3 of 42 kinds')
  })

  test('explains an inconclusive result', () => {
    expect(sweepSummary(undecided, PLAIN)).toMatch(
      /3 runs ended without a verdict\n\n {2}inconclusive: the budget of 5,000,000 steps was spent \(exit 2\)\n$/,
    )
  })

  test('uses the singular for one run, and omits the rate if no time elapsed', () => {
    const text = sweepSummary({ ...passing, runs: 1, firstSeed: 0x5eed1f, wallMs: 0 }, PLAIN)
    expect(text).toContain('PASS raft-kv  1 run, seed 0x5eed1f, in 0 ms\n')
    expect(text).not.toMatch(/NaN|Infinity|median/)
    expect(text).toContain('every property held in the run (exit 0)')
  })

  test('is at most 100 columns wide for arbitrary names, with or without colours', async () => {
    await fc.assert(
      fc.property(hostileSweeps, fc.boolean(), (summary, unicode) => {
        const text = sweepSummary(summary, { colour: 0, unicode })
        expect(plain(sweepSummary(summary, { colour: 1, unicode }))).toBe(text)
        expect(text).toMatch(unicode ? /^[\n -~\u00a1-\u257f]*$/ : /^[\n -~]*$/)
        const tokens = new Set(summary.failures.map((failure) => failure.token))
        expect(text.split('\n').filter((line) => line.length > 100 && !tokens.has(line))).toEqual([])
      }),
    )
  })
})

describe('the progress line', () => {
  const progress = { runs: 412, plannedRuns: 1000, elapsedMs: 3700, faults: 12_044, failures: [] }

  test('shows runs, rate, faults, time left and failures by fingerprint', () => {
    expect(progressLine(progress, PLAIN)).toBe('412/1,000 runs  111/s  12,044 faults  6 s left')
    const { fingerprint } = staleFailure
    expect(progressLine({ ...progress, failures: [{ fingerprint, count: 12 }] }, PLAIN)).toMatch(
      / {2}FAIL 1a2b3c4dx12$/,
    )
  })

  test('counts down to the time limit when no run count is set', () => {
    expect(progressLine({ ...progress, plannedRuns: undefined, timeLimitMs: 60_000 }, PLAIN)).toBe(
      '412 runs  111/s  12,044 faults  57 s left',
    )
  })

  test('omits the time left before the first run ends', () => {
    expect(progressLine({ ...progress, runs: 0, elapsedMs: 0 }, PLAIN)).toBe('0/1,000 runs  0/s  12,044 faults')
  })

  test('never wraps', async () => {
    const failures = Array.from({ length: 30 }, (_, index) => ({ fingerprint: `fingerprint${index}`, count: 5 }))
    await fc.assert(
      fc.property(fc.nat(200), (columns) => {
        expect(progressLine({ ...progress, failures }, PLAIN, columns).length).toBeLessThanOrEqual(columns)
      }),
    )
  })
})
