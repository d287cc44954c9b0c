import { describe, expect, test } from 'vitest'
import { workloadClient, type Reply, type WorkloadClientOptions } from '../../nodes/workload-client.ts'
import type { Machine } from '../../sim/machine/machine.ts'
import { protocol } from '../../sim/machine/protocol.ts'
import { World } from '../../sim/world.ts'

type Message =
  | { readonly type: 'ask'; readonly id: number; readonly input: number }
  | { readonly type: 'done'; readonly id: number; readonly output: number }
  | { readonly type: 'refused'; readonly id: number }

const messages = protocol<Message>({
  ask: { transport: 'datagram', open: true, identity: ({ id }) => id },
  done: { transport: 'datagram', identity: ({ id }) => id },
  refused: { transport: 'datagram', identity: ({ id }) => id },
})

/** Replies with twice the input and refuses negative input. */
function doubler(): Machine<null, Message> {
  return {
    start: () => null,
    onMessage: (_state, ctx, from, message) => {
      if (message.type !== 'ask') return
      const { id, input } = message
      ctx.send(from, input < 0 ? { type: 'refused', id } : { type: 'done', id, output: 2 * input })
    },
  }
}

function worldOf(inputs: readonly number[], more: Partial<WorkloadClientOptions<Message, number>> = {}): World {
  const servers = ['n1', 'n2']
  const operations = inputs.map((input, index) => ({ id: index, atMs: 100 * (index + 1), input }))
  const client = () =>
    workloadClient<Message, number>({
      operations,
      servers,
      timeoutMs: 50,
      request: ({ id, input }) => ({ type: 'ask', id, input }),
      reply: (message) => {
        if (message.type === 'done') return { operation: message.id, outcome: 'ok', output: message.output }
        return message.type === 'refused' ? { operation: message.id, outcome: 'fail', reason: 'negative' } : undefined
      },
      ...more,
    })
  return new World({
    seed: 1,
    protocol: messages,
    trace: true,
    network: { latencyMs: [2, 2], loss: 0, duplication: 0 },
    nodes: [
      ...servers.map((id) => ({ id, role: 'server', machine: doubler })),
      { id: 'c1', role: 'client', machine: client },
    ],
  })
}

const historyOf = (world: World) =>
  world.history.operations.map(({ id, outcome, output, invokedAtMs }) => ({ id, outcome, output, invokedAtMs }))

describe('workloadClient', () => {
  test('sends operations on schedule and records their results', () => {
    const world = worldOf([1, -1, 3])
    world.run(1000)
    expect(historyOf(world)).toEqual([
      { id: 0, outcome: 'ok', output: 2, invokedAtMs: 100 },
      { id: 1, outcome: 'fail', output: undefined, invokedAtMs: 200 },
      { id: 2, outcome: 'ok', output: 6, invokedAtMs: 300 },
    ])
  })

  test('records a timeout as indeterminate and continues as a new process', () => {
    const world = worldOf([1, 2])
    let dropped = 0
    world.rule<Message>(() => (dropped++ === 0 ? 'drop' : 'pass'))
    world.run(1000)
    expect(historyOf(world).map(({ outcome }) => outcome)).toEqual(['info', 'ok'])
    expect(world.history.operations.map(({ process }) => process)).toEqual(['c1', 'c1/2'])
  })

  test('retries up to the configured number of attempts', () => {
    const world = worldOf([1], { attempts: 3 })
    let asked = 0
    world.rule<Message>(({ message }) => (message.type === 'ask' && ++asked < 3 ? 'drop' : 'pass'))
    world.run(1000)
    expect(historyOf(world)).toEqual([{ id: 0, outcome: 'ok', output: 2, invokedAtMs: 100 }])
  })

  test('ignores a late response', () => {
    const world = worldOf([1, 2])
    world.rule<Message>(({ message }) => (message.type === 'done' && message.id === 0 ? { delayMs: 100 } : 'pass'))
    world.run(1000)
    expect(historyOf(world).map(({ outcome, output }) => [outcome, output])).toEqual([
      ['info', undefined],
      ['ok', 4],
    ])
  })

  test('resumes with the unstarted operations after a restart, keeping their spacing', () => {
    const world = worldOf([1, 2, 3, 4])
    world.rule<Message>(({ message }) => (message.type === 'ask' && message.id === 1 ? 'drop' : 'pass'))
    world.run(210)
    world.inject({ kind: 'power-loss', node: 'c1', restartAfterMs: 50 })
    world.run(1000)
    expect(historyOf(world).map(({ id, outcome, invokedAtMs }) => [id, outcome, Math.floor(invokedAtMs)])).toEqual([
      [0, 'ok', 100],
      [1, 'info', 200],
      [2, 'ok', 260],
      [3, 'ok', 360],
    ])
  })

  test('starts nothing after untilMs, even though a restart resets its clock', () => {
    const world = worldOf([1, 2, 3, 4], { untilMs: 450 })
    world.run(150)
    world.inject({ kind: 'kill', node: 'c1', restartAfterMs: 150 })
    world.run(1_000)
    expect(historyOf(world).map(({ invokedAtMs }) => Math.floor(invokedAtMs))).toEqual([100, 300, 400])
  })

  test('uses the server returned by choose', () => {
    const world = worldOf([1, 2, 3, 4, 5, 6], { choose: ([first]) => first! })
    world.run(1000)
    const asked = world
      .trace!.events.filter(({ label, kind }) => label === 'ask' && kind === 'deliver')
      .map(({ node }) => node)
    expect(asked).toEqual(Array.from({ length: 6 }, () => 'n1'))
  })
})

const askedIn = (world: World) =>
  world.trace!.events.filter(({ label, kind }) => label === 'ask' && kind === 'deliver').map(({ node }) => node)

/** Reads the nth message that the client receives as the nth reply, and all later ones as the last. */
function replying(...replies: readonly object[]) {
  let received = 0
  return {
    choose: () => 'n1',
    reply: ({ id }: Message) => ({ operation: id, ...(replies[received++] ?? replies.at(-1)) }) as Reply,
  }
}

describe('the outcomes of a reply', () => {
  test('info ends the operation as unknown, without waiting for the timeout', () => {
    const world = worldOf([1], replying({ outcome: 'info', reason: 'the leader changed' }))
    world.run(110)
    expect(world.history.operations).toMatchObject([
      { outcome: 'info', reason: 'the leader changed', returnedAtMs: Infinity },
    ])
  })

  test('only an observed failure keeps its output', () => {
    const failure = { outcome: 'fail', output: false }
    const world = worldOf([1, 2], replying({ ...failure, observed: true }, failure))
    world.run(1000)
    expect(world.history.operations.map(({ outcome, observed, output }) => [outcome, observed, output])).toEqual([
      ['fail', true, false],
      ['fail', undefined, undefined],
    ])
  })

  test('any other outcome is an error, and not a failed operation', () => {
    const world = worldOf([1], replying({ outcome: 'unknown' }))
    world.run(1000)
    expect(JSON.stringify(world.findings)).toContain('returned the outcome')
    expect(historyOf(world)).toMatchObject([{ outcome: 'info' }])
  })

  test.each([['n2'], [undefined], [null]])('a redirect to %s continues the same operation', (to) => {
    const world = worldOf([1, 2], replying({ outcome: 'redirect', to }, { outcome: 'ok', output: 7 }))
    world.run(1000)
    expect(askedIn(world)).toEqual(['n1', 'n2', 'n1'])
    expect(historyOf(world)).toMatchObject([{ outcome: 'ok', invokedAtMs: 100 }, { outcome: 'ok' }])
  })

  test('redirects in a circle end each attempt by its timeout', () => {
    const world = worldOf([1], { ...replying({ outcome: 'redirect' }), attempts: 2 })
    world.run(1000)
    expect(askedIn(world)).toEqual(['n1', 'n2', 'n1', 'n1', 'n2', 'n1'])
    expect(historyOf(world)).toMatchObject([{ outcome: 'info' }])
  })

  test('a duplicate of a redirect does not repeat the request', () => {
    const redirect = { outcome: 'redirect', to: 'n2' }
    const world = worldOf([1], replying(redirect, redirect, { outcome: 'ok' }))
    world.inject({ kind: 'duplication', probability: 1, from: ['n1'], forMs: 1000 })
    world.rule<Message>(({ to }) => (to === 'n2' ? { delayMs: 30 } : 'pass'))
    world.run(1000)
    expect(askedIn(world)).toEqual(['n1', 'n2'])
    expect(historyOf(world)).toMatchObject([{ outcome: 'ok' }])
  })

  test('a read of one named server is not redirected', () => {
    const operations = [{ id: 0, atMs: 0, input: 1, server: 'n1' }]
    const world = worldOf([], { ...replying({ outcome: 'redirect', to: 'n2' }), operations })
    world.run(1000)
    expect(askedIn(world)).toEqual(['n1'])
  })
})

test('prepare replaces the input in the history and in every attempt, given the earlier results', () => {
  const world = worldOf([1, -9, 1], {
    attempts: 2,
    prepare: (planned, answered) => planned + Number(answered.at(-1)?.output ?? 0),
  })
  let asked = 0
  world.rule<Message>(({ message }) => (message.type === 'ask' && ++asked === 3 ? 'drop' : 'pass'))
  world.run(1000)
  expect(world.history.operations.map(({ input, output }) => [input, output])).toEqual([
    [1, 2],
    [-7, undefined],
    [3, 6],
  ])
})
