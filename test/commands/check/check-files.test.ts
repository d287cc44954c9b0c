import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { totalQueue } from '../../../checks/index.ts'
import { parseRecording } from '../../../checks/formats/parse.ts'
import { checkFiles } from '../../../commands/check/check-files.ts'
import { createScenarioSubject } from '../../../commands/check/scenario-subject.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { smallStore } from '../../explore/support/small-store.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test('a history whose reads all timed out passes with a warning', async () => {
  const folder = temporaryFolder({
    'h.jsonl': `{"type":"ok","process":1,"f":"write","value":1,"invoked":0,"returned":1}
      {"type":"info","process":1,"f":"read","invoked":2}`,
  })
  expect(await checkFiles([join(folder, 'h.jsonl')], { model: 'register' }, PLAIN)).toMatchObject({
    code: 0,
    remarks: [expect.stringContaining('no "read" operation succeeded')],
  })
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
