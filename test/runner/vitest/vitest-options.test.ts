import { describe, expect, test } from 'vitest'
import { seedRange, timeoutMsFor } from '../../../runner/vitest/options.ts'

describe('which seeds a simulation test runs', () => {
  test.each([
    ['100 runs from seed 1 by default', {}, {}, { firstSeed: 1, runs: 100, single: false }],
    ['the range given in the options', { seed: 7, runs: 3 }, {}, { firstSeed: 7, runs: 3, single: false }],
    [
      'only the seed in PETREL_SEED',
      { seed: 7, runs: 3 },
      { PETREL_SEED: '0x2a' },
      { firstSeed: 42, runs: 1, single: true },
    ],
    [
      'the number of runs in PETREL_RUNS',
      { runs: 3 },
      { PETREL_RUNS: '5000' },
      { firstSeed: 1, runs: 5000, single: false },
    ],
    [
      'PETREL_SEED combined with PETREL_RUNS',
      {},
      { PETREL_SEED: '9', PETREL_RUNS: '2' },
      { firstSeed: 9, runs: 2, single: false },
    ],
    [
      'a full commit hash',
      {},
      { PETREL_SEED: '9fceb02d0ae598e95dc970b74767f19372d61af8', PETREL_RUNS: '2000' },
      { firstSeed: 0x9fceb02d0ae59, runs: 2000, single: false },
    ],
    [
      'empty variables are ignored',
      {},
      { PETREL_SEED: '', PETREL_RUNS: '' },
      { firstSeed: 1, runs: 100, single: false },
    ],
  ])('%s', (_what, options, environment, range) => {
    expect(seedRange(options, environment)).toEqual(range)
  })

  test.each([[{ PETREL_SEED: 'x' }], [{ PETREL_RUNS: '0' }], [{ PETREL_RUNS: 'many' }]])(
    '%o is rejected',
    (environment) => {
      expect(() => seedRange({}, environment)).toThrow(expect.objectContaining({ name: 'UsageError' }))
    },
  )

  test('the timeout grows with the number of runs', () => {
    const [few, many] = [100, 10_000].map((runs) => timeoutMsFor({ firstSeed: 1, runs, single: false }))
    expect(few).toBeGreaterThan(5000)
    expect(many).toBeGreaterThan(few!)
  })
})
