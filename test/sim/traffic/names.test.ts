import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Flow, Socket } from '../../../sim/delivery/connection.ts'
import { Conversation, readRequestLine } from '../../../sim/traffic/conversation.ts'
import { FrameNamer } from '../../../sim/traffic/frames.ts'
import { nameOfText } from '../../../sim/traffic/message-names.ts'

const bytesOf = (text: string) => new TextEncoder().encode(text)

function frameOf(text: string, mask: Uint8Array) {
  const payload = bytesOf(text).map((byte, index) => byte ^ mask[index % 4]!)
  const length =
    payload.length < 126 ? [0x80 | payload.length] : [0x80 | 126, payload.length >> 8, payload.length & 255]
  return { head: Uint8Array.of(0x81, ...length, ...mask), payload }
}

test.each([
  ['{"id":7,"type":"join"}', 'join'],
  ['42["chat",{"text":"hello"}]', 'chat'],
  ['ping', 'ping'],
  ['some longer text of a user', ''],
])('the message %s is named "%s"', (text, name) => {
  expect(nameOfText(text)).toBe(name)
})

test('a frame is named once, whatever its mask and wherever its payload is split', async () => {
  const cases = fc.array(fc.tuple(fc.nat(300), fc.nat(300), fc.uint8Array({ minLength: 4, maxLength: 4 })))
  const property = fc.property(cases, (frames) => {
    const namer = new FrameNamer()
    for (const [padding, split, mask] of frames) {
      const { head, payload } = frameOf(`{"type":"edit","text":"${'x'.repeat(padding)}"}`, mask)
      expect(namer.name(Uint8Array.of(...head, ...payload.subarray(0, 15 + split)))).toBe('edit')
      expect(namer.name(payload.subarray(15 + split))).toBeUndefined()
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 50 })
})

test('a request line gives the method and the path without its query', () => {
  expect(readRequestLine(bytesOf('PUT /items/7?token=secret HTTP/1.1\r\n\r\n'))).toEqual(['PUT', '/items/7'])
  expect(readRequestLine(bytesOf('SET key value\r\n'))).toBeUndefined()
})

test('any bytes in any order are followed without an error', async () => {
  const heads = ['GET / HTTP/1.1\r\n\r\n', 'HTTP/1.1 101 Switching Protocols\r\n\r\n', 'HTTP/1.1 200 OK\r\n\r\n']
  const write = fc.tuple(fc.boolean(), fc.oneof(fc.uint8Array(), fc.constantFrom(...heads.map(bytesOf))))
  const property = fc.property(fc.array(write), (writes) => {
    const client = {} as Socket
    const conversation = new Conversation(client, undefined)
    for (const [index, [isFromClient, bytes]] of writes.entries()) {
      const step = conversation.wrote({ from: isFromClient ? client : {} } as Flow, bytes, undefined, index)
      expect(step?.name ?? '').toBeTypeOf('string')
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})
