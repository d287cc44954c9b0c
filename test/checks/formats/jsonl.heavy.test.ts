import { describe, expect, test } from 'vitest'
import { historyParser, parseRecording } from '../../../checks/formats/parse.ts'
import { readHistory } from '../../../checks/formats/read-history.ts'

const lines = (...records: readonly object[]) => records.map((record) => `${JSON.stringify(record)}\n`).join('')

describe('separate lines for invocation and completion', () => {
  test('parses Jepsen-style f, key and value fields', () => {
    const text = lines(
      { type: 'invoke', process: 'c1', f: 'put', key: 'x', value: 'a', time: 1.5 },
      { type: 'invoke', process: 2, f: 'get', key: 'x', time: 1.75 },
      { type: 'ok', process: 'c1', time: 2 },
      { type: 'info', process: 'nemesis', f: 'kill', value: 'n1', time: 2 },
      { type: 'ok', process: 2, f: 'get', value: 'a', time: 3 },
    )
    expect(readHistory(text, 'kv')).toMatchObject([
      { id: 0, process: 'c1', input: { action: 'put', key: 'x', value: 'a' }, invokedAtMs: 1.5, returnedAtMs: 2 },
      { id: 1, process: '2', input: { action: 'get', key: 'x' }, output: 'a', invokedAtMs: 1.75, returnedAtMs: 3 },
    ])
  })

  test('accepts input and output fields in the format of the model', () => {
    const text = lines(
      { type: 'invoke', process: 'c1', input: { action: 'cas', expected: 1, next: 2 } },
      { type: 'fail', process: 'c1', observed: true, output: false, error: 'found 3' },
      { type: 'invoke', process: 'c1', input: { action: 'read' } },
      { type: 'ok', process: 'c1', output: 3 },
    )
    expect(readHistory(text, 'cas-register')).toMatchObject([
      { input: { action: 'cas', expected: 1, next: 2 }, outcome: 'fail', observed: true, output: false },
      { input: { action: 'read' }, outcome: 'ok', output: 3 },
    ])
  })
})

test('sorts one-line operations by their timestamps', () => {
  const text = lines(
    { type: 'ok', process: 'c2', f: 'read', output: 7, invoked: 20, returned: 21 },
    { type: 'info', process: 'c1', f: 'write', value: 7, invoked: 10, returned: null },
  )
  expect(readHistory(text, 'register')).toMatchObject([
    { id: 0, process: 'c1', input: { action: 'write', value: 7 }, invokedAtMs: 10, returnedAtMs: Infinity },
    { id: 1, process: 'c2', input: { action: 'read' }, output: 7, invokedAtMs: 20, returnedAtMs: 21 },
  ])
})

const INVOKE = '{"type":"invoke","process":1,"f":"read"}'

test.each([
  ['invalid JSON', 'hello', /^line 1: invalid JSON: hello/],
  ['a truncated line', `${INVOKE}\n{"type":"ok","proc`, /^line 2: the line ends in the middle/],
  ['a list', '[1]', /^line 1: expected a JSON object/],
  [
    'an unknown field',
    `${INVOKE}\n{"type":"ok","process":1,"vlaue":3}`,
    /^line 2: unknown field "vlaue"; did you mean "value"\?/,
  ],
  ['a field of the wrong type', '{"type":"done","process":1}', /^line 1: "type" must be "invoke", .* not "done"/],
  ['a non-numeric time', '{"type":"ok","process":1,"time":"now"}', /^line 1: "time" must be a number of milli/],
  ['a line without a process', '{"type":"ok"}', /^line 1: the field "process" is missing/],
  ['a call without an operation name', '{"type":"invoke","process":1}', /^line 1: the operation has no name/],
  ['a return without a call', '{"type":"ok","process":1}', /^line 1: process 1 has no pending operation/],
  [
    'overlapping calls from one process',
    `${INVOKE}\n\n${INVOKE}`,
    /^line 3: process 1 still has a pending operation from line 1/,
  ],
  [
    'a decreasing timestamp',
    `{"type":"invoke","process":1,"f":"read","time":5}\n{"type":"ok","process":1,"time":4}`,
    /^line 2: the time 4 is earlier than 5.* Sort the lines/,
  ],
  [
    'a number that would lose precision',
    '{"type":"invoke","process":1,"f":"write","value":12345678901234567890}',
    /^line 1: the number 12345678901234567890 is too large/,
  ],
  [
    'excessive nesting',
    `${INVOKE}\n{"type":"ok","process":1,"value":${'[{"a":'.repeat(100_000)}1${'}]'.repeat(100_000)}}`,
    /^line 2: values are nested more than 256 deep$/,
  ],
  [
    'a mix of both line formats',
    `${INVOKE}\n{"type":"ok","process":2,"f":"read","invoked":1,"returned":2}`,
    /^line 2: this line has "invoked", unlike/,
  ],
  [
    'a return before the call',
    '{"type":"ok","process":2,"f":"read","invoked":3,"returned":2}',
    /^line 1: the operation returned at 2, before/,
  ],
  [
    'an ok operation without a return time',
    '{"type":"ok","process":2,"f":"read","invoked":3}',
    /^line 1: an "ok" operation requires "returned"/,
  ],
  [
    'overlapping one-line operations of one process',
    '{"type":"ok","process":2,"f":"read","invoked":1,"returned":9}\n{"type":"ok","process":2,"f":"read","invoked":3,"returned":5}',
    /^line 2: process 2 still has a pending operation from line 1/,
  ],
])('rejects %s and reports the line number', (_, text, message) => {
  expect(() => parseRecording(text, 'jsonl')).toThrow(message)
})

test('detects an oversized number next to a very long string', () => {
  const value = 'x\\\\"'.repeat(3_000_000)
  const text = JSON.stringify({ type: 'invoke', process: 1, f: 'write', value: { value, digits: '1234567890123456' } })
  expect(parseRecording(text).operations[0]!.input.value).toMatchObject({ value })
  const inexact = text.replace('"1234567890123456"', '12345678901234567890')
  expect(() => parseRecording(inexact)).toThrow('the number 12345678901234567890 is too large')
})

test('accepts long digit sequences inside strings', () => {
  const text = `{"type":"invoke","process":1,"f":"write","value":"12345678901234567890"}`
  expect(parseRecording(text).operations[0]!.input.value).toBe('12345678901234567890')
})

test('does not count sibling brackets as nesting', () => {
  const value = Array.from({ length: 1000 }, (_, number) => [number, { number }])
  const text = JSON.stringify({ type: 'invoke', process: 1, f: 'write', value })
  expect(parseRecording(text).operations[0]!.input.value).toEqual(value)
})

describe('other JSON layouts', () => {
  const write = { type: 'invoke', process: 0, f: 'write', value: ['[{"', 1] }
  const events = [write, { ...write, type: 'ok', node: 'n1', latency: 3 }]
  const expected = parseRecording(events.map((event) => JSON.stringify(event)).join('\n')).operations

  test.each([
    ['an array on one line', JSON.stringify(events)],
    ['a pretty-printed array', JSON.stringify(events, undefined, 2)],
    ['pretty-printed objects', events.map((event) => JSON.stringify(event, undefined, 2)).join('\r\n')],
    ['a byte-order mark', `\uFEFF${JSON.stringify(events)}`],
  ])('accepts %s', (_, text) => {
    const [operation] = parseRecording(text).operations
    expect(operation).toMatchObject({ outcome: 'ok', input: expected[0]!.input, output: expected[0]!.output })
  })

  test('accepts input one character at a time', () => {
    const parser = historyParser('jsonl')
    for (const character of JSON.stringify(events, undefined, 1)) parser.push(character)
    expect(parser.end().operations).toHaveLength(1)
  })

  test.each([
    ['truncated', JSON.stringify(events).slice(0, -1), /line 1: the text ends in the middle of an array/],
    ['nested too deeply', `[{"a":${'['.repeat(100_000)}`, /nested more than 256 deep/],
    ['followed by more text', `${JSON.stringify(events)}\n{}`, /line 2: unexpected text after the array/],
  ])('rejects an array that is %s', (_, text, expectedError) => {
    expect(() => parseRecording(text)).toThrow(expectedError)
  })
})
