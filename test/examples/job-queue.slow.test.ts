import { describe, expect, test } from 'vitest'
import { jobQueueScenario } from '../../examples/job-queue/scenario.ts'
import { EXTENDED, sized } from '../support/extended.ts'
import { running } from '../systems/cluster/support/running.ts'
import { projectSources, walk } from '../tidy/source.ts'
import { EXAMPLE } from './support/job-queue.ts'

/** Growth takes two long runs to confirm, and as many again to report. */
const BUGS = jobQueueScenario.bugs!.filter(({ violates }) => EXTENDED || violates !== 'bounded')

async function sweep(...flags: string[]) {
  const command = running(['run', '--no-shrink', '--jobs', '1', ...flags], EXAMPLE)
  return { exit: await command.closed, output: command.text() }
}

describe('the job queue', { timeout: 900_000 }, () => {
  test('passes its sweep', async () => {
    expect(await sweep('--runs', sized('20', '1000'))).toEqual({ exit: 0, output: expect.stringContaining('PASS') })
  })

  test.each(BUGS)('fails "$violates" with $id', async ({ id, violates }) => {
    const output = expect.stringContaining(`VIOLATED ${violates}`)
    // A default sweep makes its long runs last.
    const strategy = violates === 'bounded' ? ['--strategy', 'long', '--runs', '1'] : []
    expect(await sweep('--bug', id, '--bail', ...strategy)).toEqual({ exit: 1, output })
  })

  test('has no cast, and at most 300 lines outside its scenario', () => {
    const sources = projectSources().filter(({ path }) => path.startsWith('examples/job-queue/'))
    const types = new Set<string>()
    for (const { program } of sources) walk(program, ({ type }) => void types.add(type))
    expect(types).toContain('TSTypeAnnotation')
    expect([...types].filter((type) => /^TS(AsExpression|TypeAssertion|AnyKeyword)$/.test(type))).toEqual([])
    const deployed = sources.filter(({ path }) => !path.endsWith('scenario.ts'))
    expect(deployed.flatMap(({ text }) => text.trimEnd().split('\n')).length).toBeLessThanOrEqual(300)
  })
})
