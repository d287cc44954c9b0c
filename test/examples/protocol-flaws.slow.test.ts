import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { gallery, paxos } from '../support/gallery.ts'
import { sweepSeeds } from '../../explore/sweep/sweep.ts'
import { storyOfTest, violationMessage } from '../../runner/vitest/failure.ts'
import { simulate, sweepInTest } from '../../runner/vitest/simulate.ts'
import { petrelInProcess } from '../cli/support/in-process.ts'
import { ROOT } from '../support/compiler.ts'
import { sized } from '../support/extended.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

const GALLERY = join(ROOT, 'examples', 'protocol-flaws')
/** Sweeps often miss the flaw of `raft-commit`, so it has a seed that is known to fail. */
const RAFT_SEED = 710
/** A sweep whose first pass misses the flaw. */
const FLAWED = 'run paxos --bug flaw --runs 300 --no-shrink --jobs 1'

async function json(command: string, ...more: string[]) {
  const { status, stdout } = await petrelInProcess(GALLERY, [...command.split(' '), ...more, '--json'])
  return { status, ...JSON.parse(stdout, (key, value) => (key === 'wallMs' ? undefined : value)) }
}

afterEach(() => vi.unstubAllEnvs())

describe.each(gallery)('$name', { timeout: 120_000 }, (scenario) => {
  test('violates its property with the flaw', () => {
    const request = { settings: { ...scenario.defaults, bug: 'flaw' }, bail: true }
    for (const firstSeed of sized([1], [1, 10_001, 20_001, 30_001, 40_001])) {
      const { failures } =
        scenario.name === 'raft-commit'
          ? sweepSeeds(scenario, request, RAFT_SEED, 1)
          : sweepSeeds(scenario, { ...request, strategy: 'messages' }, firstSeed, 1000)
      expect(failures[0]?.violation.property).toContain(scenario.bugs![0]!.violates)
    }
  })

  test('passes both passes with the fix', async () => {
    const runs = sized(100, 1000)
    const { verdict, passes } = await simulate(scenario, { runs }, '0000000')
    expect(verdict).toBe('ok')
    expect(passes.slice(0, 2)).toMatchObject([{ runs }, { runs }])
  })
})

describe('the second pass', { timeout: 120_000 }, () => {
  test('finds what the first misses, keeps its totals, and names a seed and a token that fail again', async () => {
    const [both, first] = [await json(FLAWED), await json(`${FLAWED} --strategy default`)]
    const { passes, failures } = both
    expect(first.status).toBe(0)
    expect(first.passes).toEqual([passes[0]])
    expect(both).toEqual({ ...first, status: 1, verdict: 'violated', failures, passes })
    expect(passes[1]).toMatchObject({ strategy: 'messages', runs: 300 })
    const [{ seed, strategy, token }] = failures
    expect((await json(`run paxos --bug flaw --no-shrink --seed ${seed} --strategy ${strategy}`)).status).toBe(1)
    expect((await json('replay', token)).status).toBe(1)
  })

  test('gives the same result in shards', async () => {
    const folder = temporaryFolder()
    const files = [1, 2, 3].map((index) => join(folder, `${index}.json`))
    for (const [index, file] of files.entries()) await json(`${FLAWED} --shard ${index + 1}/3 --output-file`, file)
    expect(await json('merge --no-shrink', ...files)).toEqual(await json(FLAWED))
  })

  test('says so if the time limit leaves no room for it', async () => {
    const { stdout } = await petrelInProcess(GALLERY, 'run paxos --time-limit 1s --jobs 1'.split(' '))
    expect(stdout).toMatch(/second pass .*no time was left/)
  })

  test('runs in vitest, whose message has the variables that repeat the failure', async () => {
    const options = { bug: 'flaw', runs: 300 }
    const outcome = await sweepInTest(paxos, options, '0000000')
    const site = { frames: '', file: undefined }
    const message = violationMessage(storyOfTest(outcome, '0000000', site), site)
    for (const [, name, value] of message.matchAll(/(PETREL_\w+)=(\w+)/g)) vi.stubEnv(name!, value!)
    const { token } = outcome.summary.failures[0]!
    expect(await simulate(paxos, options, '0000000')).toMatchObject({ runs: 1, failures: [{ token }] })
  })
})
