import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { findFinalHead, readRequestLine, readStatusLine } from '../../../sim/protocols/http-lines.ts'

test.each([
  ['HTTP/1.1 404 Not Found\r\nvary: *', { minorVersion: 1, status: 404, statusText: 'Not Found' }],
  ['HTTP/1.0 200', { minorVersion: 0, status: 200, statusText: '' }],
  ['HTTP/1.1 2000 OK', undefined],
  ['HTTP/2 200', undefined],
])('the status line of %j', (text, expected) => {
  expect(readStatusLine(text)).toEqual(expected)
})

test.each([
  ['M-SEARCH /a?b=1 HTTP/1.1\r\nhost: x', { method: 'M-SEARCH', target: '/a?b=1' }],
  ['SET key value\r\n', undefined],
  ['GET / HTTP/1.12', undefined],
])('the request line of %j', (text, expected) => {
  expect(readRequestLine(text)).toEqual(expected)
})

test('no part of a response gives an interim status, and the whole gives the final one', async () => {
  const interim = fc.array(fc.constantFrom(100, 102, 103), { maxLength: 3 })
  await fc.assert(
    fc.property(interim, fc.constantFrom(101, 200, 503), fc.string(), fc.nat(), (earlier, status, body, cut) => {
      const sent = [...earlier, status].map((one) => `HTTP/1.1 ${one} Text\r\nlink: </a>\r\n\r\n`).join('') + body
      expect(findFinalHead(sent)).toMatchObject({ status, isComplete: true })
      expect([undefined, status]).toContain(findFinalHead(sent.slice(0, cut % sent.length))?.status)
    }),
  )
})
