import { expect, test } from 'vitest'
import { searchGateway } from '../../../nodes/distrisearch/gateway/gateway.ts'
import { distriSearchProtocol } from '../../../nodes/distrisearch/messages/protocol.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

/** Sends one write through a gateway to nodes that never answer, and returns the nodes that got it. */
function listReceivers(revision: number | undefined): Set<string> {
  const receivers = new Set<string>()
  const seeds = ['n1', 'n2']
  const file = { node: 'pc', path: 'a', upload: 'one', content: null, revision }
  const silent: AnyMachine = {
    start: () => ({}),
    onMessage: (_state, ctx, _from, { request }) => void (request.type === 'STORE FILE' && receivers.add(ctx.self)),
  }
  const client: AnyMachine = {
    start: (ctx) => (ctx.send('gateway', { type: 'Request', id: 1, request: { type: 'STORE FILE', file } }), {}),
    onMessage: () => {},
  }
  const nodes = [
    ...seeds.map((id) => ({ id, role: 'server', machine: () => silent })),
    { id: 'gateway', role: 'gateway', machine: () => searchGateway({ seeds, sendsWritesOnce: true }) },
    { id: 'c1', role: 'client', machine: () => client },
  ]
  new World({ seed: 1, protocol: distriSearchProtocol(), nodes }).run(30_000)
  return receivers
}

test('a gateway repeats a write on another node only if it has a revision', () => {
  expect(listReceivers(7).size).toBe(2)
  expect(listReceivers(undefined).size).toBe(1)
})
