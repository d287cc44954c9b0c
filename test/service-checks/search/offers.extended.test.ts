import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { useTemporaryReports } from '../script/support.ts'
import { checkOnce, HAS_DATABASES, loadCase } from './support/cases.ts'
import { expectOffersToWork } from './support/offers.ts'

useTemporaryReports()

const HELPERS = new Set(['pruning/checks', 'pruning/server'])
const FILES = readdirSync(join(import.meta.dirname, 'cases'), { recursive: true, encoding: 'utf8' })
const CASES = FILES.flatMap((file) => /^(\w+\/[\w-]+)\.mjs$/.exec(file)?.[1] ?? []).filter((name) => !HELPERS.has(name))
/** These cases build their service from a description. */
const DESCRIPTIONS: Record<string, object> = {
  'jobs/periodic-total': { pauseMs: 59_750 },
  'statements/next-number': { form: 'simple' },
  'providers/unchecked-status': { retriesFrom: 500 },
  'masked/stale-time': { digits: 3 },
  'jobs/stored-schedule': { cron: '0/60 9 * * *' },
}
const CORRECT_SERVICES = /^correct\/|^values\/(?:coins|derived|jitter)$/
/** A guess excuses the bug of each of these, so the check passes and its summary must name that guess. */
const GUESSES: Record<string, string> = {
  'guessed/interrupted-job': 'interrupted job',
  'guessed/job-queue': 'job queue',
  'guessed/per-replica': 'per replica',
}
const BEYOND_STATED_LIMITS = /\/(?:in-memory|short-login|stale-form|endless)$/

test.runIf(HAS_DATABASES).for(CASES.sort())('the offered options work for %s', { timeout: 600_000 }, async (name) => {
  const options = await loadCase(name, false, DESCRIPTIONS[name])
  const count = await expectOffersToWork(async (more: { known?: string[] }) => {
    // A user adds the offered entries to those that the check already has.
    const known = [...(options.known ?? []), ...(more.known ?? [])]
    return (await checkOnce({ ...options, ...more, known })).findings
  })
  const guess = GUESSES[name]
  if (guess !== undefined) {
    const { summary } = await checkOnce(options)
    expect(summary.operations?.guesses?.map(({ rule }) => rule)).toContain(guess)
    return
  }
  const mayPass = CORRECT_SERVICES.test(name) || BEYOND_STATED_LIMITS.test(name)
  expect(count > 0 || mayPass).toBe(true)
})
