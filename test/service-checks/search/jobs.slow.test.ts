import { describe, expect, test } from 'vitest'
import { EXTENDED, sample } from '../../support/extended.ts'
import { useVerboseReports } from '../script/support.ts'
import { checkCase, HAS_DATABASES, settlingGuesses } from './support/cases.ts'

useVerboseReports()

/** The case, and the entry for `known` that names the cause and the data of its bug, and the findings that its fix leaves. */
const BUGS: [name: string, entry: string, remaining?: string[]][] = [
  ['hourly-mail', 'repeated: remind (kill) in ext/POST /mail'],
  ['sweeper', 'race: pay || background (overwritten by background) in orders.state'],
  ['late-payment', 'race: pay || background (depends on schedule) in seats.free'],
  ['long-job', 'race: abandon || background (overwritten by background) in jobs.status', ['lost: background work']],
  ['saved-progress', 'race: remove || background (overwritten by background) in sets'],
  ['every-replica', 'repeated: signUp (replicas) in bonuses'],
  ['daily-digest', 'repeated: background work (replicas) in ext/POST /mail'],
  ['lease', 'repeated: remind (kill) in ext/POST /mail'],
  ['pending-renewal', 'lost: background work (kill) in ext/POST /charges'],
  ['delayed-mail', 'lost: later (loss at ext) in ext/POST /mail'],
  ['webhook-twice', 'repeated: paid (retry) in accounts.credits'],
]

describe.runIf(HAS_DATABASES)('background work', { timeout: 600_000 }, () => {
  test.for(sample(BUGS, 1))('%s has the finding %s, and its fix does not', async ([name, entry, remaining = []]) => {
    const bug = await checkCase(`jobs/${name}`, false)
    expect(bug.report).toContain(`'${entry}'`)
    // Neither a single effect on two replicas nor a job that is still leased is lost.
    if (entry.startsWith('repeated')) expect(bug.ids.filter((id) => id.startsWith('lost'))).toEqual([])
    const first = await checkCase(`jobs/${name}`, true)
    const hasGuesses = first.report.includes('only a guess excuses') && remaining.length === 0
    const fix = hasGuesses
      ? await checkCase(`jobs/${name}`, true, await settlingGuesses(`jobs/${name}`, first.report))
      : first
    expect(fix).toMatchObject({ verdict: remaining.length === 0 ? 'PASS' : 'FAIL', ids: remaining })
  })

  test.runIf(EXTENDED)('a job that a crash has left leased is not lost', async () => {
    expect((await checkCase('jobs/lease-crash', true)).ids).toEqual([expect.stringMatching(/^crash: worker/)])
  })

  test.runIf(EXTENDED)('a daily job that cannot be simulated is listed, and does not fail the check', async () => {
    const { verdict, summary } = await checkCase('jobs/endless', true)
    expect(verdict).toBe('PASS')
    expect(summary.operations!.omissions).toContainEqual(
      expect.objectContaining({ kind: 'unsupported job', service: 'api' }),
    )
  })

  test.runIf(EXTENDED)('a pass lists a weekly timer, but not the hourly one that has run', async () => {
    const { omissions } = (await checkCase('jobs/hourly-mail', true)).summary.operations!
    expect(omissions.filter(({ kind }) => kind === 'timer')).toEqual([
      { kind: 'timer', service: 'api', dueMs: 7 * 86_400_000 },
    ])
  })

  test.runIf(EXTENDED)('a pass says that a lease had to expire, and that attempts were not compared', async () => {
    expect((await checkCase('jobs/lease', true)).summary.operations).toMatchObject({
      remarks: [{ kind: 'repaired later', operations: ['remind'] }],
      omissions: expect.arrayContaining([{ kind: 'excused', path: 'jobs.attempts', reason: 'attempts' }]),
    })
  })
})
