import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { RefusalLimit } from '../../../runtime/host/incarnation/refusal-limit.ts'
import type { RefusedInput } from '../../../runtime/host/incarnation/input-tap.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { readRecording } from '../../../runtime/recording/read-recording.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import { petrelInProcess, petrelJsonInProcess } from '../../cli/support/in-process.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { hosted, pair, until, type Word, words } from '../host/support/hosted.ts'

function recorded() {
  const folder = temporaryFolder()
  const recording = join(folder, 'recording')
  const options = { log: silentLog, tap: recordTo(recording, { system: 'words', configuration: null }) }
  const refusals = (): readonly RefusedInput[] =>
    readRecording(recording)[0]!.segments[0]!.events.flatMap(({ input }) => (input.kind === 'refused' ? [input] : []))
  return { folder, options, refusals }
}

const invalid = (type: Word['type']): Word => ({ type }) as Word

describe('a recording has the sender and the reason of', () => {
  describe.each(['datagram', 'stream'] as const)('a %s', (type) => {
    test.each([
      ['that its schema refuses', invalid(type), words, 'without a number'],
      ['that is not open', { type, n: 1 }, { [type]: { transport: type } }, 'the sender is not a peer'],
    ] as const)('%s', async (_what, message, protocol, reason) => {
      const { options, refusals } = recorded()
      const [, b] = await pair({ start: (ctx) => ctx.send('b', message) }, {}, { b: { ...options, protocol } })
      await until(() => b.figures.drops.has('not a valid message'))
      await b.stop()
      expect(refusals()).toEqual([{ kind: 'refused', from: 'a', reason: expect.stringContaining(reason), count: 1 }])
    })

    test('that is too large to send', async () => {
      const { options, refusals } = recorded()
      const large = { type, n: 1, text: 'x'.repeat(100_000) } as Word
      const limited = { ...options, limits: { frameBytes: 10_000 } }
      const [a] = await pair({ start: (ctx) => ctx.send('b', large) }, {}, { a: limited })
      await a.stop()
      expect(refusals()).toMatchObject([{ from: 'a', reason: `${type} for b is too large for a ${type}` }])
    })
  })

  test('a stream message that is too large to receive', async () => {
    const { options, refusals } = recorded()
    const large = { type: 'stream', n: 1, text: 'x'.repeat(100_000) } as Word
    const limited = { ...options, limits: { frameBytes: 10_000 } }
    const [, b] = await pair({ start: (ctx) => ctx.send('b', large) }, {}, { b: limited })
    await until(() => b.figures.drops.has('a frame too large'))
    await b.stop()
    expect(refusals()).toMatchObject([{ from: 'a', reason: 'it is too large for a stream' }])
  })
})

test('a flood adds few records, and petrel replay still counts and shows its refusals', async () => {
  const { folder, options, refusals } = recorded()
  const node = await hosted('a', {}, options)
  for (let sent = 0; sent < 1_000; sent++) node.deliver('web', { type: 'odd\u001b[2J' } satisfies Tagged)
  await node.stop()
  expect(refusals().length).toBeLessThan(30)

  writeFileSync(
    join(folder, 'machines.mjs'),
    'export default () => ({ machine: () => ({ start: () => [] }), protocol: {} })\n',
  )
  const command = ['replay', 'recording', '--machines', 'machines.mjs']
  const { status, stdout, stderr } = await petrelInProcess(folder, [...command, '--full'])
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  expect(stdout).toContain(
    "a  refuses a message of web: not a odd [2J: this node's protocol does not declare that type",
  )
  expect(stdout).toContain('refused 1,000 messages, the last from web: not a odd [2J')
  expect(await petrelJsonInProcess(folder, command)).toMatchObject({
    refused: 1_000,
    incarnations: [{ refused: 1_000 }],
  })
})

test('a refusal some time after a flood is recorded, with the number that were left out', () => {
  const limit = new RefusalLimit()
  const admitted = Array.from({ length: 100 }, () => limit.admit('a', 'flood', 0)).filter(
    (input) => input !== undefined,
  )
  expect(limit.admit('b', 'later', 10_000)).toMatchObject({ from: 'b', reason: 'later', count: 101 - admitted.length })
})
