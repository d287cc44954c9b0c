import { expect, test } from 'vitest'
import { decodeDocument, decodeInput } from '../../../sim/encoding/text.ts'

const UTF_16 = Buffer.from('\ufeff€5', 'utf16le')
const WINDOWS_1252 = Uint8Array.of(0x80, 0x35)

test('an input loses its byte order mark', () => {
  expect(decodeInput(Buffer.from('\ufeff€5'), 'a.json')).toBe('€5')
})

test.each([UTF_16, WINDOWS_1252])('an input that is not UTF-8 is refused with the remedy', (bytes) => {
  expect(() => decodeInput(bytes, 'a.json')).toThrow(/^a\.json is not UTF-8 text\..* save it as UTF-8\.$/)
})

test.each<[string, Uint8Array, readonly string[]]>([
  ['the default', Buffer.from('€5'), []],
  ['the first known label', WINDOWS_1252, ['unknown', 'windows-1252']],
  ['a byte order mark rather than a label', UTF_16, ['windows-1252']],
  ['a big-endian byte order mark', Buffer.from(UTF_16).swap16(), []],
])('a document is decoded by %s', (_, bytes, labels) => {
  expect(decodeDocument(bytes, ...labels)).toBe('€5')
})
