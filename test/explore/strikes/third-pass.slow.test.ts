import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { handover as built } from '../strategies/support/handover/petrel.config.ts'

const handover = built as unknown as Scenario
const PROJECT = join(ROOT, 'test/explore/strategies/support/handover')
const SWEEP = 'run --bug stuck --runs 100 --jobs 1'

async function json(command: string, ...more: string[]) {
  const { status, stdout } = await petrelInProcess(PROJECT, [...command.split(' '), ...more, '--json'])
  return { status, ...JSON.parse(stdout, (key, value) => (key === 'wallMs' ? undefined : value)) }
}

describe('the third pass, on machines without notes', () => {
  test('finds what two passes miss, with a seed and a token that fail again', async () => {
    const result = await json(SWEEP)
    expect(result).toMatchObject({ status: 1, passes: [{ runs: 100 }, { runs: 100 }, { runs: 40 }] })
    const [{ seed, strategy, token }] = result.failures
    expect((await json(`run --bug stuck --no-shrink --seed ${seed} --strategy ${strategy}`)).status).toBe(1)
    expect((await json('replay', token)).status).toBe(1)
  })

  test('gives the same result in shards', async () => {
    const folder = temporaryFolder()
    const files = [1, 2, 3, 4, 5].map((index) => join(folder, `${index}.json`))
    for (const [index, file] of files.entries())
      await json(`${SWEEP} --no-shrink --shard ${index + 1}/5 --output-file`, file)
    expect(await json('merge --no-shrink', ...files)).toEqual(await json(`${SWEEP} --no-shrink`))
  })

  test('runs in vitest, shrinks, and passes without the bug', async () => {
    const { failures } = await simulate(handover, { bug: 'stuck', runs: 100 }, '0000000')
    expect(failures).toMatchObject([{ strategy: 'rare-steps' }])
    expect(failures[0]!.shrunk!.plan.faults.length).toBeLessThanOrEqual(2)
    const { verdict, passes } = await simulate(handover, { runs: 100 }, '0000000')
    expect([verdict, passes[2]]).toMatchObject(['ok', { strategy: 'rare-steps', runs: 40 }])
  })
})
