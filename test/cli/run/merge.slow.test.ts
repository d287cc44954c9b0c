import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from 'vitest'
import { petrelInProcess } from '../support/in-process.ts'
import { editMachine, sharedProject } from '../support/projects.ts'
import { petrel, petrelJson } from '../support/petrel.ts'
import { EXTENDED } from '../../support/extended.ts'

const SWEEP = ['run', '--bug', 'skips-sync', '--runs', '40', '--jobs', '1'] as const
const FILES = ['1.json', '2.json', '3.json'] as const

describe('the shards of a sweep', { timeout: 120_000 }, () => {
  const folder = sharedProject()

  // oxlint-disable-next-line typescript/no-explicit-any
  const edited = (name: string, from: string, edit: (document: any) => void): string => {
    const document = JSON.parse(readFileSync(join(folder, from), 'utf8'))
    edit(document)
    writeFileSync(join(folder, name), JSON.stringify(document))
    return name
  }

  const runShard = (part: number, ...options: readonly string[]): void => {
    const file = `${options.includes('--bail') ? 'bail' : ''}${part}.json`
    petrel(folder, [...SWEEP, '--no-shrink', '--shard', `${part}/3`, ...options, '--json', '--output-file', file])
  }

  beforeAll(() => {
    for (const part of [1, 2, 3]) runShard(part)
  }, 120_000)

  test('merge into the result of a single process, apart from timing', () => {
    const { wallMs: _one, ...one } = petrelJson(folder, SWEEP)
    const { wallMs: _merged, ...merged } = petrelJson(folder, ['merge', '3.json', '1.json', '2.json'])
    expect(merged).toEqual(one)
    expect(one.failures.length).toBeGreaterThan(0)
  })

  test.runIf(EXTENDED)('give the same report and exit code as a single process', () => {
    const withoutTimes = (text: string): string => text.replaceAll(/(?:in|wall) [\d.]+ m?s.*| +(?=seed)/g, '')
    const one = petrel(folder, SWEEP)
    const merged = petrel(folder, ['merge', ...FILES])
    expect(withoutTimes(merged.stdout)).toBe(withoutTimes(one.stdout))
    expect([one.status, merged.status]).toEqual([1, 1])
    expect(petrel(folder, ['merge', ...FILES, '--expect-fail', '--no-shrink']).status).toBe(0)
  })

  test.runIf(EXTENDED)('stop at the same seed as a single process under --bail', () => {
    for (const part of [1, 2, 3]) runShard(part, '--bail')
    const { wallMs: _one, ...one } = petrelJson(folder, [...SWEEP, '--bail', '--no-shrink'])
    const files = FILES.map((file) => `bail${file}`)
    const { wallMs: _merged, ...merged } = petrelJson(folder, ['merge', ...files, '--no-shrink'])
    expect(merged).toEqual(one)
  })

  test.each([
    ['one is missing', () => ['1.json', '3.json'], /^petrel: Shards are missing: 2\/3\./],
    ['one is given twice', () => ['1.json', '2.json', '2.json'], /2\.json and 2\.json overlap: both are shard 2\/3/],
    [
      'one ended early',
      () => [
        '1.json',
        '2.json',
        edited('early.json', '3.json', ({ shard }) => (shard.scenarios[0].passes[0].part.runs -= 1)),
      ],
      /early\.json ended early: it has 13 of its 14 runs of register/,
    ],
    [
      'the settings differ',
      () => ['1.json', edited('set.json', '2.json', ({ shard }) => (shard.scenarios[0].order.settings.nodes = 2))],
      /from different sweeps: the settings of register differ/,
    ],
    [
      'the seeds differ',
      () => ['1.json', edited('seeds.json', '2.json', ({ shard }) => (shard.firstSeed = 2))],
      /from different sweeps: the seed ranges differ \(\[1,40\] and \[2,40\]\)/,
    ],
    [
      'the scenarios differ',
      () => ['1.json', edited('names.json', '2.json', ({ shard }) => (shard.scenarios[0].scenario = 'raft-kv'))],
      /from different sweeps: the scenarios differ/,
    ],
    [
      'the code differs',
      () => ['1.json', edited('code.json', '2.json', ({ shard }) => (shard.scenarios[0].code = '0ddc0de'))],
      /from different sweeps: the code hashes of register differ \([0-9a-f]{7} and 0ddc0de\)/,
    ],
    [
      'they were limited only by time',
      () => [edited('time.json', '1.json', ({ shard }) => (shard.runs = null))],
      /time\.json was limited only by time/,
    ],
    [
      'a file is not a shard',
      () => [edited('whole.json', '1.json', (document) => delete document.shard)],
      /whole\.json was not created with --shard/,
    ],
    [
      'a file is damaged',
      () => [edited('damaged.json', '1.json', ({ shard }) => (shard.scenarios[0].passes[0].part.traceHash = 'x'))],
      /damaged\.json is not the output of petrel run --json \(shard\.scenarios\.0\.passes\.0\.part\.traceHash: /,
    ],
    ['a file is not JSON', () => ['petrel.config.ts'], /petrel\.config\.ts is not JSON/],
    ['a file does not exist', () => ['none.json'], /none\.json can't be read/],
  ] as const)('are rejected when %s', async (_why, files, expectedError) => {
    const { status, stdout, stderr } = await petrelInProcess(folder, ['merge', ...files()])
    expect(stderr).toMatch(expectedError)
    expect({ status, stdout }).toEqual({ status: 64, stdout: '' })
  })

  test('are merged with a warning after a code change', () => {
    editMachine(folder, 'const recovered =', 'void 0\n      const recovered =')
    const { status, stderr } = petrel(folder, ['merge', ...FILES])
    expect(stderr).toMatch(/the shards ran register with code [0-9a-f]{7}, but the current code is [0-9a-f]{7}/)
    expect(status).toBe(1)
  })
})
