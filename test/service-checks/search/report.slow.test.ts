import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { useTemporaryReports } from '../script/support.ts'
import { checkCase, type Checked, HAS_DATABASES } from './support/cases.ts'

useTemporaryReports()

describe.runIf(HAS_DATABASES)('a report', { timeout: 600_000 }, () => {
  let checked: Checked
  const named = (id: string) => checked.findings.filter((finding) => finding.id === id)
  beforeEach(async () => void (checked ??= await checkCase('causes/office', false)), 600_000)

  test('blames a double refund on the read of the status, not on that of the user', () => {
    expect(named('race: cancel || cancel')).toMatchObject([
      { pattern: 'check-then-act', remedies: [{ table: 'bookings' }, { table: 'bookings' }] },
    ])
    expect(checked.report).toMatch(/^ +> \d+ \| .*SELECT status FROM bookings/m)
  })

  test('has a wrong count as an error, and a stale log entry of the same operation as its last finding', () => {
    expect(named('race: finish || finish')).toMatchObject([
      { severity: 'error', known: ['race: finish || finish in boards.finished'] },
      { severity: 'warning', known: ['race: finish || finish in trail.was_done (warning)'] },
    ])
    expect(checked.report).toMatch(/^6\. race: finish \|\| finish\n +Warning: trail .*\n\n/m)
  })

  test('offers a partial index for a constant, and no index that existing rows violate', () => {
    expect(checked.report).toContain("ON seasons (status) WHERE status = 'open'")
    expect(named('race: invite || invite')[0]!.remedies).toMatchObject([{ kind: 'row-lock' }])
  })

  test('has one finding for an ignored COMMIT error, at that line', () => {
    expect(checked.findings.filter(({ check }) => check === 'lost')).toMatchObject([
      {
        related: { operations: ['tag', 'link'] },
        location: { code: expect.stringContaining('COMMIT') },
        remedies: [{ kind: 'checked-commit' }],
      },
    ])
  })

  test('shows the requests without their credentials, and ends with the operations and the totals', () => {
    expect(checked.report).toContain('A: POST /guests {name: "ann", password: "[secret-1]"} -> 200')
    expect(JSON.stringify(checked)).not.toContain('not-to-be-shown')
    expect(checked.report).toMatch(/link +\d+ trials +error #1\n[^]*5 errors \| 1 warning\n[^]*\d notes[^]*FAIL\n$/)
    expect(checked.report).not.toContain('Compared up to renaming')
  })

  test('has no verdict under failOn: error if its warning rests on a guess', async () => {
    expect(await checkCase('causes/office', false, { failOn: 'error' }, { onlyWarning: true })).toMatchObject({
      verdict: 'UNKNOWN',
      report: expect.stringContaining('only a guess excuses'),
      summary: { findings: [{ severity: 'warning' }] },
    })
  })
})

test.runIf(HAS_DATABASES)("no output has the secrets in a provider's URL", { timeout: 600_000 }, async () => {
  const checked = await checkCase('causes/webhook', false)
  const entries = readdirSync(process.env['PETREL_REPORT_DIR']!, { recursive: true, withFileTypes: true })
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name))
  expect(files).toContainEqual(expect.stringMatching(/\.html$/))
  expect(checked.report).toContain('/hooks/[URL_PART_1]')
  const outputs = JSON.stringify([checked, files.map((file) => readFileSync(file, 'utf8'))])
  expect(outputs.match(/ZQ(?:letters|7fK2|query|4never).{0,80}/g)).toBeNull()
  const known = checked.findings.flatMap((finding) => finding.known)
  expect((await checkCase('causes/webhook', false, { known })).verdict).toBe('PASS')
})
