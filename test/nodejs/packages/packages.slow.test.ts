import { expect, test } from 'vitest'
import { storms } from './support/storms.mjs'

test.each(['express', 'ioredis', 'ws'])(
  '%s runs unmodified and deterministically on three nodes under faults',
  { timeout: 120_000 },
  async (name) => {
    const runs = await storms(name, [1, 2, 3])
    expect(runs.flatMap(({ violations }) => violations)).toEqual([])
    const answers = runs.flatMap(({ history }) => history.filter(({ outcome }) => outcome === 'ok'))
    expect(answers.length).toBeGreaterThan(10)
    expect(answers.filter(({ output }) => typeof output === 'string').length).toBeGreaterThan(5)
    const again = await storms(name, [1, 2, 3])
    expect(again.map(({ traceHash }) => traceHash)).toEqual(runs.map(({ traceHash }) => traceHash))
  },
)
