import { expect, test } from 'vitest'
import { dhtKvGrowth } from '../../bench/growth/dht-kv.ts'
import { distriSearchGrowth } from '../../bench/growth/distrisearch.ts'
import { pipelineGrowth } from '../../bench/growth/pipelines.ts'
import { raftKvGrowth } from '../../bench/growth/raft-kv.ts'

test.each([
  ['raft-kv', () => raftKvGrowth(1000)],
  ['dht-kv', () => dhtKvGrowth(200, 500)],
  ['distrisearch', () => distriSearchGrowth(5)],
  ['coffee-shop', () => pipelineGrowth('coffee-shop', 1000)],
  ['bike-rides', () => pipelineGrowth('bike-rides', 1000)],
])('the growth benchmark of %s compares two sizes', { timeout: 300_000 }, async (system, measure) => {
  const ratios = (await measure()).filter(({ unit, value }) => unit === 'ratio' && value > 0 && value < Infinity)
  const names = ['cpu', 'memory', 'handler', 'stall'].map((quantity) => `growth-${system}-${quantity}/usual`)
  expect(ratios.map(({ name }) => name)).toEqual(names)
})
