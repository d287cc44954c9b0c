import { expect, test } from 'vitest'
import { historyParser, parseRecording } from '../../../checks/formats/parse.ts'
import { subjects } from '../../../checks/formats/subjects/subjects.ts'

function verdictOf(model: string, lines: readonly object[]): string {
  const subject = subjects.find(({ name }) => name === model)!
  const text = lines.map((line) => JSON.stringify({ type: 'ok', process: 1, ...line })).join('\n')
  return subject.judge(subject.read(parseRecording(text)), {}).verdict
}

const inTurn = (...lines: readonly object[]) =>
  lines.map((line, index) => ({ ...line, invoked: 2 * index, returned: 2 * index + 1 }))

test.each<[string, object, (value: number) => object]>([
  ['kv', { f: 'put', key: 'x', value: 1 }, (value) => ({ f: 'get', key: 'x', value })],
  ['register', { f: 'write', key: 'x', value: 1 }, (value) => ({ input: { action: 'read' }, key: 'x', value })],
  ['set-full', { f: 'add', value: 1 }, (value) => ({ f: 'read', value: [value] })],
  ['multi-register', { f: 'txn', value: [['w', 'x', 1]] }, (value) => ({ f: 'txn', value: [['r', 'x', value]] })],
  ['list-append', { f: 'txn', value: [['append', 'x', 1]] }, (value) => ({ f: 'txn', value: [['r', 'x', [value]]] })],
])('%s checks the result in the "value" field of a one-line operation', (model, write, read) => {
  expect([1, 2].map((value) => verdictOf(model, inTurn(write, read(value))))).toEqual(['ok', 'violated'])
})

test.each<[string, readonly object[], string]>([
  ['register', inTurn({ f: 'write', value: 1, result: 'OK' }, { f: 'read', result: 1 }), 'line 2: the result'],
  ['register', [{ type: 'invoke', f: 'read' }, { response: 1 }], 'seems to be in "response"'],
  ['register', [{ type: 'invoke', f: 'read', key: 'x' }, { key: 'y' }], 'has the key "y"'],
  ['set', inTurn({ f: 'contains', value: 5, output: 1 }), 'must be true or false'],
  ['rw-register', inTurn({ f: 'txn', value: [['r', 'x', null]], output: { x: 1 } }), 'expected a transaction'],
])('%s rejects a field that it would otherwise ignore: %j', (model, lines, message) => {
  expect(() => verdictOf(model, lines)).toThrow(message)
})

test.each([
  ['jsonl', '\n{"type":"invoke","process":1,"f":"read"}\n{"type":"ok","process":1,"value":1}\n'],
  ['edn', '; comment\n{:type :invoke :process 1 :f :read}\n{:type :ok :process 1 :f :read :value 1}\n'],
  ['text', '1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n'],
] as const)('%s reads the same with any line ending, wherever the chunks are cut', (format, text) => {
  for (const ending of ['\r', '\r\n']) {
    const other = text.replaceAll('\n', ending)
    const parser = historyParser(format)
    for (const character of other) parser.push(character)
    expect(parser.end()).toEqual(parseRecording(text))
    expect(parseRecording(other)).toEqual(parseRecording(text))
  }
})
