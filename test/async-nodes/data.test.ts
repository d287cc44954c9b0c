import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeData, encodeData, encodeValue } from '../../async-nodes/data.ts'
import { encodeFrame, encodeUpgradeResponse } from '../../async-nodes/io/frames.ts'
import { httpDecoder } from '../../sim/protocols/http.ts'

const leaves = [
  fc.string(),
  fc.integer(),
  fc.bigInt(),
  fc.date(),
  fc.uint8Array(),
  fc.constantFrom(NaN, -Infinity, null, undefined, 0.5, '"$'),
]
const key = fc.oneof(fc.string(), fc.constantFrom('$set', '$$bytes', '$undefined', '__proto__'))

test('plain data survives its encoding', async () => {
  await fc.assert(
    fc.property(fc.anything({ key, values: leaves, withMap: true, withSet: true }), (value) => {
      expect(decodeData(encodeData(value, 'The value'))).toEqual(value)
    }),
  )
})

test('a message keeps the order of its keys', () => {
  expect(Object.keys(decodeData(encodeData({ b: 1, a: 2 }, 'The value')))).toEqual(['b', 'a'])
})

test('values are equal whatever the order of their keys, sets and maps', () => {
  const entries = [
    ['a', 1],
    ['b', 2],
  ]
  const valueOf = (pairs) => ({ ...Object.fromEntries(pairs), set: new Set(pairs), map: new Map(pairs) })
  expect(encodeValue(valueOf(entries))).toBe(encodeValue({ ...valueOf([...entries].reverse()), absent: undefined }))
})

test.each([
  [
    [1, 2],
    [2, 1],
  ],
  [1, '1'],
  [null, NaN],
  [new Date(1), new Date(2)],
  [new Set([1]), { $set: [1] }],
  [new Map([[1, 1]]), new Map([['1', 1]])],
])('the values %o and %o differ', (one, other) => {
  expect(encodeValue(one)).not.toBe(encodeValue(other))
})

test('other data is refused with its path', () => {
  const circular = { items: [] }
  circular.items.push(circular)
  expect(() => encodeData(circular, 'The message')).toThrow('The message at .items[0] is circular')
  expect(() => encodeValue({ link: new URL('http://a') })).toThrow('at .link is an instance of URL')
})

test.each([0, 125, 126, 65_535, 65_536])('a frame of %i bytes can be read from either side', (length) => {
  const decoder = httpDecoder()
  decoder.push('server', encodeUpgradeResponse('', ''))
  const payload = new Uint8Array(length).fill(7)
  for (const side of ['client', 'server'])
    expect(Buffer.compare(decoder.push(side, encodeFrame(side, 2, payload))[0].body, payload)).toBe(0)
})
