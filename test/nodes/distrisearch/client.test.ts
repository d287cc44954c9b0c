import { describe, expect, test } from 'vitest'
import { searchClient } from '../../../nodes/distrisearch/client/client.ts'
import { piecesOf, type SearchInput } from '../../../nodes/distrisearch/client/operations.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { HandDriven, type Sent } from '../support/hand-driven.ts'

const OPERATION = 2
const PIECES = piecesOf(OPERATION).length
const FILE = 'c1/birch.txt'

/** The requests that the client resends when a step times out after `steps` successful ones. */
function repeatedAfter(steps: number, input: SearchInput): string[] {
  const operations = [{ id: OPERATION, atMs: 0, input }]
  const machine = searchClient({ servers: ['n1', 'n2'], operations, serverTimeoutMs: 400, timeToRetryMs: 2_500 })
  const client = new HandDriven(machine as AnyMachine, 'c1')
  let sent: readonly Sent[] = client.fire('next')
  for (let step = 0; step < steps; step++) {
    sent = client.receive(sent[0]!.to, { type: 'Answer', id: sent[0]!.message['id'], answer: { status: 200 } })
  }
  return client.fire('retry').map(({ message }) => (message['request'] as { type: string }).type)
}

describe('a client that lets the server assign versions', () => {
  const upload = { action: 'upload', file: FILE, isNumbered: false } as const

  test('resends unacknowledged chunks, which is idempotent', () => {
    expect(PIECES).toBeGreaterThan(1)
    for (let piece = 0; piece < PIECES; piece++) expect(repeatedAfter(piece, upload)).toEqual(['STORE PIECE'])
  })

  test('never resends a file update, which could get a second version number', () => {
    expect(repeatedAfter(PIECES, upload)).toEqual([])
    expect(repeatedAfter(0, { ...upload, action: 'delete' })).toEqual([])
  })
})

test('a client that assigns its own versions resends file updates', () => {
  expect(repeatedAfter(PIECES, { action: 'upload', file: FILE, isNumbered: true })).toEqual(['STORE FILE'])
})

test('a client times out on a dead node at most once per operation', () => {
  const input = { action: 'upload', file: FILE, isNumbered: true } as const
  const waits = Array.from({ length: 40 }, (_, id) => {
    const operations = [{ id, atMs: 0, input }]
    const machine = searchClient({ servers: ['gone', 'n2'], operations, serverTimeoutMs: 400, timeToRetryMs: 2_500 })
    const client = new HandDriven(machine as AnyMachine, 'c1')
    let waited = 0
    for (let [sent] = client.fire('next'); sent !== undefined;) {
      if (sent.to === 'gone') waited++
      const answer = { type: 'Answer', id: sent.message['id'], answer: { status: 200 } }
      sent = (sent.to === 'gone' ? client.fire('retry') : client.receive(sent.to, answer))[0]
    }
    return waited
  })
  expect(Math.max(...waits)).toBe(1)
})
