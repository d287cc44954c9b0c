import { once } from 'node:events'
import { serialize } from 'bson'
import * as fc from 'fast-check'
import { describe, expect, onTestFinished, test } from 'vitest'
import { Obstructed } from '../../../stores/contract/obstacle.ts'
import { mongodbCodec } from '../../../stores/databases/mongodb/codec.ts'
import { collectionsWrittenBy } from '../../../stores/databases/mongodb/relay/containment.ts'
import { withDatabase, withoutCompression } from '../../../stores/databases/mongodb/relay/messages.ts'
import { containDefinition, containStatements } from '../../../stores/databases/mysql/relay/containment.ts'
import { nonceOf, readLogin, threadIdOf } from '../../../stores/databases/mysql/relay/login.ts'
import { commandOf, withError } from '../../../stores/databases/redis/relay/messages.ts'
import { hasNoLocalOwner, isFromThisMachine, newCopyName } from '../../../stores/databases/relaying/copy-names.ts'
import { bytesOf, Framer } from '../../../stores/databases/relaying/wire.ts'
import { STORES } from '../../../stores/databases/stores.ts'
import { redisDecoder } from '../../../sim/protocols/redis.ts'
import { spawn } from '../../support/child-process.ts'

const anyBytes = fc.uint8Array({ maxLength: 80, size: 'max' }).map((bytes) => Buffer.from(bytes))

test('frames lose no byte, however a stream is cut and wherever it turns invalid', async () => {
  const commands = fc.array(fc.array(fc.string(), { minLength: 1 }).map(commandOf))
  await fc.assert(
    fc.property(commands, anyBytes, fc.integer({ min: 1, max: 40 }), (sent, junk, size) => {
      const [stream, framer] = [Buffer.concat([bytesOf(sent), junk]), new Framer(redisDecoder(), 'client')]
      const frames = []
      for (let at = 0; at < stream.length; at += size) frames.push(...framer.push(stream.subarray(at, at + size)))
      expect(frames.map(({ bytes }) => String(bytes))).toEqual(sent.map(({ bytes }) => String(bytes)))
      expect(framer.abandon()).toEqual(junk)
    }),
  )
})

test('random bytes open no protocol, and no reader of a handshake throws on them', async () => {
  await fc.assert(
    fc.property(anyBytes, fc.constantFrom('client', 'server'), (bytes, side) => {
      expect(Object.values(STORES).flatMap(({ opening }) => opening?.(side, bytes) ?? [])).toEqual([])
      expect(() => [readLogin(bytes), readLogin(bytes, -1), nonceOf(bytes), threadIdOf(bytes)]).not.toThrow()
      expect(withoutCompression(bytes)).toEqual(bytes)
    }),
  )
})

test('only the copy of a process that has ended counts as left over', () => {
  const [own, ended] = [newCopyName(), `petrel_copy_${2 ** 30}_000000000000`]
  expect([own, ended, 'petrel_copy_of_shop'].map(hasNoLocalOwner)).toEqual([false, true, false])
  expect([own, ended].map(isFromThisMachine)).toEqual([true, false])
})

test('the copy of a killed process is left over even if no parent collects that process', async () => {
  const parent = spawn('sh', ['-c', 'sleep 300 & echo $!; exec sleep 300'])
  onTestFinished(() => void parent.kill())
  const pid = Number(String(await once(parent.stdout, 'data')))
  const name = `petrel_copy_${pid}_000000000000`
  expect(hasNoLocalOwner(name)).toBe(false)
  process.kill(pid, 'SIGKILL')
  await expect.poll(() => hasNoLocalOwner(name)).toBe(true)
})

test('a Redis transaction whose reply is lost fails only at EXEC', () => {
  const commands = [['MULTI'], ['INCR', 'a'], ['EXEC']].map(commandOf)
  const reply = withError(commands, Buffer.from('+OK\r\n+QUEUED\r\n*1\r\n:1\r\n'))
  expect(String(reply)).toMatch(/^\+OK\r\n\+QUEUED\r\n-ERR .*\r\n$/)
})

describe('the SQL of a trial on MySQL', () => {
  const objects = new Map([
    ['shop', new Set(['stock', 'shop'])],
    ['other', new Set(['notes'])],
  ])
  const names = { original: 'shop', copy: 'copy', objects, omitted: new Set(['purge_all']) }

  test.each([
    ["SELECT shop.id, 'shop.stock' FROM shop.shop", "SELECT shop.id, 'shop.stock' FROM `copy`.shop"],
    ['USE shop; UPDATE stock other SET global = other.n', 'USE `copy`; UPDATE stock other SET global = other.n'],
    ['DO GET_LOCK(f(1, 2), 3)', "DO GET_LOCK(SHA2(CONCAT('copy', f(1, 2)), 256), 3)"],
  ])('is redirected: %s', (sql, expected) => expect(containStatements(sql, names)).toBe(expected))

  test.each([
    'DELETE FROM other.notes',
    'SELECT 1; DROP DATABASE shop',
    '/*!50000 USE other */',
    'SET GLOBAL read_only = 1',
    'SET @a = 1, @@global.read_only = 1',
    "SELECT 1 INTO OUTFILE 'a'",
    "PREPARE s FROM 'DELETE FROM shop.stock'",
    'CALL purge_all()',
    'START REPLICA',
    'KILL 7',
    "SELECT 'open",
  ])('is refused: %s', (sql) => expect(() => containStatements(sql, names)).toThrow(Obstructed))

  test('cannot reach another database through a foreign key', () => {
    expect(() => containDefinition('CREATE TABLE t (n int REFERENCES `other`.`notes` (n))', names)).toThrow(Obstructed)
  })

  test('never names the original, however that is written', async () => {
    const gap = fc.constantFrom('', ' ', '\n', "/* ' */", '-- "\n', '#`\n')
    const name = (word: string) => fc.constantFrom(word, word.toUpperCase(), `\`${word}\``, `"${word}"`)
    const text = fc.string().map((value) => value.replaceAll(/['\\]/g, '\\$&'))
    await fc.assert(
      fc.property(text, name('shop'), gap, gap, name('stock'), (value, database, before, after, table) => {
        const sql = (qualifier: string) => `SELECT '${value}' FROM ${qualifier}${before}.${after}${table}`
        expect(containStatements(sql(database), names)).toBe(sql('`copy`'))
      }),
    )
  })
})

describe('the command of a trial on MongoDB', () => {
  const insert = (database: string, value: unknown) => {
    const head = Buffer.from(mongodbCodec(database).encode('ping', [])).subarray(0, 21)
    const documents = [
      { value, link: { $ref: 'a', $id: 1, $db: 'shop' } },
      new Map([
        ['2', 1],
        ['1', 1],
      ]),
    ]
    const bytes = Buffer.concat([head, serialize({ insert: 'a', documents, $db: database })])
    bytes.writeInt32LE(bytes.length)
    return bytes
  }

  test('changes in nothing but its database', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(withDatabase(insert('shop', value), 'shop', 'a_copy')?.equals(insert('a_copy', value))).toBe(true)
      }),
    )
  })

  test('is refused if only a DBRef would change', () => {
    expect(withDatabase(insert('other', 1), 'shop', 'copy')).toBeUndefined()
  })

  test('causes no exception when it is damaged', async () => {
    await fc.assert(
      fc.property(fc.nat(40), fc.nat(255), fc.nat(200), (at, byte, length) => {
        const damaged = insert('shop', 1)
          .fill(byte, at, at + 1)
          .subarray(0, length)
        expect(() => withDatabase(damaged, 'shop', 'a_copy')).not.toThrow()
      }),
      { numRuns: 1000 },
    )
  })

  test('may write only within its database', () => {
    const merge = (into: unknown) => collectionsWrittenBy('aggregate', { pipeline: [{ $merge: { into } }] })
    expect(merge('sums')).toEqual(['sums'])
    expect(() => merge({ db: 'shop', coll: 'sums' })).toThrow(Obstructed)
    expect(() => collectionsWrittenBy('createUser', {})).toThrow(Obstructed)
  })
})
