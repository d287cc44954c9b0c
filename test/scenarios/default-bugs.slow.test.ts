import { expect, test } from 'vitest'
import type { Settings } from '../../explore/scenario/scenario.ts'
import { InProcessRunner } from '../../runner/sweep/in-process.ts'
import { sweep } from '../../runner/sweep/sweep.ts'
import { broker } from '../../scenarios/broker.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { sized } from '../support/extended.ts'

/** Bugs that 0.9 had with its default settings, and a property of clients that each one violates. */
const BUGS = [
  { scenario: dhtKv, bug: 'repeats-writes', property: 'an answer holds nothing that was replaced' },
  { scenario: dhtKv, bug: 'one-replica-context', property: 'an answer holds nothing that was replaced' },
  { scenario: broker, bug: 'redb-450', property: 'no confirmed message is lost' },
  { scenario: raftKv, bug: 'large-datagrams', property: 'clients are served in the calm' },
]

test.each(sized([1], [1, 100_001, 200_001]).flatMap((seed) => BUGS.map((bug) => ({ ...bug, seed }))))(
  'a default sweep from seed $seed finds $bug by what clients see',
  async ({ scenario, bug, property, seed }) => {
    const properties = (settings: Settings) => scenario.properties(settings).filter(({ name }) => name === property)
    const ofClients = { ...scenario, properties }
    const range = { firstSeed: seed, runs: 1_000 }
    const passes = await sweep({
      scenario: ofClients,
      request: { settings: { ...scenario.defaults, bug }, bail: true },
      range,
      laterSeeds: range,
      openRunner: () => new InProcessRunner(ofClients, undefined),
      signal: new AbortController().signal,
      onProgress: () => {},
    })
    const failures = passes.flatMap(({ merge }) => merge.totals().failures)
    expect(failures.map(({ violation }) => violation.property)).toEqual([property])
  },
)
