import { crc32, deflateRawSync, inflateRawSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

function tokenOf(payload: string | Uint8Array): string {
  const packed = deflateRawSync(payload, { level: 9 })
  const checksum = Buffer.alloc(4)
  checksum.writeUInt32BE(crc32(packed))
  return `v1.raft-kv.1.${Buffer.concat([checksum, packed]).toString('base64url')}`
}

const token = writeToken(raftKv, {
  scenario: 'raft-kv',
  seed: 1,
  plan: planRun(raftKv, 1, raftKv.defaults),
  code: 'abc1234',
  traceHash: '0',
  checkpoints: { every: 64, hashes: [] },
})
const payload = JSON.parse(inflateRawSync(Buffer.from(token.split('.')[3]!, 'base64url').subarray(4)).toString())

test.each([
  ['decompresses to more than the size limit', new Uint8Array(65 * 1024 * 1024), /expands to more than 64 MiB/],
  ['contains null', 'null', /is damaged/],
  ['lacks its settings', JSON.stringify({ ...payload, s: undefined }), /is damaged/],
  ['is nested 100,000 deep', `${'['.repeat(100_000)}${']'.repeat(100_000)}`, /is damaged/],
  [
    'requests too many nodes',
    JSON.stringify({ ...payload, s: { ...payload.s, nodes: 1e9 } }),
    /asks for 1000000000 nodes, but the limit for a run is 10000/,
  ],
])('rejects a token with a valid checksum that %s', (_what, content, message) => {
  expect(() => readToken(raftKv, tokenOf(content))).toThrow(message)
})

test('accepts a token with a plan of several megabytes', () => {
  const faults = Array.from({ length: 50_000 }, (_, id) => ({
    id,
    kind: 'kill',
    atMs: id,
    node: 'n1',
    restartAfterMs: 9,
  }))
  expect(readToken(raftKv, tokenOf(JSON.stringify({ ...payload, a: faults }))).plan.faults).toEqual(faults)
})
