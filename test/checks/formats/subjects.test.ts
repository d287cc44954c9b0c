import { describe, expect, test } from 'vitest'
import { parseRecording } from '../../../checks/formats/parse.ts'
import { readHistory } from '../../../checks/formats/read-history.ts'
import { subjects } from '../../../checks/formats/subjects/subjects.ts'
import { CASES } from './subject-cases.ts'
import type { Call } from './subject-cases.ts'

function edn(calls: readonly Call[]): string {
  return calls
    .map(([process, f, asked, answer = asked, type = 'ok']) => {
      const head = `{:process ${process}, :f :${f}`
      return `${head}, :type :invoke, :value ${asked}}\n${head}, :type :${type}, :value ${answer}}\n`
    })
    .join('')
}

function verdictOf(model: string, text: string, consistency?: string): string {
  const subject = subjects.find(({ name }) => name === model)!
  return subject.judge(subject.read(parseRecording(text)), { consistency }).verdict
}

test.each([
  ['a keyword', ':drain, :type :ok, :value :exhausted'],
  ['a failure', ':drain, :type :fail, :value :exhausted'],
])('accepts dequeues nested in a drain that signals exhaustion with %s', (_, end) => {
  const within = edn([
    [1, 'dequeue', 'nil', '5'],
    [1, 'dequeue', 'nil', ':exhausted', 'fail'],
  ])
  const drain = `{:process 1, :type :invoke, :f :drain}\n${within}{:process 1, :f ${end}}\n`
  expect(verdictOf('total-queue', edn([[0, 'enqueue', '5']]) + drain)).toBe('ok')
  expect(verdictOf('total-queue', edn([[0, 'enqueue', '6']]) + drain)).toBe('violated')
})

test('every built-in model has a test case in this file', () => {
  expect(CASES.map(([model]) => model).sort()).toEqual(subjects.map(({ name }) => name).sort())
})

test.each(CASES)('%s accepts the valid history and rejects the invalid one', (model, good, bad) => {
  expect(verdictOf(model, edn(good))).toBe('ok')
  expect(verdictOf(model, edn(bad))).toBe('violated')
})

test.each(['queue', 'stack', 'total-queue'])('%s rejects adding null, which stands for empty', (model) => {
  expect(() => verdictOf(model, edn([[0, model === 'stack' ? 'push' : 'enqueue', 'nil']]))).toThrow(
    /^line 1: "\w+" needs a value that is not null$/,
  )
})

describe('sent records', () => {
  const line = (fields: object) => `${JSON.stringify(fields)}\n`
  const passage = (sent: unknown, received: unknown) =>
    line({ type: 'invoke', process: 'a', f: 'send', value: sent }) +
    line({ type: 'ok', process: 'a' }) +
    line({ type: 'invoke', process: 'b', f: 'receive' }) +
    line({ type: 'ok', process: 'b', value: received })

  test('can use the same format as received records', () => {
    const record = { id: 1, key: 'k', value: 'x' }
    expect(verdictOf('exactly-once', passage(record, record))).toBe('ok')
    expect(verdictOf('exactly-once', passage(record, { ...record, value: 'y' }))).toBe('violated')
    expect(verdictOf('exactly-once', passage(record, [record, record]))).toBe('violated')
  })

  test('can be EDN maps, which are compared by value', () => {
    const passed = (received: string) =>
      edn([
        [0, 'send', '{:order 1}'],
        [1, 'receive', 'nil', received],
      ])
    expect(verdictOf('exactly-once', passed('{:order 1}'))).toBe('ok')
    expect(verdictOf('exactly-once', passed('{:order 2}'))).toBe('violated')
  })
})

describe('a failed operation', () => {
  const failing = (reason: string) => `${edn([[0, 'write', '1']])}
{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 1, :type :fail, :f :cas, :value [1 2]${reason}}`

  test('has no effect and does not constrain the state by default', () => {
    expect(verdictOf('cas-register', failing(''))).toBe('ok')
    expect(verdictOf('cas-register', failing(', :error :connection-refused'))).toBe('ok')
  })

  test('implies that the register did not hold the expected value when its error is :value-mismatch', () => {
    expect(verdictOf('cas-register', failing(', :error :value-mismatch'))).toBe('violated')
  })

  test('that is marked as observed must report the value on top of the stack', () => {
    const told = (answer: object) =>
      [
        '{"type":"invoke","process":0,"f":"push","value":7}',
        '{"type":"ok","process":0}',
        '{"type":"invoke","process":1,"f":"pop"}',
        JSON.stringify({ type: 'fail', process: 1, ...answer }),
      ].join('\n')
    expect(verdictOf('stack', told({ observed: true }))).toBe('violated')
    expect(verdictOf('stack', told({ observed: true, value: null }))).toBe('violated')
    expect(verdictOf('stack', told({ observed: true, value: 2 }))).toBe('violated')
    expect(verdictOf('stack', told({ observed: true, value: 7 }))).toBe('ok')
  })

  test('implies an empty queue when its error is :empty', () => {
    const empty = (error: string) => `${edn([[0, 'enqueue', '1']])}
{:process 1, :type :invoke, :f :dequeue, :value nil}
{:process 1, :type :fail, :f :dequeue, :value nil, :error ${error}}`
    expect(verdictOf('queue', empty(':timeout'))).toBe('ok')
    expect(verdictOf('queue', empty(':empty'))).toBe('violated')
  })
})

test('checks each key separately, even with checkers that have no notion of keys', () => {
  const text = edn([
    [0, 'generate', '[:a nil]', '[:a 1]'],
    [0, 'generate', '[:b nil]', '[:b 1]'],
    [0, 'generate', '[:b nil]', '[:b 1]'],
  ])
  const subject = subjects.find(({ name }) => name === 'unique-ids')!
  expect(subject.judge(subject.read(parseRecording(text)), {})).toMatchObject({
    verdict: 'violated',
    violations: [{ property: 'unique-ids(:b)', operations: [1, 2] }],
  })
})

test('supports levels weaker than linearizability and strict serializability', () => {
  const stale: readonly Call[] = [
    [0, 'write', '1'],
    [1, 'read', 'nil', 'nil'],
  ]
  expect(verdictOf('register', edn(stale))).toBe('violated')
  expect(verdictOf('register', edn(stale), 'sequential')).toBe('ok')
  const late: readonly Call[] = [
    [0, 'txn', '[[:append 5 1]]'],
    [1, 'txn', '[[:r 5 nil]]'],
    [0, 'txn', '[[:r 5 nil]]', '[[:r 5 [1]]]'],
  ]
  expect(verdictOf('list-append', edn(late))).toBe('violated')
  expect(verdictOf('list-append', edn(late), 'serializable')).toBe('ok')
})

test.each([
  [
    'register',
    edn([[0, 'scan', '1']]),
    /^line 1: the model has no operation "scan"\. Supported operations: read, write$/,
  ],
  ['kv', edn([[0, 'put', '1']]), /^line 1: "put" needs a key$/],
  ['cas-register', edn([[0, 'cas', '3']]), /^line 1: the value of "cas" must have the form \[expected next\], not 3$/],
  [
    'counter',
    edn([
      [0, 'read', 'nil', '0'],
      [0, 'add', '"x"'],
    ]),
    /^line 3: "add" needs a whole number, not "x"$/,
  ],
  ['list-append', edn([[0, 'txn', '5']]), /^line 1: expected a transaction, such as .* found 5$/],
])('%s rejects %j and reports the line number', (model, text, message) => {
  expect(() => readHistory(text, model)).toThrow(message)
})

test('lists the available models when the model is unknown', () => {
  expect(() => readHistory('', 'registre')).toThrow(
    /Unknown model "registre"\. Available models: register, cas-register/,
  )
})
