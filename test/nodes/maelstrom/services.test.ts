import { expect, test } from 'vitest'
import { maelstromServices } from '../../../nodes/maelstrom/services/index.ts'
import type { Body } from '../../../nodes/maelstrom/messages.ts'
import { independentStream } from '../../../sim/random/random.ts'

/** Returns a function that sends a request to the service and returns its response. */
function service(name: string, seed = 1) {
  const machine = maelstromServices[name]!()
  const random = independentStream(seed, 'service')
  let response: Body | undefined
  const state = machine.start({ random })
  return (request: Body, from = 'n0'): Body | undefined => {
    response = undefined
    machine.onMessage(state, { random, send: (_to: string, body: Body) => (response = body) }, from, request)
    return response
  }
}

const read = { type: 'read', key: 'x', msg_id: 7 }
const write = (value: number): Body => ({ type: 'write', key: 'x', value })
const cas = (from: number, to: number): Body => ({ type: 'cas', key: 'x', from, to })

test('lin-kv supports read, write and compare-and-set', () => {
  const ask = service('lin-kv')
  expect(ask(read)).toMatchObject({ type: 'error', code: 20, in_reply_to: 7 })
  expect(ask(cas(1, 2))).toMatchObject({ type: 'error', code: 20 })
  expect(ask({ ...cas(1, 2), create_if_not_exists: true })).toEqual({ type: 'cas_ok' })
  expect(ask(cas(1, 3))).toMatchObject({ type: 'error', code: 22 })
  expect(ask(write(4))).toEqual({ type: 'write_ok' })
  expect(ask(read)).toEqual({ type: 'read_ok', value: 4, in_reply_to: 7 })
})

test('seq-kv may return stale values but never goes backwards for a client', () => {
  const ask = service('seq-kv')
  for (let value = 1; value <= 20; value++) ask(write(value), 'n0')
  expect(ask(read, 'n0')).toMatchObject({ value: 20 })
  const seen = Array.from({ length: 50 }, () => Number(ask(read, 'n1')!['value'] ?? 0))
  expect(seen[0]).toBeLessThan(20)
  expect(seen).toEqual([...seen].sort((a, b) => a - b))
  expect(ask(cas(20, 21), 'n0')).toEqual({ type: 'cas_ok' })
})

test('lww-kv may return different values from different replicas', () => {
  const ask = service('lww-kv')
  expect(ask({ ...cas(1, 2), create_if_not_exists: true })).toMatchObject({ code: 20 })
  ask(write(1))
  ask(write(2))
  const seen = new Set(Array.from({ length: 100 }, () => ask(read)!['value']))
  expect(seen.size).toBeGreaterThan(1)
  expect(ask(read)).toMatchObject({ type: 'read_ok' })
})

test('lin-tso returns increasing timestamps', () => {
  const ask = service('lin-tso')
  expect([1, 2, 3].map(() => ask({ type: 'ts' })!['ts'])).toEqual([0, 1, 2])
  expect(ask(read)).toBeUndefined()
})
