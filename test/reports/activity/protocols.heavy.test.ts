import assert from 'node:assert/strict'
import { join } from 'node:path'
import { encode as packed } from '@msgpack/msgpack'
import { encode as cbor } from 'cborg'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  defineScenario,
  eventually,
  executeRun,
  type Fault,
  nodeProgram,
  outsidePromises,
  planRun,
} from '../../../index.ts'
import { describeStructured } from '../../../reports/activity/structured.ts'
import { failureReport } from '../../../reports/failure/failure.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { project } from '../../nodejs/support/programs.ts'

const VOTE = { term: 3, type: 'vote' }
const TEXT = JSON.stringify(VOTE)
const framed = (bytes: Uint8Array) => Uint8Array.of(0, 0, 0, bytes.length, ...bytes)

describe('a payload', () => {
  test.each([
    [`CBOR ${TEXT}`, cbor(VOTE)],
    [`MessagePack ${TEXT}`, packed(VOTE)],
    ['CBOR [1,"ab"]', cbor([1, 'ab'])],
    ['MessagePack [1,"ab"] [2]', Uint8Array.of(...packed([1, 'ab']), ...packed([2]))],
    ['CBOR {"a":5}', Uint8Array.of(0xa1, 0x61, 0x61, 0xc1, 5)],
    [`JSON ${TEXT}`, framed(Buffer.from(TEXT))],
    [`CBOR ${TEXT} ${TEXT}`, Uint8Array.of(...framed(cbor(VOTE)), ...framed(cbor(VOTE)))],
    [undefined, Buffer.from('plain text')],
    [undefined, Uint8Array.of(0x90, 3, 0, 1, 0)],
    [undefined, Uint8Array.of(...packed(VOTE), ...packed(VOTE).subarray(0, 4))],
    [undefined, Uint8Array.of(0xdd, 255, 255, 255, 255)],
  ])('is shown as %s', (expected, bytes) => expect(describeStructured(bytes)).toBe(expected))

  test('of random bytes is almost never taken for a message', async () => {
    const samples = await fc.sample(fc.uint8Array({ minLength: 8, maxLength: 60 }), { seed: 1, numRuns: 1000 })
    expect(samples.filter(describeStructured).length).toBeLessThan(5)
  })
})

/** Runs the program as n1 and n2, under a property that never holds. */
async function report(source: string, ...faults: object[]) {
  const file = join(project({ 'node.cjs': source }), 'node.cjs')
  const scenario = defineScenario({
    name: 'pair',
    about: 'Two programs',
    defaults: { nodes: 2, clients: 0 },
    maxRecoveryMs: 1,
    server: ({ id }) => nodeProgram(file, { env: { SELF: id } }),
    properties: [eventually('never', () => 'no')],
  })
  const quiet = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
  const plan = { ...quiet, faults: faults.map((fault, id) => ({ ...fault, id: id + 1 }) as Fault) }
  const result = await outsidePromises(() => executeRun(scenario, plan, { trace: true }))
  const violation = result.violations[0]!
  assert.equal(violation.property, 'never', violation.summary)
  return { result, text: failureReport({ scenario: 'pair', seed: 1, token: 'T', violation, plan, result }, PLAIN) }
}

const connecting = (onData = '', onConnect = '') => `const net = require('net'), fs = require('fs')
  if (process.env.SELF === 'n1') net.createServer((socket) => socket.on('data', (data) => { ${onData} })).listen(80)
  else setTimeout(() => { const socket = net.connect(80, 'n1').on('error', () => {}).resume(); ${onConnect} }, 100)
  setInterval(() => {}, 1000)`

describe('the report of a protocol', () => {
  const crash = { node: 'n1', atMs: 1_000, restartAfterMs: 100 }

  test.each([
    ['its host lost power', { kind: 'power-loss', ...crash }],
    ['a firewall dropped', { kind: 'idle-drop', atMs: 1_000, forMs: 100, idleMs: 100 }],
  ])('names a connection that is half-open because %s', async (cause, fault) => {
    expect((await report(connecting(), fault)).text).toContain(
      `n2 holds a connection to n1:80, which lost it at 1.000: ${cause}`,
    )
  })

  test('names no connection whose end was noticed', async () => {
    const probing = connecting('', 'socket.setKeepAlive(true, 1000)')
    expect((await report(connecting(), { kind: 'kill', ...crash })).text).not.toContain('SOCKETS')
    expect((await report(probing, { kind: 'power-loss', ...crash })).text).not.toContain('SOCKETS')
  })

  test('decodes datagrams, masks their credentials, and gives no advice meant for state machines', async () => {
    const { text, result } = await report(`const socket = require('dgram').createSocket('udp4').bind(5)
      setTimeout(() => socket.send('${TEXT}', 5, 'n1'), 100)
      setTimeout(() => socket.send(Buffer.from([${packed({ password: 'Xk29-aa81-Zq' })}]), 5, 'n1'), 200)`)
    expect(text).toContain(TEXT)
    expect(text).toContain('MessagePack {"password":"[secret-1]"}')
    expect(result.refusals).toEqual([])
  })

  test('shows every message although each causes many writes', async () => {
    const saves = `for (const name of 'abcdefgh') fs.writeFileSync(name + data, data)`
    const sends = `[...'ABCDEFGHIJ'].forEach((letter, at) => setTimeout(() => socket.write(letter), 50 * at))`
    expect((await report(connecting(saves, sends))).text.match(/TCP [A-J]/g)).toHaveLength(10)
  })
})
