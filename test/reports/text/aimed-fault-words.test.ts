import { expect, test } from 'vitest'
import { faultWords } from '../../../reports/text/fault-words.ts'
import { type Fault, NOTED } from '../../../sim/faults/faults.ts'

const aim = { type: 'message', name: 'ping', role: 'api' } as const
const common = { id: 1, atMs: 0, forMs: 10, aim }

test.each<Fault>([
  { ...common, kind: 'loss', probability: 1, from: [NOTED] },
  { ...common, kind: 'duplication', probability: 1, from: [NOTED] },
  { ...common, kind: 'delay', probability: 1, delay: { shape: 'constant', ms: 5 }, to: [NOTED] },
  { ...common, kind: 'stream-reset', from: [NOTED] },
  { ...common, kind: 'slow-sync', node: NOTED, byMs: 5 },
  { ...common, kind: 'pause', node: NOTED },
])('a $kind that still waits for its step names the role that it will strike', (fault) => {
  expect(faultWords(fault)).toContain('api')
  expect(faultWords(fault)).not.toContain(NOTED)
})

test.each([
  ['0x2a', 'a message that begins with "*" (a Redis command or list) is lost'],
  ['0x51', 'a message that begins with the byte 0x51 is lost'],
  ['ping', 'the message "ping" is lost'],
])('the message %s is described in words', (name, words) => {
  expect(faultWords({ ...common, kind: 'loss', probability: 1, aim: { ...aim, name } })).toBe(words)
})
