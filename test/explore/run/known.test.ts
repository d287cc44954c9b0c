import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { afterwards, always, eventually } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { type KnownEntry, readEntry, writeEntry } from '../../../explore/run/known-entries.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { readToken } from '../../../runner/tokens/token.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import { listEntries, listWarnings } from '../../../reports/known.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'

/** One node that counts its ticks, and has four independent bugs. */
function flawed(known: readonly KnownEntry[]) {
  const ticksOf = (node: { readonly state: unknown } | undefined) => (node?.state as { ticks?: number })?.ticks ?? 0
  return defineScenario({
    name: 'flawed',
    about: 'has four bugs',
    defaults: { nodes: 1, clients: 0, durationMs: 1000 },
    faults: { kinds: [] },
    evidence: 0,
    known,
    protocol: {},
    server: () => ({
      start: (ctx) => (ctx.setTimer({ type: 'tick' }, 100), { ticks: 0 }),
      onMessage: () => {},
      onTimer(state, ctx) {
        if (++state.ticks === 3 && ctx.disk.list().length === 0) {
          ctx.disk.append('thrown', new Uint8Array(1))
          throw new Error('third tick')
        }
        ctx.setTimer({ type: 'tick' }, 100)
      },
    }),
    properties: [
      always('few ticks', (_view, _memory, node) => (ticksOf(node) >= 1 ? `${ticksOf(node)} ticks` : undefined)),
      always('no ticks', (_view, _memory, node) => (ticksOf(node) >= 1 ? 'it has ticked' : undefined)),
      eventually('stops', () => 'it goes on'),
      afterwards('is quiet', () => ({ summary: 'it was noisy' })),
    ],
  })
}

const BUGS = ['few ticks', 'no ticks', 'no machine throws', 'stops', 'is quiet']

function runOf(known: readonly KnownEntry[]) {
  const scenario = flawed(known)
  return executeRun(scenario, planRun(scenario, 1, scenario.defaults))
}

test.each(BUGS)('a run that continues past all other failures still fails "%s"', (bug) => {
  const { violations, passed } = runOf(BUGS.filter((other) => other !== bug).map((other) => `${other}:`))
  expect(violations.map(({ property }) => property)).toEqual([bug])
  expect(violations[0]!.because.filter((text) => text.includes('continued past'))).toHaveLength(passed?.length ?? 0)
})

test('a run whose failures are all known passes, and names them', () => {
  const { verdict, passed } = runOf([/./])
  expect(verdict).toBe('ok')
  expect(passed!.map(({ violation }) => violation.property).sort()).toEqual([...BUGS].sort())
})

test('a fingerprint is an entry', () => {
  const fingerprint = fingerprintOf('flawed', runOf([]).violations[0]!)
  expect(runOf([fingerprint]).violations[0]!.property).toBe('no ticks')
})

test('one sweep lists the failures that others hide, and their entries make it pass', async () => {
  expect((await simulate(flawed([]), { runs: 2 }, 'code')).failures).toHaveLength(1)
  const { failures } = await simulate(flawed([]), { runs: 2, maxFailures: Infinity }, 'code')
  expect(failures.map(({ violation }) => violation.property).sort()).toEqual([...BUGS].sort())
  const summary = await simulate(flawed([...failures.flatMap(listEntries), 'fixed long ago']), { runs: 2 }, 'code')
  expect(summary.verdict).toBe('ok')
  expect(Object.values(summary.known!)).toEqual([2, 2, 2, 2, 2, 0])
  expect(listWarnings(summary)).toEqual([expect.stringContaining('"fixed long ago" did not occur')])
})

test('a token repeats its run whichever failures are known by then', async () => {
  const { failures } = await simulate(flawed([]), { runs: 2, maxFailures: Infinity }, 'code')
  expect(failures.at(-1)!.token).toMatch(/^v8\./)
  for (const { token, violation } of failures)
    for (const scenario of [flawed([]), flawed(failures.flatMap(listEntries))]) {
      const { plan, traceHash } = readToken(scenario, token)
      expect(executeRun(scenario, plan)).toMatchObject({
        traceHash,
        violations: { 0: { property: violation.property } },
      })
    }
})

test('an entry for a secondary failure does not accept it where it comes first', () => {
  const fingerprint = fingerprintOf('flawed', runOf([]).violations[0]!)
  const firstFailure = (isSecondary: boolean) =>
    runOf([writeEntry({ fingerprint, faultKinds: [], isSecondary }, 'title')]).violations[0]!.property
  expect([firstFailure(true), firstFailure(false)]).toEqual(['few ticks', 'no ticks'])
})

test('a known failure at the end of a run does not make an earlier one secondary', () => {
  const failing = (name: string) => afterwards(name, () => ({ summary: 'it fails' }))
  const properties = () => [failing('first'), failing('second')]
  const scenario = { ...flawed(['third tick']), properties, defaults: { ...flawed([]).defaults, durationMs: 200 } }
  const plan = planRun(scenario, 1, scenario.defaults)
  const fingerprint = fingerprintOf('flawed', executeRun(scenario, plan).violations[0]!)
  const known = [writeEntry({ fingerprint, faultKinds: [], isSecondary: true }, 'title'), 'second']
  expect(executeRun({ ...scenario, known }, plan).violations.map(({ property }) => property)).toEqual(['first'])
})

test('an entry is read as it was written, whatever its title', async () => {
  const failure = fc.record({
    fingerprint: fc.stringMatching(/^[\da-f]{8}$/),
    seed: fc.maxSafeNat(),
    strategy: fc.constantFrom(undefined, 'messages' as const, 'rare-steps' as const),
    isSecondary: fc.boolean(),
    faultKinds: fc.subarray(['kill', 'http-error', 'loss']),
  })
  await fc.assert(
    fc.property(failure, fc.string(), (one, title) => void expect(readEntry(writeEntry(one, title))).toEqual(one)),
  )
})
