import * as fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { filesOf } from '../../../nodes/dht/state/kept-value.ts'
import { sha1OfText } from '../../../nodes/ring/sha1.ts'
import { DiskError } from '../../../sim/machine/machine.ts'
import { Table } from '../support/table.ts'
import { findCounterexample } from '../../support/counterexample.ts'

const FOUNDERS = ['n1', 'n2', 'n3', 'n4']
const LONG = 100
const options = { largeValueBytes: LONG }

const long = (word: string): string => `${word} `.repeat(40)

type Files = Map<string, { bytes: Uint8Array; length: number }>

/** The raw files on a node's disk, which a test can corrupt. */
const allFiles = (table: Table, id: string) => (table.world.node(id).disk as unknown as { files: Files }).files

function valueFiles(table: Table, id: string): Files {
  return new Map([...allFiles(table, id)].filter(([path]) => path.startsWith('dht/values/')))
}

/** The value files that a node's items refer to. */
const namedFiles = (table: Table, id: string) =>
  [...table.state(id).items.values()].flatMap(({ siblings }) => filesOf(siblings)).map((file) => `dht/values/${file}`)

describe('a large value', () => {
  test('is stored in its own file rather than in memory or the journal', () => {
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options })
    table.put('n1', 'long', long('whale'))
    table.put('n1', 'short', 'wren')
    table.runFor(500)
    for (const id of FOUNDERS) {
      expect(table.get(id, 'long').values).toEqual([long('whale')])
      expect(table.get(id, 'short').values).toEqual(['wren'])
      const { items } = table.state(id)
      expect(valueFiles(table, id).size).toBe(items.has(sha1OfText('long')) ? 1 : 0)
      const inMemory = JSON.stringify([...items.values()])
      const journal = Buffer.from(table.world.node(id).disk.read('dht/journal')!).toString('latin1')
      for (const text of [inMemory, journal]) expect(text).not.toContain('whale')
    }
  })

  test('round-trips as bytes or as ill-formed Unicode', () => {
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options })
    const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte)
    table.ask('n1', { type: 'PUT', key: 'bytes', value: bytes })
    table.put('n2', 'text', '\ud800ﷺ𝄞'.repeat(50))
    expect(table.get('n3', 'bytes')).toMatchObject({ status: 200, values: [], bytes: [bytes] })
    expect(table.get('n4', 'text').values).toEqual(['\ud800ﷺ𝄞'.repeat(50)])
    const shown = table.ask(table.owners('n1', 'bytes')[0]!, { type: 'ITEMS', cut: 10 }).items!
    expect(shown.find(({ key }) => key === 'bytes')!.values).toEqual(['… (256 bytes)'])
  })

  test('moves to new members in bounded batches, and unused files are deleted', () => {
    const bounded = { ...options, maxBytesPerMessage: 1_000 }
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options: bounded })
    const keys = Array.from({ length: 12 }, (_, place) => `k${place}`)
    for (const key of keys) table.put('n1', key, long(key))
    let max = 0
    table.world.rule(({ message }) => {
      const { items = [] } = message as { items?: readonly unknown[] }
      max = Math.max(max, JSON.stringify(items).length)
      return 'pass'
    })
    table.join('n5', { ...bounded, tokens: 8 })
    table.runFor(3_000)
    table.put('n2', 'k0', long('other'))
    table.ask('n3', { type: 'SHUTDOWN' })
    table.runFor(4_000)
    for (const key of keys.slice(1)) expect(table.get('n5', key).values).toEqual([long(key)])
    expect(table.get('n5', 'k0').values).toEqual([long('other')])
    for (const id of [...FOUNDERS, 'n5']) {
      expect([...valueFiles(table, id).keys()].sort()).toEqual(namedFiles(table, id).sort())
    }
    expect(valueFiles(table, 'n3').size).toBe(0)
    expect(max).toBeGreaterThan(200)
    expect(max).toBeLessThan(2_000)
  })
})

describe('on a slow disk', () => {
  test('values that arrive during a sync share the next one', () => {
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options: { ...options, requestTimeoutMs: 5_000 } })
    for (const node of FOUNDERS) table.world.inject({ kind: 'slow-sync', node, byMs: 50, forMs: Infinity })
    const answers = Array.from({ length: 60 }, (_, place) =>
      table.begin(FOUNDERS[place % 4]!, { type: 'PUT', key: `k${place}`, value: long(`whale ${place}`) }),
    )
    table.runFor(1_000)
    // Without sharing, the syncs of each node would take two seconds.
    expect(answers.map((answer) => answer()?.status)).toEqual(answers.map(() => 200))
    table.world.inject({ kind: 'power-loss', node: 'n1', restartAfterMs: 10 })
    table.runFor(2_000)
    for (const place of answers.keys()) expect(table.get('n1', `k${place}`).values).toEqual([long(`whale ${place}`)])
  })
})

test('the latest value survives a temporary read error at startup', () => {
  const table = new Table({ nodes: ['n1'], founders: ['n1'], options })
  expect(table.put('n1', 'k', long('whale')).status).toBe(200)
  const { disk } = table.world.node('n1')
  const read = disk.read.bind(disk)
  const failing = vi.spyOn(disk, 'read').mockImplementation((path, ...rest) => {
    if (!path.startsWith('dht/values/')) return read(path, ...rest)
    failing.mockRestore()
    throw new DiskError('EIO', path)
  })
  for (let start = 0; start < 2; start++) {
    table.world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 10 })
    table.runFor(1_000)
    table.world.heal()
  }
  table.runFor(1_000)
  expect(table.get('n1', 'k').values).toEqual([long('whale')])
})

test('a node that can never read its last value starts once the file is removed, and gets the value again', () => {
  const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options })
  // After the members have met, nothing else is written: the value stays the last record.
  table.runFor(2_000)
  expect(table.put('n1', 'k', long('whale')).status).toBe(200)
  table.runFor(100)
  const id = table.owners('n1', 'k')[0]!
  const node = table.world.node(id)
  const [unreadable] = valueFiles(table, id).keys()
  const read = node.disk.read.bind(node.disk)
  const failing = vi.spyOn(node.disk, 'read').mockImplementation((path, ...rest) => {
    if (path === unreadable) throw new DiskError('EIO', path)
    return read(path, ...rest)
  })
  table.world.inject({ kind: 'kill', node: id, restartAfterMs: 10 })
  table.runFor(1_000)
  table.world.heal()
  table.runFor(1_000)
  expect(node.up).toBe(false)

  failing.mockRestore()
  allFiles(table, id).delete(unreadable!)
  table.world.heal()
  table.runFor(10_000)
  expect(node.up).toBe(true)
  expect(valueFiles(table, id).size).toBe(1)
  expect(table.get(id, 'k').values).toEqual([long('whale')])
})

describe('a replica whose file was damaged', () => {
  const damage = fc.record({
    replica: fc.integer({ min: 0, max: 2 }),
    how: fc.constantFrom('a bit', 'its end', 'all of it'),
    restarts: fc.boolean(),
    asked: fc.constantFrom(...FOUNDERS),
  })

  test('never returns corrupt data or a false 404, and fetches the value again', async () => {
    await fc.assert(
      fc.property(fc.array(damage, { minLength: 1, maxLength: 4 }), (damages) => {
        const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, options })
        table.put('n1', 'k', long('whale'))
        table.runFor(300)
        for (const { replica, how, restarts, asked } of damages) {
          const id = table.owners('n1', 'k')[replica]!
          const [[path, file]] = [...valueFiles(table, id)] as [[string, { bytes: Uint8Array; length: number }]]
          if (how === 'a bit') file.bytes[7]! ^= 4
          else if (how === 'its end') file.length -= 10
          else allFiles(table, id).delete(path)
          if (restarts) table.world.inject({ kind: 'kill', node: id, restartAfterMs: 1 })
          if (restarts) table.runFor(600)
          expect(table.get(asked, 'k')).toMatchObject({ status: 200, values: [long('whale')] })
          table.runFor(3_000)
          expect(table.state(id).items.get(sha1OfText('k'))!.isLost).toBe(false)
          const repaired = [...valueFiles(table, id).values()].map((one) =>
            Buffer.from(one.bytes.subarray(0, one.length)).toString(),
          )
          expect(repaired).toEqual([long('whale')])
        }
      }),
      { seed: 11, numRuns: 15 },
    )
  })
})

const ALONE = { replicas: 1, writeQuorum: 1, readQuorum: 1, ownWrites: 1 }

describe('the only copy of a value', () => {
  function unreadable() {
    const table = new Table({ nodes: ['n1'], founders: ['n1'], options: { ...options, ...ALONE } })
    table.put('n1', 'k', long('whale'))
    table.runFor(300)
    const [file] = valueFiles(table, 'n1').values()
    file!.bytes[7]! ^= 4
    table.runFor(3_000)
    expect(table.state('n1').items.get(sha1OfText('k'))!.isLost).toBe(true)
    return { table, file: file! }
  }

  test('is served again once its file can be read again', () => {
    const { table, file } = unreadable()
    file.bytes[7]! ^= 4
    table.runFor(3_000)
    expect(table.get('n1', 'k')).toMatchObject({ status: 200, values: [long('whale')] })
  })

  test('gives 503 while its file is damaged, and is counted as lost only once', () => {
    const { table } = unreadable()
    table.runFor(10_000)
    expect(table.get('n1', 'k').status).toBe(503)
    expect(table.state('n1').tally.lostValues).toBe(1)
  })
})

/**
 * Rounds of sequential writes, each followed by a power loss or kill `afterMs` after the last write reaches the disk.
 */
const crashes = fc.array(
  fc.record({
    keys: fc.array(fc.integer({ min: 0, max: 2 }), { minLength: 1, maxLength: 4 }),
    isLong: fc.boolean(),
    kind: fc.constantFrom('power-loss' as const, 'power-loss' as const, 'kill' as const),
    afterMs: fc.constantFrom(0, 0, 0.5, 1, 8),
  }),
  { minLength: 1, maxLength: 5 },
)

interface Round {
  readonly keys: readonly number[]
  readonly isLong: boolean
  readonly kind: 'power-loss' | 'kill'
  readonly afterMs: number
}

/** Repeatedly crashes a single-node DHT and returns a description of any data loss or leftover files. */
function loseIn(rounds: readonly Round[], seed: number, bug?: string): string | undefined {
  const table = new Table({ nodes: ['n1'], founders: ['n1'], options: { ...options, ...ALONE }, seed, bug })
  const possible = new Map<number, (string | undefined)[]>()
  let written = 0
  for (const { keys, isLong, kind, afterMs } of rounds) {
    for (const [place, key] of keys.entries()) {
      const value = isLong ? long(`v${written++}`) : `v${written++}`
      const answer = table.begin('n1', { type: 'PUT', key: `k${key}`, value })
      if (place === keys.length - 1) table.world.run(table.world.nowMs + 100, () => table.world.node('n1').disk.dirty)
      table.runFor(place < keys.length - 1 ? 20 : afterMs)
      possible.set(key, answer()?.status === 200 ? [value] : [...(possible.get(key) ?? [undefined]), value])
    }
    table.world.inject({ kind, node: 'n1', restartAfterMs: 1 })
    table.runFor(200)
    for (const [key, values] of possible) {
      const [value] = table.get('n1', `k${key}`).values ?? []
      if (!values.includes(value)) return `k${key} is ${value}, and not one of ${values.join(', ')}`
    }
  }
  table.runFor(200)
  const [there, needed] = [[...valueFiles(table, 'n1').keys()].sort(), namedFiles(table, 'n1').sort()]
  return there.join() === needed.join() ? undefined : `there are ${there.join()}, and needed are ${needed.join()}`
}

describe('a node that loses power between any two disk writes', () => {
  test('keeps every acknowledged value and no orphaned files', async () => {
    await fc.assert(
      fc.property(crashes, fc.integer({ min: 1, max: 1_000 }), (rounds, seed) => {
        expect(loseIn(rounds, seed)).toBeUndefined()
      }),
      { seed: 5, numRuns: 150 },
    )
  })

  test.each(['unchecked-files', 'files-named-again'])('fails that check with the planted bug %s', async (bug) => {
    const found = await findCounterexample(
      fc.property(crashes, fc.integer({ min: 1, max: 1_000 }), (rounds, seed) => {
        return loseIn(rounds, seed, bug) === undefined
      }),
      { seed: 5, numRuns: 300, endOnFailure: true },
    )
    expect(found).not.toBeNull()
  })
})
