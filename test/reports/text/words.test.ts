import { describe, expect, test } from 'vitest'
import { answerWords, dataWords, inputWords, outcomeWords, timerWords } from '../../../reports/text/data.ts'
import { faultWords } from '../../../reports/text/fault-words.ts'
import { roleOf, roleWords } from '../../../reports/trace/roles.ts'
import { safe, wrap } from '../../../reports/text/text.ts'
import { count, duration, moment, percent, plural, seedText, shortCount } from '../../../reports/text/words.ts'
import { DRAWN_KINDS } from '../../../explore/faults/draw-faults.ts'
import type { Fault, FaultKind } from '../../../sim/faults/faults.ts'

const lasting = { atMs: 0, forMs: 300 }
const message = { from: 'n1', to: 'n3', type: 'AppendEntries', identity: 7, occurrence: 1 }

const DESCRIPTIONS: {
  readonly [Kind in FaultKind]: readonly [Omit<Extract<Fault, { kind: Kind }>, 'id' | 'kind'>, string]
} = {
  loss: [{ ...lasting, probability: 0.2, from: ['n1'] }, '20 % of messages lost n1 -> all for 300 ms'],
  duplication: [{ ...lasting, probability: 0.125 }, '12.5 % of messages duplicated for 300 ms'],
  delay: [
    { ...lasting, probability: 1, delay: { shape: 'uniform', minMs: 1, maxMs: 1500 }, to: ['n1', 'n2'] },
    '100 % of messages delayed by 1 ms to 1.5 s all -> {n1,n2} for 300 ms',
  ],
  reordering: [{ ...lasting, probability: 0.5, withinMs: 40 }, '50 % of messages reordered within 40 ms for 300 ms'],
  partition: [
    {
      ...lasting,
      groups: [
        ['n1', 'c2'],
        ['n2', 'n3'],
      ],
    },
    'partition {n1,c2} | {n2,n3} for 300 ms',
  ],
  'one-way-partition': [
    { ...lasting, from: ['n1'], to: ['n2'] },
    'one-way partition, nothing passes {n1} -> {n2} for 300 ms',
  ],
  clog: [{ ...lasting, from: ['n1'], to: ['n2'] }, 'messages held n1 -> n2 for 300 ms'],
  'slow-link': [{ ...lasting, factor: 10 }, 'latency 10 times as long for 300 ms'],
  bandwidth: [{ ...lasting, bytesPerSecond: 4500 }, 'bandwidth of 4.5 kB/s for 300 ms'],
  'stream-reset': [{ atMs: 0, from: ['n1'], to: ['n2'] }, 'connections reset n1 -> n2'],
  'fragment-loss': [{ ...lasting, aboveBytes: 1_200 }, 'datagrams over 1200 bytes dropped for 300 ms'],
  corruption: [{ ...lasting, probability: 0.01 }, 'a bit flipped in 1 % of messages for 300 ms'],
  kill: [
    { atMs: 0, node: 'n3', restartAfterMs: 50, upgrade: true },
    'kill of n3, back after 50 ms with the upgraded code',
  ],
  'power-loss': [
    { atMs: 0, node: 'n3', restartAfterMs: 210, rollback: true },
    'power loss of n3, back after 210 ms with the old code (a rollback)',
  ],
  'crash-in-output': [
    { atMs: 0, node: 'n3', power: false, restartAfterMs: 1, disk: 'old' },
    'crash of n3 partway through its writes and sends, back after 1 ms with an old disk',
  ],
  'crash-in-recovery': [
    { atMs: 0, node: 'n3', power: true, times: 2 },
    'power loss of n3, again while it recovers, 2 times, down until a recovery phase begins',
  ],
  pause: [{ ...lasting, node: 'n3' }, 'pause of n3 for 300 ms'],
  'slow-process': [{ ...lasting, node: 'n3', byMs: 5 }, 'n3 takes 5 ms longer for each event for 300 ms'],
  members: [{ atMs: 5, index: 0, change: 'replace', node: 'n3' }, 'a new server takes the place of n3'],
  spawn: [{ atMs: 0, index: 2 }, 'new node number 2'],
  'slow-sync': [{ ...lasting, node: 'n3', byMs: 20 }, 'syncs of n3 take 20 ms longer for 300 ms'],
  'disk-error': [{ ...lasting, node: 'n3', probability: 0.1 }, '10 % of the disk operations of n3 fail for 300 ms'],
  'small-disk': [{ ...lasting, node: 'n1', capacityBytes: 4_096 }, 'the disk of n1 holds only 4096 bytes for 300 ms'],
  'disk-full': [
    { ...lasting, node: 'n3', restartAfterMs: 90 },
    'the disk of n3 is full (restart after 90 ms if it crashes) for 300 ms',
  ],
  'bit-rot': [{ atMs: 0, node: 'n3' }, 'a bit rots on the disk of n3'],
  'truncated-file': [{ atMs: 0, node: 'n3' }, 'a file on the disk of n3 is cut short'],
  'lost-file': [{ atMs: 0, node: 'n3' }, 'a file disappears from the disk of n3'],
  'lost-sync': [{ ...lasting, node: 'n3' }, 'syncs of n3 report success without persisting for 300 ms'],
  'misdirected-write': [{ atMs: 0, node: 'n3' }, 'a write of n3 lands in another place'],
  'clock-skew': [{ ...lasting, node: 'n3', byMs: 5000 }, 'the wall clock of n3 is off by 5 s for 300 ms'],
  'clock-drift': [{ ...lasting, node: 'n3', rate: 1.05 }, 'the clocks of n3 run at 1.05 times the rate for 300 ms'],
  'clock-jump': [{ atMs: 0, node: 'n3', byMs: -5000 }, 'the wall clock of n3 jumps by -5 s'],
  deploy: [
    { atMs: 0, node: 'n1', graceMs: 500, restartAfterMs: 20 },
    'deploy of n1: SIGTERM with a grace period of 500 ms, back after 20 ms',
  ],
  close: [
    { node: 'tab1', atMs: 0, restartAfterMs: 100, abrupt: true },
    'tab1 is closed without any event, back after 100 ms',
  ],
  reload: [{ node: 'tab1', atMs: 0 }, 'tab1 is reloaded'],
  freeze: [{ node: 'tab1', atMs: 0, forMs: 100 }, 'tab1 is frozen for 100 ms'],
  offline: [{ node: 'tab1', atMs: 0, forMs: 100 }, 'the browser of tab1 is offline for 100 ms'],
  'storage-abort': [{ node: 'tab1', atMs: 0 }, 'the next IndexedDB write of tab1 aborts'],
  'storage-full': [{ node: 'tab1', atMs: 0, forMs: 100 }, 'the browser of tab1 is over its quota for 100 ms'],
  'storage-lost': [
    { node: 'tab1', atMs: 0, forMs: 100 },
    'the browser of tab1 loses its connections to IndexedDB for 100 ms',
  ],
  'browser-power-loss': [
    { node: 'tab1', atMs: 0, restartAfterMs: 100, keptShare: 0 },
    'the computer of tab1 loses power, back after 100 ms',
  ],
  'dns-failure': [{ atMs: 0, node: 'n1', forMs: 200 }, 'DNS lookups of n1 fail for 200 ms'],
  'idle-drop': [{ atMs: 0, idleMs: 100, forMs: 200 }, 'connections idle for 100 ms silently dropped for 200 ms'],
  'http-error': [{ atMs: 0, forMs: 0, status: 502, from: ['n1'], to: ['n2'] }, 'the gateway answers with 502 n1 -> n2'],
  'clean-close': [{ atMs: 0, code: 1012, from: ['n1'], to: ['n2'] }, 'the gateway closes with code 1012 n1 -> n2'],
  'dead-connection': [{ atMs: 0, node: 'n1' }, 'the connections of n1 die without a reset'],
  'commit-disconnect': [
    { atMs: 0, node: 'db', forMs: Infinity, side: 'after' },
    'a connection to db breaks just after the next commit',
  ],
  'slow-statement': [
    { atMs: 0, node: 'db', forMs: Infinity, skip: 2, byMs: 40 },
    'statement 3 from now on db takes 40 ms',
  ],
  'holder-kill': [
    { atMs: 0, node: 'db', forMs: Infinity, restartAfterMs: 20 },
    'kill of a client that holds a transaction or lock on db, back after 20 ms',
  ],
  'holder-pause': [
    { atMs: 0, node: 'db', forMs: Infinity, byMs: 40 },
    'a client that holds a transaction or lock on db pauses for 40 ms',
  ],
  'database-restart': [
    { atMs: 0, node: 'db', forMs: Infinity, restartAfterMs: 20, power: true },
    'power loss of db after the next commit, back after 20 ms',
  ],
  choice: [
    { atMs: 0, node: 'n1', type: 'delay', operation: 'a()', occurrence: 0, value: 20, racesWith: 'b()' },
    'n1: a() is delayed by 20 ms and races with b()',
  ],
  'lost-message': [{ atMs: 0, message }, 'AppendEntries n1 -> n3 lost (occurrence 2)'],
  'doubled-message': [
    { atMs: 0, message, afterMs: 12 },
    'AppendEntries n1 -> n3 duplicated (occurrence 2), the copy 12 ms later',
  ],
  'slow-message': [{ atMs: 0, message, byMs: 90 }, 'AppendEntries n1 -> n3 slower by 90 ms (occurrence 2)'],
  'corrupted-message': [{ atMs: 0, message: { ...message, occurrence: 0 } }, 'AppendEntries n1 -> n3 corrupted'],
}

describe('fault descriptions', () => {
  test.each(Object.entries(DESCRIPTIONS))('%s', (kind, [fields, description]) => {
    expect(faultWords({ id: 1, kind, ...fields } as Fault)).toBe(description)
  })

  test('exist for every fault kind', () => {
    expect(DRAWN_KINDS.filter((kind) => !(kind in DESCRIPTIONS))).toEqual([])
  })

  test('mention when a paused process handles messages before timers on resuming', () => {
    expect(faultWords({ id: 1, kind: 'pause', node: 'n3', atMs: 0, forMs: 300, timersLast: true })).toBe(
      'pause of n3 for 300 ms, then messages before timers',
    )
  })

  test('mention when a fault is permanent', () => {
    expect(faultWords({ id: 1, kind: 'pause', node: 'n3', atMs: 0, forMs: 300, forGood: true })).toBe(
      'pause of n3, permanently',
    )
  })
})

describe('number formatting', () => {
  test('groups digits, abbreviates large counts, rounds fractions and pluralizes', () => {
    expect([0, 999, 12_044, 1e9].map(count)).toEqual(['0', '999', '12,044', '1,000,000,000'])
    expect([99_999, 100_000, 1_234_567, 50_000_000, 2e9].map(shortCount)).toEqual([
      '99,999',
      '100k',
      '1.23M',
      '50M',
      '2G',
    ])
    expect([999_999, 999_999_999].map(shortCount)).toEqual(['1,000k', '1,000M'])
    expect([0.2, 0.005, 1].map(percent)).toEqual(['20 %', '0.5 %', '100 %'])
    expect([plural(1, 'run'), plural(2, 'run'), plural(2, 'kind of failure', 'kinds of failure')]).toEqual([
      '1 run',
      '2 runs',
      '2 kinds of failure',
    ])
  })

  test('picks a suitable unit for durations', () => {
    expect([0, 0.5, 210, 2310, 119_999, 270_000, 10_000_000, 1e9].map(duration)).toEqual([
      '0 ms',
      '0.5 ms',
      '210 ms',
      '2.31 s',
      '120 s',
      '4.5 minutes',
      '2.8 hours',
      '11.6 days',
    ])
    expect([2310, Infinity].map(moment)).toEqual(['2.310', 'never'])
  })

  test('prints seeds in hexadecimal with a 0x prefix', () => {
    expect([0x5eed1f, 10, Number.MAX_SAFE_INTEGER].map(seedText)).toEqual(['0x5eed1f', '0xa', '0x1fffffffffffff'])
  })
})

describe('data formatting', () => {
  test('abbreviates long, deeply nested and binary values', () => {
    expect(dataWords({ term: 3, log: [1, 'a b'], at: new Map([['k', new Set([1])]]), bytes: new Uint8Array(3) })).toBe(
      '{term: 3, log: [1, "a b"], at: {k => {1}}, bytes: <3 bytes>}',
    )
    expect(dataWords(Array.from({ length: 1000 }, () => 0))).toBe('[0, 0, 0, 0, 0, 0, 0, 0, ..]')
    expect(dataWords([[[['deep']]]])).toBe('[[[..]]]')
  })

  test('prints the input and outcome of an operation like a call', () => {
    expect(inputWords({ action: 'set', key: 'x', value: 1 })).toBe('set x=1')
    expect(inputWords({ f: 'cas', key: 'x', from: 1, to: 2 })).toBe('cas x from=1 to=2')
    expect(inputWords(['anything'])).toBe('[anything]')
    expect(answerWords(null, { action: 'set', key: 'x', value: 1 })).toBe('ok')
    expect(answerWords(null, { action: 'get', key: 'x' })).toBe('null')
    expect(answerWords({ value: 5 }, { action: 'get', key: 'x' })).toBe('5')
    const open = { id: 1, process: 'c1', input: 1, invokedAtMs: 0, returnedAtMs: Infinity, outcome: 'info' } as const
    expect(outcomeWords({ ...open, reason: 'timed out' })).toBe('-> unknown (timed out)')
  })
})

test('an object timer is printed like a call, and a string timer unchanged', () => {
  expect(timerWords('{"id":7,"type":"request timeout"}')).toBe('request timeout id=7')
  expect(timerWords('election')).toBe('election')
  expect(timerWords('{"not a record')).toBe('{"not a record')
})

describe('roles', () => {
  test('are parsed from "became ..." notes and from notes with a role field', () => {
    expect(roleOf({ event: 'became leader', detail: { term: 3 } })).toEqual({ name: 'leader', term: 3 })
    expect(roleOf({ event: 'elected', detail: { role: 'primary', view: 7 } })).toEqual({ name: 'primary', term: 7 })
    expect(roleOf({ event: 'committed', detail: { index: 3 } })).toBeUndefined()
    expect(roleWords({ name: 'leader' })).toBe('leader')
  })
})

describe('text', () => {
  test('has control, bidirectional and wide characters escaped', () => {
    expect(safe('a\u001b[2J\u202eb\n\u00ad🐦é', { colour: 0, unicode: true })).toBe(
      'a\\x1b[2J\\u{202e}b\\n\\xad\\u{1f426}é',
    )
    expect(safe('é', { colour: 0, unicode: false })).toBe('\\xe9')
  })

  test('is wrapped at spaces, or mid-word if it has none', () => {
    expect(wrap('one two three', 8, 2)).toEqual(['one two', '  three'])
    expect(wrap('x'.repeat(10), 4)).toEqual(['xxxx', 'xxxx', 'xx'])
    expect(wrap('', 4)).toEqual([''])
  })
})

test.each([
  ['response', '12.6 s'],
  ['datagram', '50 s'],
] as const)('an aimed delay of a %s is shown as long as the network makes it', (type, length) => {
  const delay = { shape: 'constant', ms: 50_000 } as const
  const aim = { type, name: 'GET /' }
  expect(faultWords({ id: 1, kind: 'delay', atMs: 0, forMs: 0, probability: 1, delay, aim })).toContain(`by ${length}`)
})

test('the delay of one message is not described as a share of all messages', () => {
  const delay = { shape: 'constant', ms: 1930 } as const
  const fault = { id: 1, kind: 'delay', atMs: 0, forMs: 0, probability: 1, delay, from: ['a'], to: ['b'] } as const
  expect(faultWords(fault)).toBe('delay of 1.93 s on a connection a -> b')
})

test('only a permanent kill is described as not coming back', () => {
  const kill = { kind: 'kill', id: 0, atMs: 0, node: 'n2' } as const
  expect(faultWords(kill)).toBe('kill of n2, down until a recovery phase begins')
  expect(faultWords({ ...kill, forGood: true })).toBe('kill of n2, not back, permanently')
})
