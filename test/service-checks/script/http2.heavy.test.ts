import { once } from 'node:events'
import { connect } from 'node:http2'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { grpcText } from '../../../reports/activity/protobuf.ts'
import { simulation } from '../../../runner/testing/index.ts'
import { encodeFrame, encodeHeaders, FrameType, http2Decoder } from '../../../sim/protocols/http2.ts'
import { project } from '../../nodejs/support/programs.ts'

const SETTINGS = encodeFrame(FrameType.settings, 0, 0, new Uint8Array())

async function charge(): Promise<void> {
  const session = connect('http://bank').on('error', () => {})
  const call = session.request({ ':method': 'POST', ':path': '/pay.Bank/Charge', 'content-type': 'application/grpc' })
  await once(call.end(Buffer.from('00000000070a02616210ac02', 'hex')).resume(), 'trailers')
  session.close()
}

test('fault search drops the response of a gRPC call, and the report shows the decoded call', async () => {
  const folder = project({
    'bank.cjs': `require('http2').createServer((request, response) => request.resume().on('end', () => {
      response.addTrailers({ 'grpc-status': 0 })
      response.end(Buffer.alloc(5))
    })).listen(80)`,
  })
  vi.stubEnv('PETREL_REPORT_DIR', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  const run = simulation({ services: { bank: { run: join(folder, 'bank.cjs') } }, runs: 30 }, async (sim) => {
    await sim.withFaults(['network'], () => charge().catch(charge), { maxFaults: 1 })
    expect(sim.service('bank').requests().length, 'charges').toBe(1)
  })
  const report = await run.catch(({ message }: Error) => message.replaceAll(/\s+/g, ' '))
  expect(report).toContain('charges: expected 2')
  expect(report).toMatch(/response to gRPC pay\.Bank\/Charge/)
  expect(report).toContain('{1: "ab", 2: 300}')
})

test('timer functions that a library captured before the simulation use virtual time in the test body', async () => {
  const folder = project({
    'node_modules/client/index.js': `const { setImmediate, setTimeout, clearTimeout } = globalThis
      module.exports = (done, fail) => { clearTimeout(setTimeout(fail, 1)); setImmediate(() => setTimeout(done, 60_000)) }`,
  })
  const wait = createRequire(join(folder, 'a.js'))('client') as () => void
  await simulation({ runs: 1 }, async () => {
    const startMs = Date.now()
    await new Promise(wait)
    expect(Date.now() - startMs).toBeCloseTo(60_000, -1)
  })
})

test('headers survive encoding, wherever the bytes are split', async () => {
  const text = fc.nat(400).map((length) => 'é'.repeat(length))
  await fc.assert(
    fc.property(fc.array(fc.tuple(text, text)), fc.nat(500), (headers, cut) => {
      const bytes = Buffer.concat([SETTINGS, encodeFrame(FrameType.headers, 0, 1, encodeHeaders(headers))])
      const decoder = http2Decoder()
      const frames = [bytes.subarray(0, cut), bytes.subarray(cut)].flatMap((part) => decoder.push('server', part))
      expect(frames[1]!.headers).toEqual(headers)
    }),
  )
})

test('any bytes are either decoded or rejected', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      const decoder = http2Decoder()
      const frames = decoder.push('server', Buffer.concat([SETTINGS, encodeFrame(FrameType.headers, 0, 1, bytes)]))
      expect(frames).toHaveLength(decoder.isBroken ? 1 : 2)
      expect(grpcText(Uint8Array.of(0, 0, 0, 0, bytes.length, ...bytes))).toMatch(/^\P{Cc}+$/u)
    }),
  )
})
