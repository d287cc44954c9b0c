import { describe, expect, test } from 'vitest'
import { postgres } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { useVerboseReports } from '../script/support.ts'
import {
  check,
  checkCase,
  type Checked,
  HAS_DATABASES,
  loadCase,
  offeredIn,
  pathOf,
  settlingGuesses,
} from './support/cases.ts'
import { BUGS, CORRECT, ON_OTHER_STORES, WITH_GUESSES } from './support/reference-services.ts'

useVerboseReports()

const { default: PRUNING, schema: PRUNING_SCHEMA } = await import(pathOf('pruning/checks'))

async function checkCorrect(name: string, isFixed: boolean): Promise<Checked> {
  const first = await checkCase(name, isFixed)
  if (!WITH_GUESSES.has(name)) return first
  expect(first.verdict).toBe('UNKNOWN')
  return await checkCase(name, isFixed, await settlingGuesses(name, first.report))
}

describe.runIf(HAS_DATABASES)('checkOperations', { timeout: 600_000 }, () => {
  test.for([...sample(BUGS, 1), ...ON_OTHER_STORES])(
    '%s has the finding %s, and its fix does not',
    async ([name, finding, remaining = []]) => {
      const bug = await checkCase(name, false)
      expect(bug).toMatchObject({ ids: expect.arrayContaining([finding]) })
      expect(bug.findings[0]!.damage === 'response' || bug.findings[0]!.severity === 'error').toBe(true)
      expect(bug.findings[0]!.isPossiblyHarmless).toBe(false)
      const fix = await checkCorrect(name, true)
      expect(fix).toMatchObject({ verdict: remaining.length === 0 ? 'PASS' : 'FAIL', ids: remaining })
    },
  )

  test.for(sample(CORRECT, 1))('%s passes with the offered options %j', async ([name, offered, isFixed = true]) => {
    const first = await checkCorrect(name, isFixed)
    const options = offeredIn(first.report)
    expect(Object.keys(options)).toEqual(offered)
    const { verdict } = offered.length === 0 ? first : await checkCase(name, isFixed, options)
    expect(verdict).toBe('PASS')
  })

  test.for([
    ['real/find-or-create', 'server error', 'PASS'],
    ['correct/audit-after', 'log', 'UNKNOWN'],
  ] as const)('by default, the warning of %s, "%s", gives %s as in petrel test', async ([name, kind, verdict]) => {
    const { failOn: _failOn, ...options } = await loadCase(name, name.startsWith('correct'))
    const checked = await check(options)
    expect(checked.verdict).toBe(verdict)
    expect(checked.summary.findings![0]!.warningReasons).toContainEqual(expect.objectContaining({ kind }))
  })

  test.runIf(EXTENDED).for([
    ['masked/in-memory', { kind: 'memory', service: 'api' }],
    ['real/stale-form', { kind: 'last write wins', operation: 'edit' }],
  ] as const)('%s is a limit that the result names', async ([name, omission]) => {
    expect((await checkCase(name, false)).summary.operations!.omissions).toContainEqual(omission)
  })

  // Each trial needs a new world, and the published fix still reads before it writes.
  test.runIf(EXTENDED)('an operation races with a job that setup has left pending', async () => {
    expect((await checkCase('real/cancel-vs-worker', false)).ids).toEqual([
      'race: cancel || background',
      'race: cancel || start',
    ])
  })

  test.runIf(EXTENDED)('the offered known entries accept four bugs, also after a line has moved', async () => {
    const { report, ids } = await checkCase('stable/shop', false)
    expect(ids).toHaveLength(4)
    const known = Array.from(
      report.matchAll(/known: (.*)/g),
      ([, list]) => JSON.parse(list!.replaceAll("'", '"')) as string[],
    ).flat()
    expect(known.join()).not.toContain('.mjs')
    expect((await checkCase('stable/shop', false, { known })).verdict).toBe('PASS')
  })

  test.for(
    sample(
      [
        ['wait', false],
        ['restart', true],
      ] as const,
      1,
    ),
  )('a rate limit is met with a %s, and hides no race', async ([remedy, isLong]) => {
    const { ids, summary } = await checkCase('memory/rate-limit', isLong)
    expect(ids).toEqual(['race: like || like'])
    expect(summary.operations!.resetCosts).toEqual([{ kind: 'rate limit', operation: 'like', remedy }])
  })

  test('a login that expires shortens the worlds, and discards no results', async () => {
    const { verdict, summary } = await checkCase('memory/short-login', true)
    expect([verdict, summary.operations!.resetCosts]).toMatchObject([
      'PASS',
      [{ kind: 'expiry', operation: 'like', status: 401 }],
    ])
  })

  describe('finds the same with and without pruning', () => {
    test.runIf(EXTENDED).for([
      ['pruning/caseless', 'race: lower || upper'],
      ['pruning/exclusion', 'race: first || second'],
      ['pruning/row-security', 'race: book || close'],
    ] as const)('in %s', async ([name, finding]) => {
      expect(await checkCase(name, false)).toMatchObject({ ids: expect.arrayContaining([finding]) })
    })

    test('in a service whose race follows a locked transaction, which is held only once', async () => {
      const { ids, summary } = await checkCase('pruning/after-lock', false)
      expect(ids).toContain('race: deposit || deposit')
      const races = summary.operations!.trials.find(({ kind }) => kind === 'race')!
      // At the lock, the first update, the read of the bonus and its insert, and without a hold. Each is on one replica and on two.
      expect(races.trials).toBe(10)
    })

    test.for(sample(Object.keys(PRUNING), 1))('in %s', async (name) => {
      const { env, ...options } = PRUNING[name]
      const services = {
        db: postgres({ schema: PRUNING_SCHEMA, binaries: POSTGRES_BINS[0] }),
        api: { run: pathOf('pruning/server'), ...(env && { env }) },
      }
      const pruned = await check({ services, ...options })
      expect(pruned.verdict).toBe('FAIL')
      // In an extended test, `check` has made this comparison. With nothing left out, both plans are the same.
      if (!EXTENDED && pruned.summary.operations!.prunedTrials > 0)
        expect(pruned.ids).toEqual((await check({ services, ...options, prune: false })).ids)
    })
  })
})
