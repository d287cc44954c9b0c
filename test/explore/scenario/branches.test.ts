import { expect, test } from 'vitest'
import { type Branching, withoutBranches } from '../../../explore/scenario/directed-search.ts'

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
