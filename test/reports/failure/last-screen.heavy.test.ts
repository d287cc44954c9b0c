import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { executeRun } from '../../../explore/run/run.ts'
import { failureRecap } from '../../../reports/failure/recap.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { openToken, storyOfToken } from '../../../runner/project/token-run.ts'

/** The last screen of a saved failure of a planted bug, as one line. */
async function screenOf(name: string): Promise<string> {
  const run = await openToken(readFileSync(new URL(`tokens/${name}.token`, import.meta.url), 'utf8').trim(), undefined)
  const result = executeRun(run.scenario, run.content.plan, { trace: true })
  const lines = failureRecap(storyOfToken(run, result, result.violations[0]!, 'TOKEN'), { ...PLAIN, columns: 80 })
  expect(lines.length).toBeLessThanOrEqual(22)
  return lines.join(' ').replaceAll(/\s+/g, ' ')
}

test.each([
  [
    'P01',
    /waits for the end marker of \S+ Its source, the end marker of \S+, was delivered .* w1 acknowledged it at #\d+, and crashed at #\d+ without having passed it on/,
  ],
  ['P03', /only once, marked as a redelivery, to w1 at #\d+\. w1 acknowledged it at #\d+, but does not have it/],
  ['P07', /waits for the end marker .* acknowledged it at #\d+.* crashed/],
  ['as-published-buffer', /waits for batch 1 of .* The gateway acknowledged it to the client at #\d+ and crashed/],
  ['P10', /received batch \d+ of .* gateway crashed at #\d+/],
])('a failure of the pipeline with bug %s names the batch and what last happened to it', async (bug, fate) => {
  expect(await screenOf(bug)).toMatch(fate)
})

test('the read of a deposed leader is stale, and each leader is shown with its own term', async () => {
  const screen = await screenOf('raft-kv-R23')
  expect(screen).toMatch(/CAUSE T2 read stale data: n5 \(#\d+\) acknowledged T1, but n1 had not heard/)
  expect(screen).toContain('n1: became leader term=1')
  expect(screen).toContain('n5: became leader term=2')
  expect(screen).not.toContain('became candidate')
})

test('the events of the nodes that a violation names are shown, however old they are', async () => {
  const screen = await screenOf('dht-kv-as-published-clock')
  expect(screen).toContain('n1: ring changed')
  expect(screen).toContain('membership event type=REMOVE name="Founder n3"')
})
