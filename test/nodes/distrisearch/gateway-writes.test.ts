import { expect, test } from 'vitest'
import { searchGateway } from '../../../nodes/distrisearch/gateway/gateway.ts'
import { distriSearchProtocol } from '../../../nodes/distrisearch/messages/protocol.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

/** Sends one write through a gateway to nodes that never answer, and returns who got it and what the client heard. */
function write(revision: number | undefined, closesConnection = false) {
  const answers: object[] = []
  const receivers = new Set<string>()
  const seeds = ['n1', 'n2']
  const file = { node: 'pc', path: 'a', upload: 'one', content: null, revision }
  const silent: AnyMachine = {
    start: () => ({}),
    onMessage: (_state, ctx, _from, { request }) => {
      if (request.type !== 'STORE FILE') return
      receivers.add(ctx.self)
      if (closesConnection) ctx.exit('stopped')
    },
  }
  const client: AnyMachine = {
    start: (ctx) => (ctx.send('gateway', { type: 'Request', id: 1, request: { type: 'STORE FILE', file } }), {}),
    onMessage: (_state, ctx, _from, { answer }) => void answers.push({ ...answer, isEarly: ctx.now < 10_000 }),
  }
  const nodes = [
    ...seeds.map((id) => ({ id, role: 'server', machine: () => silent })),
    { id: 'gateway', role: 'gateway', machine: () => searchGateway({ seeds }) },
    { id: 'c1', role: 'client', machine: () => client },
  ]
  new World({ seed: 1, protocol: distriSearchProtocol('stream'), nodes }).run(30_000)
  return { receivers, answers }
}

test('a gateway repeats a write on another node only if it has a revision', () => {
  expect(write(7).receivers.size).toBe(2)
  expect(write(undefined).receivers.size).toBe(1)
})

test.each([true, false])('a write without a revision fails early only if its node is cut off: %s', (isCutOff) => {
  expect(write(undefined, isCutOff).answers).toMatchObject([{ status: 503, mayTakeEffect: true, isEarly: isCutOff }])
})
