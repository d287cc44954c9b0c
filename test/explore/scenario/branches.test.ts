import { expect, test } from 'vitest'
import { type Branching, startOf, withBranches, withoutBranches } from '../../../explore/scenario/directed-search.ts'

function* twoRuns(seed: number): Branching<unknown> {
  return [...(yield [{ seed, script: {} }]), ...(yield [{ seed: seed + 1, script: {} }])]
}

test('a search without its branches yields only runs, and each item still gets its own answer', () => {
  function* search(): Branching<unknown> {
    return yield [{ seed: 1, script: {} }, { branch: twoRuns(10) }, { seed: 2, script: {} }]
  }
  const flat = withoutBranches(search())
  const seeds: number[][] = []
  let batch = flat.next([])
  while (batch.done !== true) {
    seeds.push(batch.value.map(({ seed }) => seed))
    batch = flat.next(batch.value.map(({ seed }) => `run ${seed}`))
  }
  expect(seeds).toEqual([[1, 2], [10], [11]])
  expect(batch.value).toEqual(['run 1', ['run 10', 'run 11'], 'run 2'])
})

test('a runner gets the branches of a start, unless a program has wrapped it', () => {
  function* search(): Branching<Record<string, never>> {
    yield [{ branch: twoRuns(10) }]
    return {}
  }
  const start = startOf(search)
  const wrapped: typeof start = (seed) => start(seed)
  expect(withBranches(start)(1).next([]).value).toMatchObject([{ branch: expect.anything() }])
  expect(withBranches(wrapped)(1).next([]).value).toMatchObject([{ seed: 10 }])
})
