import { beforeEach, describe, expect, test } from 'vitest'
import type { ReportedFinding } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { useTemporaryReports } from '../script/support.ts'
import { checkCase, type Checked, HAS_DATABASES } from './support/cases.ts'

useTemporaryReports()

function stepsOf({ cause }: ReportedFinding): unknown {
  return cause?.steps.map(({ role, text, source }) => [role, text, source?.code?.slice(0, 30)])
}

describe.runIf(HAS_DATABASES)('the findings of a service with one bug for each remedy', { timeout: 600_000 }, () => {
  let checked: Checked
  const named = (id: string): ReportedFinding => checked.findings.find((finding) => finding.id === id)!
  beforeEach(async () => void (checked ??= await checkCase('causes/remedies', false)), 600_000)

  test('each has its remedy, and a missing mail comes last', () => {
    const kinds = checked.findings.map(({ id, remedies }) => [id, remedies.map(({ kind }) => kind)])
    expect(Object.fromEntries(kinds)).toEqual({
      'repeated: pay': ['idempotency-key'],
      'race: release || release': ['atomic-update', 'row-lock'],
      'race: tag || tag': ['row-lock', 'conditional-update'],
      'race: join || join': ['unique-constraint'],
      'race: redeem || redeem': ['conditional-update', 'row-lock'],
      'half done: transfer': ['one-transaction'],
      'half done: invite': ['outbox'],
    })
    expect(checked.findings.at(-1)).toMatchObject({ id: 'half done: invite', damage: 'side effect' })
  })

  test('each has the name of its bug', () => {
    expect(Object.fromEntries(checked.findings.map(({ id, pattern }) => [id, pattern]))).toEqual({
      'repeated: pay': 'duplicate on retry',
      'race: release || release': 'lost update',
      'race: tag || tag': 'lost update',
      'race: join || join': 'duplicate insert',
      'race: redeem || redeem': 'check-then-act',
      'half done: transfer': 'partial write',
      'half done: invite': 'dual write',
    })
  })

  test('a race blames the handler without the lock, at its own lines and not those of the query helper', () => {
    const finding = named('race: release || release')
    expect(finding.related.ids).toContain('race: release || reserve')
    expect(stepsOf(finding)).toEqual([
      ['stale read', 'SELECT reserved FROM stock WHERE id = 1', "const [row] = await q('SELECT "],
      ['other write', 'UPDATE stock SET reserved = 3 WHERE id = 1', "await q('UPDATE stock SET rese"],
      ['relying write', 'UPDATE stock SET reserved = 3 WHERE id = 1', "await q('UPDATE stock SET rese"],
    ])
    expect(finding.location!.code).not.toContain('FOR UPDATE')
  })

  test('a fault shows what was committed, and what never happened or happened again', () => {
    expect(stepsOf(named('half done: transfer'))).toMatchObject([
      ['committed', 'UPDATE accounts SET cents = cents - 10 WHERE id = 1', expect.any(String)],
      ['missing', 'UPDATE accounts SET cents = cents + 10 WHERE id = 2', expect.any(String)],
    ])
    expect(named('repeated: pay').cause!.steps.map(({ role, name }) => `${role} ${name}`)).toEqual([
      'committed POST /charges',
      'repeated POST /charges',
    ])
  })

  test('the report has lanes within 80 columns, then the fix with the names of the schema, and known last', () => {
    const text = checked.report.split(/^\d+\. /m).find((part) => part.startsWith('race: tag || tag'))!
    expect(text).toMatch(/A +[│|] B[^]*stale read[^]*Fix:[^]*FROM "Profile" WHERE id = \? FOR UPDATE/)
    expect(text).toMatch(/recipes\.md#row-lock[^]*Replay: PETREL_REPLAY=\S+\.token [^]*known: .*\n\n$/)
    expect(
      text.split('\n').filter((line) => line.length > 80 && /[│|] /.test(line) && !line.includes('known')),
    ).toEqual([])
  })

  test.runIf(EXTENDED)('the service passes once each remedy has been applied', async () => {
    expect(await checkCase('causes/remedies', true)).toMatchObject({ verdict: 'PASS' })
  })
})

test.runIf(HAS_DATABASES && EXTENDED).for([
  ['masked/ttl-quota', 'race: send || send', ['atomic-update']],
  // Its digits look like a sum, but they are a text.
  ['real/bit-list', 'race: revoke || revoke', ['row-lock', 'conditional-update']],
  ['real/find-or-create', 'race: create || create', ['unique-constraint']],
  ['real/periodic-vs-finish', 'race: stop || background', ['conditional-update', 'row-lock']],
  ['masked/next-slot', 'race: book || book', ['row-lock']],
  ['masked/stale-for-a-day', 'race: reprice || show', []],
] as const)('%s: %s has the remedies %j', { timeout: 600_000 }, async ([name, id, kinds]) => {
  const { findings } = await checkCase(name, false)
  expect(findings.find((finding) => finding.id === id)!.remedies.map(({ kind }) => kind)).toEqual(kinds)
})

test.runIf(POSTGRES_BINS.length > 0)(
  'inserts of different rows are write skew, and need a lock',
  { timeout: 600_000 },
  async () => {
    const { findings } = await checkCase('causes/cycle', false)
    expect(findings).toMatchObject([{ pattern: 'write skew', remedies: [{ kind: 'row-lock' }] }])
  },
)
