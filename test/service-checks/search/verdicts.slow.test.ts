import { describe, expect, test } from 'vitest'
import { LEAK_REPEATS } from '../../../service-checks/search/data/trial.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { useVerboseReports } from '../script/support.ts'
import { checkCase, HAS_DATABASES } from './support/cases.ts'

useVerboseReports()

describe.runIf(HAS_DATABASES)('checkOperations', { timeout: 600_000 }, () => {
  const FORMS = [
    { form: 'simple', isDeferred: true },
    ...['parameters', 'simple', 'function', 'trigger'].map((form) => ({ form })),
  ]
  test.for(EXTENDED ? FORMS : FORMS.slice(0, 2))('finds a race within one statement: %j', async (form) => {
    const { findings } = await checkCase('statements/next-number', false, {}, form)
    expect(findings).toMatchObject([{ id: 'race: invoice || invoice', trial: { holdsCommit: true } }])
    expect(await checkCase('statements/next-number', true, {}, form)).toMatchObject({ report: '' })
  })

  test.for(sample([59_750, 1300], 1))('finds a race with a job that pauses for %i ms', async (pauseMs) => {
    expect((await checkCase('jobs/periodic-total', false, {}, { pauseMs })).ids).toContain('race: stop || background')
    expect(await checkCase('jobs/periodic-total', true, {}, { pauseMs })).toMatchObject({ report: '' })
  })

  test.for(
    sample(
      [
        [429, 500],
        [503, 600],
      ],
      1,
    ),
  )('finds work that is dropped when a provider answers %i', async ([status, retriesFrom]) => {
    const { findings } = await checkCase('providers/unchecked-status', false, {}, { retriesFrom })
    expect(findings).toMatchObject([{ id: 'lost: send', trial: { status } }])
    expect(await checkCase('providers/unchecked-status', true)).toMatchObject({ report: '' })
  })

  test('finds work that is repeated when a provider has done it and answers 502', async () => {
    const { findings, report } = await checkCase('providers/error-after-work', false)
    expect(findings).toMatchObject([{ id: 'repeated: send', trial: { status: 502 } }])
    expect(report).toContain('status 502')
    expect(await checkCase('providers/error-after-work', true)).toMatchObject({ report: '' })
  })

  test('finds a random value that is returned but overwritten', async () => {
    const { findings } = await checkCase('masked/share-link', false)
    expect(findings).toMatchObject([{ id: 'race: share || share', symptom: { kind: 'value not stored' } }])
    expect(await checkCase('masked/share-link', true)).toMatchObject({ report: '' })
  })

  test.for(sample([3, 6], 1))('finds a race that puts back a time with %i decimal places', async (digits) => {
    const { findings } = await checkCase('masked/stale-time', false, {}, { digits })
    expect(findings).toMatchObject([
      { id: 'race: logIn || rename', differences: [{ column: 'seen_at' }], cause: { kind: 'stale read' } },
    ])
    expect(await checkCase('masked/stale-time', true, {}, { digits })).toMatchObject({ report: '' })
  })

  test.runIf(EXTENDED)('finds races in a file and in a row, where only one operation writes files', async () => {
    expect((await checkCase('memory/upload', false)).ids).toEqual(['race: upload || upload', 'race: view || view'])
  })

  test('shares worlds among the trials of the operations that write no files', async () => {
    const worlds: { upload: number; view: number }[] = []
    const counted = (name: 'upload' | 'view') => () => {
      worlds.at(-1)![name]++
      return fetch(`http://api:3000/${name}s`, { method: 'POST' })
    }
    const { report, summary } = await checkCase('memory/upload', true, {
      setup: () => void worlds.push({ upload: 0, view: 0 }),
      operations: { upload: counted('upload'), view: counted('view') },
    })
    expect(report).toBe('')
    expect(summary.operations!.resetCosts).toMatchObject([{ kind: 'files', operation: 'upload' }])
    // The longest trial repeats its fault, and then calls once more.
    const maxCallsOfTrial = LEAK_REPEATS + 1
    expect(Math.max(...worlds.map(({ view }) => view))).toBeGreaterThan(maxCallsOfTrial)
    expect(Math.max(...worlds.map(({ upload }) => upload))).toBeLessThanOrEqual(maxCallsOfTrial)
  })

  test('fails a cache that is stale for ten minutes, and only names one that is stale for 30 s', async () => {
    const { ids, report } = await checkCase('caches/filled-by-get', false)
    expect(ids).toEqual(['race: reprice || show'])
    expect(report.replaceAll(/\s+/g, ' ')).toContain('cached for up to 10m')
    const short = await checkCase('caches/filled-by-get', true)
    expect(short.report).toBe('')
    expect(short.summary.operations!.omissions).toContainEqual({
      kind: 'stale cache',
      path: 'cache/product:*',
      lifetimeMs: 30_000,
    })
  })

  test('fails a cache that is stale for 30 s if `strict` lists it', async () => {
    const { ids } = await checkCase('caches/filled-by-get', true, { strict: ['cache/product:*'] })
    expect(ids).toContain('race: reprice || show')
  })

  test('does not take the heartbeats of a restarted process for an effect', async () => {
    expect(await checkCase('correct/counted-heartbeats', true)).toMatchObject({ report: '' })
  })

  test.runIf(EXTENDED)('stops at a stored schedule, or says that it cannot read it', async () => {
    expect((await checkCase('jobs/stored-schedule', false, {}, { cron: '0/60 9 * * *' })).ids).toContain(
      'repeated: book',
    )
    const { summary } = await checkCase('jobs/stored-schedule', false, {}, { cron: 'cron(0 9 * * ? *)' })
    expect(summary.operations!.omissions).toContainEqual({ kind: 'schedule', expression: 'cron(0 9 * * ? *)' })
  })

  test('names the first value that setup leaves differently', async () => {
    let worlds = 0
    const { verdict, report } = await checkCase('statements/next-number', true, {
      setup: (sim) => sim.service('db').query('INSERT INTO invoices VALUES (7), ($1)', [worlds++ === 0 ? 41 : 42]),
    })
    expect(verdict).toBe('UNKNOWN')
    expect(report.replaceAll(/\s+/g, ' ')).toContain('db/invoices.number had 41 in one world and 42 in another')
  })

  test.runIf(EXTENDED).for([
    ['statements/next-number', 'FAIL'],
    ['jobs/periodic-total', 'FAIL'],
    ['providers/unchecked-status', 'FAIL'],
    ['caches/filled-by-get', 'FAIL'],
    ['masked/share-link', 'FAIL'],
    ['masked/one-time-code', 'FAIL'],
    ['masked/ttl-quota', 'FAIL'],
    ['values/extend', 'FAIL'],
    ['correct/counted-heartbeats', 'PASS'],
    ['correct/optimistic', 'PASS'],
    ['values/coins', 'PASS'],
    ['values/jitter', 'PASS'],
  ] as const)('gives %s the verdict %s on five seeds', async ([name, verdict]) => {
    for (const seed of [1, 2, 3, 4, 5])
      expect(await checkCase(name, verdict === 'PASS', { seed }), `seed ${seed}`).toMatchObject({ verdict })
  })
})
