import { serialize } from 'bson'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Decoder, Side } from '../../../sim/protocols/decoder.ts'
import { httpDecoder } from '../../../sim/protocols/http.ts'
import { mongodbDecoder } from '../../../sim/protocols/mongodb.ts'
import { mysqlDecoder } from '../../../sim/protocols/mysql.ts'
import { postgresDecoder } from '../../../sim/protocols/postgres.ts'
import { redisDecoder } from '../../../sim/protocols/redis.ts'
import { httpExchanges } from '../../../reports/activity/http.ts'
import { mongodbExchanges } from '../../../reports/activity/mongodb.ts'
import { mysqlExchanges } from '../../../reports/activity/mysql.ts'
import { postgresExchanges } from '../../../reports/activity/postgres.ts'
import { redisExchanges } from '../../../reports/activity/redis.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'

const bytes = (text: string) => new Uint8Array(Buffer.from(text, 'latin1'))
const pg = (type: string, body = '') => `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`
const int32 = (value: number) => String.fromCharCode(value & 255, value >> 8, 0, 0)
const my = (first: number, ...bodies: string[]) =>
  bodies.map((body, at) => String.fromCharCode(body.length, 0, 0, first + at) + body).join('')
const MY_COLUMN = '\x03def\0\0\0\x01n\0\x0c\x3f\0\x0b\0\0\0\x03\0\0\0\0\0'
const MY_EOF = '\xfe\0\0\x02\0'
const bson = (document: object) => Buffer.from(serialize(document)).toString('latin1')
const mongo = (id: number, to: number, sections: string) =>
  `${[21 + sections.length, id, to, 2013, 0].map(int32).join('')}\0${sections}`

/** In each conversation the client and the server take turns. */
const PROTOCOLS = [
  {
    name: 'HTTP and WebSocket',
    decoder: httpDecoder,
    exchanges: httpExchanges,
    turns: [
      'POST /a HTTP/1.1\r\nCONTENT-Length: 2\r\n\r\nhiHEAD /b HTTP/1.1\nhost: x\n\n',
      'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nTransfer-Encoding: Chunked\r\n\r\n1;x\r\no\r\n1\r\nk\r\n0\r\na: b\r\n\r\n' +
        'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n',
      'GET /ws HTTP/1.1\r\n\r\n',
      'HTTP/1.1 101\r\nUpgrade: WebSocket\r\n\r\n\x01\x03Hel\x89\x00\x80\x02lo',
      // The masked example of RFC 6455, and the two compressed examples of RFC 7692 that share a window.
      '\x81\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58',
      '\xc1\x07\xf2\x48\xcd\xc9\xc9\x07\x00\xc1\x05\xf2\x00\x11\x00\x00',
    ],
    expected: [
      'POST /a hi 201 Created ok',
      'HEAD /b 200 OK',
      'GET /ws 101',
      'WebSocket ping',
      ...Array<string>(4).fill('WebSocket Hello'),
    ],
  },
  {
    name: 'PostgreSQL',
    decoder: postgresDecoder,
    exchanges: postgresExchanges,
    turns: [
      pg('', '\x04\xd2\x16\x2f'),
      'N',
      pg('', '\0\x03\0\0user\0me\0\0'),
      pg('R', '\0\0\0\0') + pg('Z', 'I'),
      pg('P', 's\0SELECT $1\0\0\0') + pg('D', 'Ss\0') + pg('S'),
      pg('1') + pg('T', `\0\x01n\0${'\0'.repeat(9)}\x17${'\0'.repeat(8)}`) + pg('Z', 'I'),
      pg('B', '\0s\0\0\0\0\x01\0\0\0\x017\0\0') + pg('E', '\0\0\0\0\0') + pg('S') + pg('Q', 'COMMIT\0'),
      pg('D', '\0\x01\0\0\0\x017') +
        pg('C', 'SELECT 1\0') +
        pg('Z', 'T') +
        pg('E', 'SERROR\0C40001\0Mretry\0\0') +
        pg('Z', 'I'),
    ],
    expected: ['connect ready', 'SELECT $1 [7] {n: 7}', 'COMMIT ERROR 40001: retry'],
  },
  {
    name: 'MySQL',
    decoder: mysqlDecoder,
    exchanges: mysqlExchanges,
    turns: [
      '',
      my(0, `\x0a8.4.0\0${'\0'.repeat(13)}\xff\xff${'\0'.repeat(16)}`),
      my(1, `\0\x02${'\0'.repeat(30)}root\0\0`),
      my(2, '\x01\x03', '\0\0\0\x02\0\0\0'),
      my(0, '\x16SELECT ?'),
      my(1, '\0\x01\0\0\0\x01\0\x01\0\0\0\0', MY_COLUMN, MY_EOF, MY_COLUMN, MY_EOF),
      my(0, '\x17\x01\0\0\0\0\x01\0\0\0\0\x01\x02\0\xf9\xff') + my(0, '\x03SELECT n') + my(0, '\x03COMMIT'),
      my(1, '\x01', MY_COLUMN, MY_EOF, '\0\0\xf9\xff\xff\xff', MY_EOF) +
        my(1, '\x01', MY_COLUMN, MY_EOF, '\xfb', '\x017', MY_EOF) +
        my(1, '\xff\xbd\x04#40001retry'),
      my(0, '\x03INSERT t'),
      my(1, '\0\x01\0\x02\0\x03\0'),
    ],
    expected: [
      'connect OK',
      'prepare SELECT ? OK',
      'SELECT ? [-7] {n: -7}',
      'SELECT n 2 rows {n: null}, {n: 7}',
      'COMMIT ERROR 1213: retry',
      'INSERT t 1 row, 3 warnings',
    ],
  },
  {
    name: 'MongoDB',
    decoder: mongodbDecoder,
    exchanges: mongodbExchanges,
    turns: [
      mongo(
        1,
        0,
        `${bson({ insert: 't', autocommit: false, $db: 'test' })}\x01${int32(26)}documents\0${bson({ n: 7 })}`,
      ),
      mongo(8, 1, bson({ ok: 1, writeErrors: [{ code: 11_000, errmsg: 'duplicate' }] })),
      mongo(2, 0, bson({ find: 't', filter: { n: 7 } })),
      mongo(9, 2, bson({ ok: 1, cursor: { firstBatch: [{ n: 7 }] } })),
    ],
    expected: [
      'insert t (in a transaction) {"documents":[{"n":7}]} ERROR 11000: duplicate',
      'find t {"filter":{"n":7}} {"n":7}',
    ],
  },
  {
    name: 'Redis',
    decoder: redisDecoder,
    exchanges: redisExchanges,
    turns: [
      '*2\r\n$4\r\nauth\r\n$2\r\npw\r\n*2\r\n$7\r\nHGETALL\r\n$1\r\nk\r\n*3\r\n$9\r\nSUBSCRIBE\r\n$1\r\na\r\n$1\r\nb\r\n*1\r\n$4\r\nPING\r\n',
      '-ERR no\r\n|1\r\n+a\r\n#t\r\n%1\r\n$2\r\n\r\n\r\n_\r\n*3\r\n$9\r\nsubscribe\r\n+a\r\n:1\r\n*3\r\n$9\r\nsubscribe\r\n+b\r\n:2\r\n+PONG\r\n',
    ],
    expected: [
      'AUTH [secret-1] ERR no',
      'HGETALL k ["\\r\\n", null]',
      'SUBSCRIBE a b ["subscribe", a, 1]',
      'PING PONG',
      '["subscribe", b, 2]',
    ],
  },
]

describe.each(PROTOCOLS)('$name', ({ decoder, exchanges, turns, expected }) => {
  function decode(data: readonly Uint8Array[], chunkBytes: number) {
    const own = decoder() as unknown as Decoder<never>
    const messages = data.flatMap((turn, index) => {
      const side: Side = index % 2 === 0 ? 'client' : 'server'
      const offsets = Array.from({ length: Math.ceil(turn.length / chunkBytes) }, (_, at) => at * chunkBytes)
      return offsets.flatMap((offset) => own.push(side, turn.subarray(offset, offset + chunkBytes)))
    })
    return exchanges(messages, new Secrets())
  }

  test.each([1, 7, 1000])('is decoded from chunks of %i bytes', (chunkBytes) => {
    const texts = decode(turns.map(bytes), chunkBytes).map(({ request, response }) =>
      [request.title, request.preview, response?.title, response?.preview].filter(Boolean).join(' '),
    )
    expect(texts).toEqual(expected)
  })

  test('corrupted input never throws, and gives the same result however it is split', async () => {
    const edits = fc.array(fc.tuple(fc.nat(turns.length - 1), fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 })
    await fc.assert(
      fc.property(edits, fc.integer({ min: 1, max: 20 }), (changes, chunkBytes) => {
        const data = turns.map(bytes)
        for (const [turn, at, byte] of changes) data[turn]![at % data[turn]!.length] = byte
        expect(decode(data, chunkBytes)).toEqual(decode(data, 1000))
      }),
      { numRuns: 300 },
    )
  })
})
