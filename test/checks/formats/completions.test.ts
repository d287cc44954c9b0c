import { describe, expect, test } from 'vitest'
import { parseRecording } from '../../../checks/formats/parse.ts'
import { subjects } from '../../../checks/formats/subjects/subjects.ts'

type Call = readonly [f: string, invoked: string, completed: string]

function verdictOf(text: string, model: string) {
  const subject = subjects.find(({ name }) => name === model)!
  return subject.judge(subject.read(parseRecording(text)), {}).verdict
}

/** One operation after another, as `history.edn`. */
function edn(calls: readonly Call[], more = '') {
  const line = (type: string, f: string, value: string) =>
    `{:process 0 :type :${type} :f :${f} :value ${value}${more}}\n`
  return calls.map(([f, invoked, completed]) => line('invoke', f, invoked) + line('ok', f, completed)).join('')
}

const read = (value: string): Call => ['read', 'nil', value]
const REVISED = '{:text "a", :revision 7}'

describe('a Jepsen write takes the value of its :ok line', () => {
  test.each(['register', 'cas-register', 'kv', 'dictionary'])('in the model %s', (model) => {
    const write: Call = ['write', '"a"', REVISED]
    expect(verdictOf(edn([write, read(REVISED)], ' :key "x"'), model)).toBe('ok')
    expect(verdictOf(edn([write, read('"a"')], ' :key "x"'), model)).toBe('violated')
  })

  test('in history.txt', () => {
    const text = '0 :invoke :write nil\n0 :ok :write 2\n0 :invoke :read nil\n0 :ok :read 2\n'
    expect(verdictOf(text, 'register')).toBe('ok')
  })

  test('with independent keys', () => {
    const write: Call = ['write', '[1 5]', '[1 6]']
    expect(verdictOf(edn([write, ['read', '[1 nil]', '[1 6]']]), 'register')).toBe('ok')
    expect(verdictOf(edn([write, ['read', '[1 nil]', '[1 5]']]), 'register')).toBe('violated')
  })

  test('and so does a compare-and-set', () => {
    const write: Call = ['write', '1', '1']
    expect(verdictOf(edn([write, ['cas', '[nil 2]', '[1 3]'], read('3')]), 'cas-register')).toBe('ok')
    expect(verdictOf(edn([write, ['cas', '[1 2]', '[4 2]'], read('2')]), 'cas-register')).toBe('violated')
  })

  test('even if some reads return invoked values', () => {
    const calls: Call[] = [['write', '1', '11'], read('1'), ['write', '2', '12'], read('2'), ['write', '3', '13']]
    expect(verdictOf(edn([...calls, read('13')]), 'register')).toBe('violated')
  })
})

describe('a write keeps the value of its invocation', () => {
  test.each(['nil', 'true', ':ok', '"OK"'])('if its :ok line has %s', (acknowledgement) => {
    expect(verdictOf(edn([['write', '1', acknowledgement], read('1')]), 'register')).toBe('ok')
  })

  test('if the reads show that the :ok lines hold results', () => {
    const calls: Call[] = [['write', '"a"', '1'], read('"a"'), ['write', '"b"', '2'], read('"b"')]
    expect(verdictOf(edn(calls), 'register')).toBe('ok')
    expect(verdictOf(edn([...calls, read('"a"')]), 'register')).toBe('violated')
  })

  test('if the model checks its result', () => {
    const calls: Call[] = [['write', '1', 'nil'], ['write', '2', '1'], read('2')]
    expect(verdictOf(edn(calls, ' :key "x"'), 'found-dictionary')).toBe('ok')
  })

  test('in JSON, where the value of a completion is the result', () => {
    const events = [
      { type: 'invoke', f: 'write', value: 1 },
      { type: 'ok', f: 'write', value: 2 },
      { type: 'invoke', f: 'read' },
      { type: 'ok', f: 'read', value: 1 },
    ]
    expect(verdictOf(events.map((event) => JSON.stringify({ process: 0, ...event })).join('\n'), 'register')).toBe('ok')
  })
})
