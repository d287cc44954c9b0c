import { EventEmitter } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { AuditLog } from '../../../../systems/distrisearch/auth/audit-log.ts'
import { RateLimiter } from '../../../../systems/distrisearch/auth/rate-limiter.ts'
import { takeToken, type TokenBucket } from '../../../../systems/distrisearch/auth/token-bucket.ts'
import { searchEdge } from '../../../../systems/distrisearch/edge.ts'
import { defaultSearchParameters, searchParametersSchema } from '../../../../systems/distrisearch/parameters.ts'
import { silentLog } from '../../../../runtime/log/log.ts'
import { temporaryFolder } from '../../../support/temp-folder.ts'

test('the audit log writes one file per day, keeps 90 days and leaves other files alone', async () => {
  const folder = temporaryFolder({ '2026-02-01.jsonl': 'old', '2026-02-02.jsonl': 'kept', 'notes.txt': 'mine' })
  let nowMs = Date.parse('2026-05-02T23:59:59.999Z')
  const log = new AuditLog(folder, 90, silentLog, () => nowMs)
  const entry = { user_id: 'a\n"b"', action: 'PUT', resource: 'x'.repeat(5_000), ip_address: '::1', result: 'done 200' }
  log.write(entry)
  nowMs++
  log.write(entry)
  log.write({ ...entry, user_id: 'second' })
  await log.close()
  expect(readdirSync(folder).sort()).toEqual(['2026-02-02.jsonl', '2026-05-02.jsonl', '2026-05-03.jsonl', 'notes.txt'])
  const lines = readFileSync(join(folder, '2026-05-03.jsonl'), 'utf8').trimEnd().split('\n')
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { timestamp: '2026-05-03T00:00:00.000Z', ...entry, resource: 'x'.repeat(1_024) },
    expect.objectContaining({ user_id: 'second' }),
  ])
  expect(statSync(join(folder, '2026-05-03.jsonl')).mode & 0o077).toBe(0)
})

test.each([
  [7, false],
  [undefined, true],
])('with AUDIT_RETENTION_DAYS %s, a log of 30 days ago is kept: %s', async (days, isKept) => {
  const old = `${new Date(Date.now() - 30 * 86_400_000).toISOString().slice(0, 10)}.jsonl`
  const dataDirectory = temporaryFolder({ [`audit/${old}`]: '' })
  const parameters = searchParametersSchema.parse({ ...defaultSearchParameters, AUDIT_RETENTION_DAYS: days })
  const keyFile = join(dataDirectory, 'access.key')
  const edge = searchEdge(parameters, { dataDirectory, role: 'hybrid', log: silentLog, url: 'http://n1', keyFile })
  const response = new EventEmitter()
  const route = edge.routes.find(({ method }) => method === 'DELETE')!
  await edge.admit!({ method: 'DELETE', headers: {}, socket: {} } as never, route, response as never)
  response.emit('close')
  await edge.services!['sessions']!.stop()
  const files = readdirSync(join(dataDirectory, 'audit'))
  expect([files.includes(old), files.length]).toEqual([isKept, isKept ? 2 : 1])
})

test('a token bucket allows a burst and then refills at a steady rate', () => {
  let bucket: TokenBucket | undefined
  const take = (nowMs: number): number => {
    const taken = takeToken(bucket, { aMinute: 10 }, nowMs)
    bucket = taken.bucket
    return taken.waitMs
  }
  expect(Array.from({ length: 11 }, () => take(1_000_000))).toEqual([...Array.from({ length: 10 }, () => 0), 6_000])
  expect([take(1_005_000), take(1_006_000), take(1_006_000)]).toEqual([1_000, 0, 6_000])
  // A clock that goes backwards grants no extra tokens.
  expect([take(1_000_000), take(1_006_000), take(1_012_000)]).toEqual([6_000, 6_000, 0])
  // A clock that was far ahead does not cause a lockout.
  expect([take(9_000_000), take(2_000_000)]).toEqual([0, 0])
})

test('each name has its own bucket, which is evicted once it has refilled', () => {
  let nowMs = 0
  const limiter = new RateLimiter(() => nowMs)
  const take = (name: string) => limiter.take(name, { aMinute: 2 })
  expect([take('ada'), take('ada'), take('ada'), take('eve')]).toEqual([0, 0, 30_000, 0])
  nowMs = 30_000
  expect([take('ada'), take('ada')]).toEqual([0, 30_000])
  nowMs = 95_000
  expect([take('ada'), take('ada'), take('ada')]).toEqual([0, 0, 30_000])
  expect(limiter.size).toBe(1)
})

test('an audit entry waits while the disk fails, and starts on a line of its own', async () => {
  const folder = temporaryFolder()
  const file = join(folder, '1970-01-01.jsonl')
  mkdirSync(file)
  const audit = new AuditLog(folder, 90, silentLog, () => 0)
  audit.write({ user_id: 'ada', action: 'login', resource: '', ip_address: '', result: 'done 200' })
  await audit.close()
  rmSync(file, { recursive: true })
  writeFileSync(file, '{"cut short')
  await audit.close()
  const [, line] = readFileSync(file, 'utf8').split('\n')
  expect(JSON.parse(line!)).toMatchObject({ user_id: 'ada' })
})
