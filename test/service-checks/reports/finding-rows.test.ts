import { expect, test } from 'vitest'
import { violationOf } from '../../../service-checks/reports/operations/finding.ts'
import { describeOtherDamage } from '../../../service-checks/reports/operations/other-damage.ts'
import { readJob } from '../../../service-checks/reports/operations/queued-jobs.ts'
import { findingOf, groupFactsOf } from '../../../service-checks/search/explain/finding.ts'
import { recorded, specWith } from '../search/support/records.ts'

function lose(now: object | undefined, serial: object | undefined) {
  const differences = [{ table: 'db/keys', now: JSON.stringify(now), serial: JSON.stringify(serial) }]
  return { symptom: { kind: 'lost' } as const, result: recorded('lose', ['a']), differences }
}

test('a missing row is saved without its texts', () => {
  const row = { owner: 7, state: 'open', seed: 'ZQ7fK2mXw9', backup: { codes: ['48151623'] } }
  const violation = violationOf(findingOf(specWith(), lose(undefined, row)))
  expect(violation.because[0]).toContain('owner: 7, state: "open"')
  expect(JSON.stringify(violation)).not.toMatch(/ZQ7|4815/)
})

test('an extra row does not hide a missing row of the same table', () => {
  const group = [lose({ owner: 1 }, undefined), lose({ owner: 2 }, undefined), lose(undefined, { owner: 3 })]
  const finding = findingOf(specWith(), group[0]!, groupFactsOf(specWith(), group, 3, []))
  expect(describeOtherDamage(finding)).toEqual([expect.stringContaining('missing row')])
})

test('a job is recognised although a number in it is masked', () => {
  const data = '{"pin":[secret-1],"text":"is [secret-1]"}'
  const now = `{"key":"bull:mail:1","value":{"name":"code","data":${data},"opts":{},"timestamp":1}}`
  expect(readJob({ table: 'cache/bull:mail:*', now, serial: undefined })).toMatchObject({ queue: 'mail', name: 'code' })
})
