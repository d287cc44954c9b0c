import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'
import type { AnyMachine, Context } from '../../../sim/machine/machine.ts'
import { protocol } from '../../../sim/machine/protocol.ts'
import { World } from '../../../sim/world.ts'

type Message = { readonly type: 'datagram' | 'stream'; readonly text: string }

const both = protocol<Message>({ datagram: { transport: 'datagram' }, stream: { transport: 'stream' } })
const idle = () => ({ start: () => ({}), onMessage: () => {} })

test('a loss of fragments drops large datagrams, and neither small ones nor streams', () => {
  const talker = (): AnyMachine => ({
    start: (ctx: Context<Message, 'send'>) => {
      if (ctx.self === 'a') ctx.setTimer('send', 10)
      return []
    },
    onTimer: (_state: string[], ctx: Context<Message, 'send'>) => {
      for (const type of ['datagram', 'stream'] as const)
        for (const length of [1_000, 2_000]) ctx.send('b', { type, text: 'x'.repeat(length) })
    },
    onMessage: (state: string[], _ctx: unknown, _from: string, { type, text }: Message) =>
      void state.push(`${type} ${text.length}`),
  })
  const world = new World({
    seed: 1,
    protocol: both,
    network: { latencyMs: [1, 1], loss: 0, duplication: 0 },
    nodes: ['a', 'b'].map((id) => ({ id, role: 'server', machine: talker })),
  })
  world.inject({ kind: 'fragment-loss', aboveBytes: 1_200, forMs: 1_000 })
  world.run(500)
  expect(world.state<string[]>('b')!.sort()).toEqual(['datagram 1000', 'stream 1000', 'stream 2000'])
})

test.each<[string, 'datagram' | 'stream', FaultMenu, boolean]>([
  ['is drawn by default for a protocol with datagrams', 'datagram', {}, true],
  ['is not drawn for a protocol on streams', 'stream', {}, false],
  ['can be excluded', 'datagram', { without: ['fragment-loss'] }, false],
  ['is not drawn for a network without loss', 'datagram', { without: ['loss'] }, false],
])('a loss of fragments %s', (_name, transport, faults, isDrawn) => {
  const scenario = defineScenario({
    name: 'idle',
    about: '',
    protocol: { hello: { transport } },
    server: idle,
    client: idle,
    operation: () => 0,
    properties: [],
    defaults: { operations: 1 },
    faults,
  })
  const plans = Array.from({ length: 40 }, (_, seed) => planRun(scenario, seed, scenario.defaults))
  expect(plans.some((plan) => plan.faults.some(({ kind }) => kind === 'fragment-loss'))).toBe(isDrawn)
})
