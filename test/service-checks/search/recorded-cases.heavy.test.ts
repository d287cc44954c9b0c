/** Judges the recorded trials of all reference services. `cases.slow.test.ts` runs the same services live. */
import { expect, test } from 'vitest'
import { reportText } from '../../../service-checks/reports/findings/text.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { offeredIn, settlingGuesses } from './support/cases.ts'
import { judgeCase, type Judged } from './support/recordings.ts'
import { BUGS, CORRECT, ON_OTHER_STORES, WITH_GUESSES } from './support/reference-services.ts'

async function judgeCorrect(name: string, isFixed: boolean): Promise<Judged> {
  const first = await judgeCase(name, isFixed)
  if (!WITH_GUESSES.has(name)) return first
  expect(first.report.verdict).toBe('unknown')
  return await judgeCase(name, isFixed, await settlingGuesses(name, reportText(first.report, PLAIN)))
}

test.for([...BUGS, ...ON_OTHER_STORES])(
  '%s has the finding %s, and its fix does not',
  async ([name, finding, remaining = []]) => {
    const bug = await judgeCase(name, false)
    expect(bug.report.verdict).toBe('violated')
    expect(bug.ids).toContain(finding)
    const worst = bug.report.failures[0]!.violation.finding!
    expect(worst.damage === 'response' || worst.severity === 'error').toBe(true)
    expect(worst.isPossiblyHarmless).toBe(false)
    const fix = await judgeCorrect(name, true)
    expect([fix.report.verdict, fix.ids]).toEqual([remaining.length === 0 ? 'ok' : 'violated', remaining])
  },
)

test.for(CORRECT)('%s passes with the offered options %j', async ([name, offered, isFixed = true]) => {
  const first = await judgeCorrect(name, isFixed)
  const options = offeredIn(reportText(first.report, PLAIN, { isVerbose: true }))
  expect(Object.keys(options)).toEqual(offered)
  const { report } = offered.length === 0 ? first : await judgeCase(name, isFixed, options)
  expect(report.verdict).toBe('ok')
})

test.each(['job queue', 'per replica'])('the report shows the bug that the guess "%s" excuses', async (rule) => {
  const { report } = await judgeCase(`guessed/${rule.replace(' ', '-')}`, false)
  expect(reportText(report, PLAIN)).toContain(`Guess (${rule})`)
  expect(report.verdict).toBe('unknown')
})

test('the report shows the bug that the guess "interrupted job" excuses, and fails with its option', async () => {
  const { report } = await judgeCase('guessed/interrupted-job', false)
  expect(report.verdict).toBe('unknown')
  expect(reportText(report, PLAIN)).toContain('Guess (interrupted job)')
  const strict = report.result.operations.guesses!.map(({ path }) => path)
  const settled = await judgeCase('guessed/interrupted-job', false, { strict })
  expect([settled.report.verdict, settled.ids]).toEqual(['violated', ['race: save || background']])
})
