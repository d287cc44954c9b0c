import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { totalQueue } from '../../../checks/index.ts'
import { parseRecording } from '../../../checks/formats/parse.ts'
import { checkFiles, type CheckOptions, type CheckOutcome } from '../../../commands/check/check-files.ts'
import { createScenarioSubject } from '../../../commands/check/scenario-subject.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { smallStore } from '../../explore/support/small-store.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** Each operation is `[type, f, value]` with further fields, and ends before the next begins. */
function jsonl(...operations: readonly (readonly [string, string, unknown, object?])[]): string {
  const lines = operations.map(([type, f, value, fields], at) => {
    const returned = type === 'info' ? {} : { returned: 2 * at + 1 }
    return JSON.stringify({ type, process: at, f, value, invoked: 2 * at, ...returned, ...fields })
  })
  return lines.join('\n')
}

/** Each operation is `[f, argument, result]` in EDN. */
function edn(...operations: readonly (readonly [string, string, string])[]): string {
  const line = (type: string, f: string, value: string): string =>
    `{:type :${type}, :process 0, :f :${f}, :value ${value}}`
  return operations.flatMap(([f, argument, result]) => [line('invoke', f, argument), line('ok', f, result)]).join('\n')
}

function checkText(text: string, options: CheckOptions): Promise<CheckOutcome> {
  return checkFiles([join(temporaryFolder({ history: text }), 'history')], options, PLAIN)
}

test('of many failing files, the text explains three, and JSON all', async () => {
  const stale = jsonl(['ok', 'write', 1], ['ok', 'write', 2], ['ok', 'read', 1])
  const names = ['a', 'b', 'c', 'd', 'e']
  const folder = temporaryFolder(Object.fromEntries(names.map((name) => [name, stale])))
  const paths = names.map((name) => join(folder, name))
  const { text } = await checkFiles(paths, { model: 'register' }, PLAIN)
  expect(text.match(/^FAIL /gm)).toHaveLength(5)
  expect(text.match(/VIOLATED/g)).toHaveLength(3)
  expect(text).toContain('To explain another, check it alone')
  const { files } = JSON.parse((await checkFiles(paths, { model: 'register', json: true }, PLAIN)).text)
  expect(files[4]).toEqual({ ...files[0], file: expect.any(String), wallMs: expect.any(Number) })
  expect(files[4].repairs).toContainEqual({ kind: 'stale', operation: 2 })
})

test('the verdict is announced before it is explained', async () => {
  const path = join(temporaryFolder({ stale: jsonl(['ok', 'write', 1], ['ok', 'read', null]) }), 'stale')
  const stages: string[] = []
  await checkFiles([path], { model: 'register' }, PLAIN, (stage) => stages.push(stage.replace(/\S*stale/, 'FILE')))
  expect(stages).toEqual(['reading FILE', 'checking FILE', 'FAIL FILE; preparing the report'])
})

test('a history whose reads all timed out is unknown', async () => {
  const [write, lostRead] = [
    ['ok', 'write', 1],
    ['info', 'read', null],
  ] as const
  expect(await checkText(jsonl(write, lostRead), { model: 'register' })).toMatchObject({
    code: 2,
    text: expect.stringContaining('No "read" operation succeeded'),
  })
  expect((await checkText(jsonl(write, lostRead, ['ok', 'read', 1]), { model: 'register' })).code).toBe(0)
})

test.each([
  ['values of their key', 'a', 2],
  ['a status', 'OK', 0],
])('writes whose ignored results are %s', async (_, output, code) => {
  const history = jsonl(['ok', 'set', 'a', { key: 'x' }], ['ok', 'set', 'b', { key: 'x', output }])
  expect((await checkText(history, { model: 'dictionary' })).code).toBe(code)
})

describe('a history that is valid only from a guessed state', () => {
  const transfer = ['transfer', '{:from 0, :to 1, :amount 4}', '{:from 0, :to 1, :amount 4}'] as const

  test.each([
    ['a read from the future', 'register', jsonl(['ok', 'read', 7], ['ok', 'write', 7], ['ok', 'read', 7]), '7'],
    ['a value that nobody wrote', 'register', jsonl(['ok', 'read', 666], ['ok', 'write', 1], ['ok', 'read', 1]), '666'],
    ['text that looks like a number', 'register', jsonl(['ok', 'read', '7']), `'"7"'`],
    ['a queue', 'queue', jsonl(['ok', 'dequeue', 8], ['ok', 'dequeue', 9]), "'[8,9]'"],
    ['a set in EDN', 'register', edn(['read', 'nil', '#{1 :a {2 nil}}']), `'#{1 ":a" {2 nil}}'`],
    ['a big integer', 'register', edn(['read', 'nil', '9007199254740993']), '9007199254740993N'],
    ['a bank', 'bank', edn(transfer, ['read', 'nil', '{0 6, 1 0}']), '6'],
    [
      'transactions',
      'rw-register',
      edn(['txn', '[[:r :x nil] [:w :x 1]]', '[[:r :x 0] [:w :x 1]]'], ['txn', '[[:r :x nil]]', '[[:r :x 1]]']),
      '0',
    ],
  ])('is unknown for %s, and passes with the printed option', async (_, model, history, printed) => {
    const { code, text } = await checkText(history, { model })
    expect(code).toBe(2)
    expect(text).toContain(`it passes with --initial ${printed}\n`)
    expect((await checkText(history, { model, initial: printed.replaceAll("'", '') })).code).toBe(0)
  })

  test('passes without the option if the read follows its write', async () => {
    expect((await checkText(jsonl(['ok', 'write', 7], ['ok', 'read', 7]), { model: 'register' })).code).toBe(0)
  })
})

test.each([
  ['nil', true],
  ['2', false],
])("the report of a wrong read of %s in Jepsen's history names Knossos: %s", async (found, namesKnossos) => {
  const { code, text } = await checkText(edn(['write', '1', '1'], ['read', 'nil', found]), { model: 'cas-register' })
  expect([code, text.includes('Knossos accepts')]).toEqual([1, namesKnossos])
})

test.each([
  ['vlaue', /line 2: unknown field "vlaue"; did you mean "value"\?$/],
  ['result', /line 2: the result .* Rename that field to "output"\.$/],
])('the error for a field "%s" names its line, and ends with one punctuation mark', async (field, message) => {
  const folder = temporaryFolder({
    'h.jsonl': `{"type":"invoke","process":1,"f":"read"}\n{"type":"ok","process":1,"${field}":1}`,
  })
  await expect(checkFiles([join(folder, 'h.jsonl')], { model: 'register' }, PLAIN)).rejects.toThrow(message)
})

describe('--scenario', () => {
  const enqueue = { input: { action: 'enqueue', value: 1 } }
  const dequeue = (output: number) => ({ input: { action: 'dequeue' }, output })

  function verdictOf(calls: readonly object[]): string {
    const subject = createScenarioSubject(smallStore({ properties: [totalQueue()] }))
    const lines = calls.map((call, at) =>
      JSON.stringify({ ...call, type: 'ok', process: 1, invoked: at, returned: at }),
    )
    return subject.judge(subject.read(parseRecording(lines.join('\n'))), {}).verdict
  }

  test.each([
    ['a drained queue', 'ok', [enqueue, dequeue(1)]],
    ['a value that nobody enqueued', 'violated', [enqueue, dequeue(2)]],
    ['a value that only the final reads would have taken', 'unknown', [enqueue]],
    ['operations that no property concerns', 'unknown', [{ input: { action: 'write', value: 1 } }]],
  ])('a history with %s is %s', (_, verdict, calls) => {
    expect(verdictOf(calls)).toBe(verdict)
  })
})
