import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { message } from '../../../stores/databases/postgres/codec.ts'
import { commitHoldFor } from '../../../stores/databases/postgres/commit-hold.ts'
import { SqlRequest } from '../../../stores/databases/sql/requests.ts'

const SQL = 'INSERT INTO t SELECT max(n) + 1 FROM t'
const holdOf = (isSimple: boolean, sql = SQL) => commitHoldFor(new SqlRequest('postgres', sql), isSimple)?.()
/** Each text is the type of a message, followed by its body. */
const wire = (...texts: string[]) => Buffer.concat(texts.map((text) => message(text[0]!, text.slice(1))))
const chunkSizes = fc.integer({ min: 1, max: 80 })

function inChunks(bytes: Buffer, size: number, filter: (chunk: Buffer) => Uint8Array): Buffer {
  const starts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) => index * size)
  return Buffer.concat(starts.map((start) => filter(bytes.subarray(start, start + size))))
}

test('the Sync after an Execute waits, with all that follows it, however the bytes arrive', async () => {
  await fc.assert(
    fc.property(chunkSizes, (size) => {
      const hold = holdOf(false)!
      const sent = inChunks(wire('P', 'S', 'B', 'E', 'S', 'Qnext'), size, (chunk) => hold.toServer(chunk))
      expect([sent, hold.release()]).toEqual([wire('P', 'S', 'B', 'E'), wire('S', 'Qnext')])
    }),
  )
})

test.each([
  ['succeeds', ['CINSERT', 'ZT'], ['CCOMMIT', 'ZI'], ['CINSERT', 'ZI']],
  ['fails', ['Eduplicate', 'ZE'], ['CROLLBACK', 'ZI'], ['Eduplicate', 'ZI']],
  ['fails at its commit', ['CINSERT', 'ZT'], ['Edeferred', 'ZI'], ['Edeferred', 'ZI']],
])(
  'the client of a simple query that %s gets the reply of an autocommit',
  async (_name, toQuery, toCommit, expected) => {
    await fc.assert(
      fc.property(chunkSizes, (size) => {
        const hold = holdOf(true)!
        const receive = (...texts: string[]) => inChunks(wire(...texts), size, (chunk) => hold.toClient(chunk))
        expect(inChunks(wire(`Q${SQL}`), size, (chunk) => hold.toServer(chunk))).toEqual(wire('QBEGIN\0', `Q${SQL}`))
        expect(receive('CBEGIN', 'ZT', ...toQuery)).toHaveLength(0)
        expect(hold.release()).toEqual(wire('QCOMMIT\0'))
        expect(receive(...toCommit, 'Alater')).toEqual(wire(...expected, 'Alater'))
      }),
    )
  },
)

test.each([
  'CALL bill()',
  'COPY t FROM STDIN',
  `BEGIN; ${SQL}; COMMIT`,
  'CREATE INDEX CONCURRENTLY ON t (n)',
  'VACUUM t',
  'DO $$ BEGIN INSERT INTO t VALUES (1); COMMIT; END $$',
])('%s is not put into a transaction', (sql) => {
  expect(holdOf(true, sql)).toBeUndefined()
})
