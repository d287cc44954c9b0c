import { expect, test } from 'vitest'
import {
  appendRecord,
  defineScenario,
  type Disk,
  executeRun,
  invariant,
  openJournal,
  planRun,
  protocol,
  readAtomically,
  type RunResult,
  syncJournal,
  writeAtomically,
} from '../../../index.ts'
import { sized } from '../../support/extended.ts'

/** Recovers a counter, increments it durably and returns the new value. */
type Increment = (disk: Disk) => number

const inJournal: Increment = (disk) => {
  const { journal, records } = openJournal(disk, 'counter')
  appendRecord(journal, disk, 'first of a batch')
  appendRecord(journal, disk, 'second of a batch')
  syncJournal(journal, disk)
  return records.length + 2
}

const inFile: Increment = (disk) => {
  const count = Number(readAtomically(disk, 'counter') ?? 0) + 1
  writeAtomically(disk, 'counter', count)
  return count
}

/** Servers announce their counters to a client, which fails if one is ever repeated. */
function sweep(increment: Increment, runs: number): RunResult[] {
  const scenario = defineScenario({
    name: 'counters',
    about: 'Durable counters',
    protocol: protocol<{ type: 'count'; count: number; nonce: number }>({ count: { transport: 'datagram' } }),
    real: { clientsArePeers: true },
    defaults: { clients: 1, operations: 1, durationMs: 2000 },
    server: () => ({
      start: (ctx) => (ctx.setTimer('count', 0), {}),
      onMessage: () => {},
      onTimer: (_state, ctx) => {
        ctx.send('c1', { type: 'count', count: increment(ctx.disk), nonce: ctx.random.float() })
        ctx.setTimer('count', 150)
      },
    }),
    client: () => ({
      start: () => new Map(),
      onMessage: (nonces, _ctx, from, { count, nonce }) => {
        invariant((nonces.get(`${from} ${count}`) ?? nonce) === nonce, `${from} repeated ${count}`)
        nonces.set(`${from} ${count}`, nonce)
      },
    }),
    operation: () => null,
    properties: [],
  })
  return Array.from({ length: runs }, (_, seed) => executeRun(scenario, planRun(scenario, seed, scenario.defaults)))
}

test.each([
  ['a journal', inJournal],
  ['an atomic file', inFile],
])('default faults do not fail correct use of %s', (_, increment) => {
  const results = sweep(increment, sized(200, 10_000))
  expect(results.flatMap(({ seed, violations }) => violations.map(({ summary }) => [seed, summary]))).toEqual([])
  if (increment === inJournal) expect(results.some(({ faults }) => 'bit-rot' in faults)).toBe(true)
})

test('a machine that corrupts its own journal fails the run', () => {
  const overwriting: Increment = (disk) => {
    const count = inJournal(disk)
    if (count === 4) disk.write('counter', 20, Uint8Array.of(0))
    return count
  }
  expect(sweep(overwriting, 1)[0]!.violations[0]!.summary).toContain('JournalDamaged')
})
