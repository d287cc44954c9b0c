import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { readHistoryFile } from '../../../commands/check/history-file.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const event = (process: number, type: string, f: string, value: unknown) =>
  `${JSON.stringify({ type, process, f, value })}\n`
const GOOD = event(1, 'invoke', 'write', 1) + event(1, 'ok', 'write', 1) + event(2, 'invoke', 'read', null)
const EDN = `[{:process 0, :type :invoke, :f :write, :value 3}
 {:process 0, :type :ok, :f :write, :value 3}]\n`
const LOG = `INFO  jepsen.util - 0\t:invoke\t:write\t1\n`

function fileWith(content: string | Uint8Array): string {
  const path = join(temporaryFolder(), 'history')
  writeFileSync(path, content)
  return path
}

test.each([
  ['jsonl', GOOD, 2],
  ['edn', EDN, 1],
  ['etcd', LOG, 1],
])('detects the %s format from the start of the file', async (format, content, operations) => {
  const file = await readHistoryFile(fileWith(content), undefined)
  expect(file.format).toBe(format)
  expect(file.recording.operations).toHaveLength(operations)
})

test('decompresses gzip regardless of the file name', async () => {
  const { recording } = await readHistoryFile(fileWith(gzipSync(GOOD)), undefined)
  expect(recording.operations).toHaveLength(2)
})

test.each([
  ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${GOOD}`)],
  ['CRLF line endings', Buffer.from(GOOD.replaceAll('\n', '\r\n'))],
])('reads %s', async (_, content) => {
  const { recording } = await readHistoryFile(fileWith(content), undefined)
  expect(recording).toEqual((await readHistoryFile(fileWith(GOOD), undefined)).recording)
})

test('decodes multi-byte characters across chunk boundaries', async () => {
  const value = 'né€🐦'.repeat(300_000)
  const path = fileWith(event(1, 'invoke', 'write', `a${value}`) + event(2, 'invoke', 'write', value))
  const { recording } = await readHistoryFile(path, undefined)
  expect(recording.operations.map(({ input }) => input.value)).toEqual([`a${value}`, value])
})

describe('reports a clear error for', () => {
  const faulty = Buffer.concat([Buffer.from(GOOD), Buffer.from(event(1, 'invoke', 'write', 'é'), 'latin1')])
  const pair = event(1, 'invoke', 'write', 1) + event(1, 'ok', 'write', 1)
  const far = Buffer.concat([Buffer.from(pair.repeat(20_000)), faulty])
  test.each<readonly [what: string, content: string | Uint8Array, expectedError: RegExp]>([
    ['an empty file', '', /history is empty: there is nothing to check/],
    ['blank lines', '\n\n', /is empty/],
    ['only nemesis events', '{:process :nemesis, :type :info, :f :start}\n', /contains no client operations/],
    ['prose', 'Once upon a time\n', /line 1: cannot detect the format\. Set --format to one of jsonl, edn, text, etcd/],
    ['a truncated line', GOOD.slice(0, -20), /line 3: the line ends in the middle; it may have been cut off/],
    ['a truncated vector', EDN.slice(0, -8), /line 2: the text ends in the middle of an EDN value/],
    ['an unknown field', `${GOOD}{"type":"ok","process":1,"vlaue":1}\n`, /line 4: unknown field "vlaue"/],
    ['a return without a call', GOOD + event(1, 'ok', 'read', 1), /line 4: process 1 has no pending operation/],
    [
      'overlapping calls from one process',
      GOOD + event(2, 'invoke', 'read', 1),
      /line 4: process 2 still has .* from line 3/,
    ],
    ['invalid UTF-8', faulty, /line 4: invalid UTF-8/],
    ['invalid UTF-8 late in the file', far, /line 40004: invalid UTF-8/],
    ['UTF-16', Buffer.from(`\uFEFF${GOOD}`, 'utf16le'), /line 1: invalid UTF-8\..* UTF-16, save it as UTF-8/],
    ['UTF-16 without a mark', Buffer.from(GOOD, 'utf16le'), /line 1: found a zero byte.* UTF-16, save it as UTF-8/],
    ['a picture', Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 13, 10, 26, 10), /line 1: invalid UTF-8/],
    ['a zero byte', `${GOOD}\0\n`, /line 4: found a zero byte: the file is binary/],
    ['a truncated gzip file', gzipSync(GOOD).subarray(0, 40), /Cannot decompress .* with gzip: unexpected end of file/],
    ['a corrupted gzip file', gzipSync(GOOD).fill(7, 20, 40), /Cannot decompress .* with gzip/],
    [
      'an oversized line',
      '{"type":"'.padEnd(70 * 1024 * 1024, 'x'),
      /line 1: the line exceeds the limit of 67108864 characters/,
    ],
    [
      'an oversized EDN form',
      '{:type "'.padEnd(70 * 1024 * 1024, 'x'),
      /line 1: the event exceeds the limit of 67108864/,
    ],
  ])('%s', async (_what, content, expectedError) => {
    const reading = readHistoryFile(fileWith(content), undefined)
    await expect(reading).rejects.toThrow(UsageError)
    await expect(reading).rejects.toThrow(expectedError)
  })

  test('a missing file or a directory', async () => {
    await expect(readHistoryFile('nowhere.jsonl', undefined)).rejects.toThrow('There is no file nowhere.jsonl.')
    const folder = temporaryFolder()
    await expect(readHistoryFile(folder, undefined)).rejects.toThrow(`${folder} is a directory. Pass the files in it`)
  })
})
