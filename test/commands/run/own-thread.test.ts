import { expect, test } from 'vitest'
import { preferOwnThread } from '../../../commands/run/own-thread.ts'
import { sweepSeeds } from '../../../explore/sweep/sweep.ts'
import { ShrinkControl } from '../../../runner/sweep/shrink-control.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

function openNoWorkers(): never {
  throw new Error('One job needs no worker.')
}

test('a signal stops shrinking, which never yields, and leaves the smallest counterexample so far', async () => {
  const order = { settings: { ...raftKv.defaults, operations: 40, durationMs: 2500, bug: 'R14' } }
  const failure = sweepSeeds(raftKv, order, 1, 12).failures[0]!
  const controller = new AbortController()
  const interruption = { signal: controller.signal, poll: () => controller.abort() }
  const runner = preferOwnThread(openNoWorkers, raftKv, { jobs: 1, interruption })(1)
  const input = { failure, control: new ShrinkControl().memory }
  const shrunk = await runner.run({ kind: 'shrink', scenario: raftKv.name, order, input })
  expect(shrunk).toMatchObject({ isCutShort: true })
})
