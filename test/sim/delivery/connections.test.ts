import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Fault } from '../../../sim/faults/faults.ts'
import { hosted, type HostedContext, type HostedScript } from '../support/hosted.ts'
import { bytes, textOf, worldOf } from '../support/world.ts'

const PORT = 80

const echo: HostedScript = {
  start: ({ kernel }) => kernel.listen(PORT),
  onKernel: ({ kernel }, event) => {
    if (event.kind === 'data') kernel.write(event.socket, event.bytes)
    if (event.kind === 'ended') kernel.close(event.socket)
  },
}

/** Connects on start and sends `word` once connected. */
function caller(word = 'hello', then: HostedScript['onKernel'] = () => {}): HostedScript {
  return {
    start: ({ kernel }) => kernel.connect(1, 'n1', PORT, 40_000),
    onKernel: (ctx, event) => {
      if (event.kind === 'connected') ctx.kernel.write(1, bytes(word))
      then(ctx, event)
    },
  }
}

function run(server: HostedScript, client: HostedScript, faults: readonly Fault[] = [], untilMs = 1000) {
  const [serverLog, clientLog]: [string[], string[]] = [[], []]
  const nodes = [hosted('n1', server, serverLog), hosted('c1', client, clientLog)]
  const world = worldOf(nodes, { faults })
  world.run(untilMs)
  return { world, server: serverLog, client: clientLog }
}

describe('a connection', () => {
  test('is accepted by a listener, carries data both ways and closes gracefully', () => {
    const logs = run(
      echo,
      caller('hello', ({ kernel }, event) => {
        if (event.kind === 'data') kernel.endWriting(1)
      }),
    )
    expect(logs.server).toEqual(['accepted', 'data hello', 'ended'])
    expect(logs.client).toEqual(['connected', 'data hello', 'ended'])
  })

  test('is refused when nothing is listening or the process has died', () => {
    expect(run({}, caller()).client).toEqual(['ECONNREFUSED'])
    const late: HostedScript = {
      start: (ctx) => ctx.setTimer('connect', 50),
      onTimer: ({ kernel }) => kernel.connect(1, 'n1', PORT, 40_000),
    }
    expect(run(echo, late, [{ id: 1, kind: 'kill', node: 'n1', atMs: 20 }]).client).toEqual(['ECONNREFUSED'])
  })

  test('ends, and is not reset, when the process at the other end is killed', () => {
    expect(run(echo, caller(), [{ id: 1, kind: 'kill', node: 'n1', atMs: 20 }]).client).toEqual([
      'connected',
      'data hello',
      'ended',
    ])
  })

  test('is reset when writing to a dead process', () => {
    const talker = caller('hello', (ctx, event) => {
      if (event.kind === 'ended') ctx.kernel.write(1, bytes('still there?'))
    })
    expect(run(echo, talker, [{ id: 1, kind: 'kill', node: 'n1', atMs: 20 }]).client).toEqual([
      'connected',
      'data hello',
      'ended',
      'ECONNRESET',
    ])
  })

  test('stays silent after a power loss until a write reaches the restarted host', () => {
    const power: Fault = { id: 1, kind: 'power-loss', node: 'n1', atMs: 20, restartAfterMs: 500 }
    expect(run(echo, caller(), [power], 5000).client).toEqual(['connected', 'data hello'])
    const talker: HostedScript = {
      ...caller(),
      start: (ctx) => {
        ctx.kernel.connect(1, 'n1', PORT, 40_000)
        ctx.setTimer('again', 100)
      },
      onTimer: ({ kernel }) => kernel.write(1, bytes('again')),
    }
    expect(run(echo, talker, [power], 400).client).toEqual(['connected', 'data hello'])
    expect(run(echo, talker, [power], 5000).client).toEqual(['connected', 'data hello', 'ECONNRESET'])
  })

  test('waits for a partition to heal and times out if it never does', () => {
    const cut: Fault = { id: 1, kind: 'partition', groups: [['n1'], ['c1']], atMs: 0, forMs: 2000 }
    expect(run(echo, caller(), [cut], 1900).client).toEqual([])
    expect(run(echo, caller(), [cut], 10_000).client).toEqual(['connected', 'data hello'])
    expect(run(echo, caller(), [{ ...cut, forMs: Infinity }], 200_000).client).toEqual(['ETIMEDOUT'])
  })

  test('is reset at both ends by a stream-reset fault', () => {
    const { client, server, world } = run(echo, caller(), [{ id: 1, kind: 'stream-reset', atMs: 20 }])
    expect(client.at(-1)).toBe('ECONNRESET')
    expect(server.at(-1)).toBe('ECONNRESET')
    expect(world.effects.get('stream-reset')).toBe(1)
  })

  test('is independent of other connections between the same nodes', () => {
    const two: HostedScript = {
      start: ({ kernel }) => {
        kernel.connect(1, 'n1', PORT, 40_000)
        kernel.connect(2, 'n1', PORT, 40_000)
      },
      onKernel: ({ kernel }, event) => {
        if (event.kind !== 'connected') return
        if (event.socket === 1) kernel.close(1, true)
        else kernel.write(2, bytes('two'))
      },
    }
    const { client, server } = run(echo, two)
    expect(client).toContain('data two')
    expect(server.filter((word) => word === 'ECONNRESET')).toHaveLength(1)
  })

  test('applies backpressure when the reader is paused', () => {
    const writeResults: boolean[] = []
    const slow: HostedScript = {
      start: (ctx) => {
        ctx.kernel.listen(PORT)
        ctx.setTimer('read', 500)
      },
      onKernel: ({ kernel }, event) => {
        if (event.kind === 'accepted') kernel.pauseReading(event.socket)
      },
      onTimer: ({ kernel }) => kernel.resumeReading(-1),
    }
    const eager = caller('', ({ kernel }, event) => {
      if (event.kind !== 'connected') return
      for (let part = 0; part < 5; part++) writeResults.push(kernel.write(1, new Uint8Array(100_000)))
    })
    expect(run(slow, eager, [], 499).client).toEqual(['connected'])
    expect(writeResults).toEqual([true, true, false, false, false])
    expect(run(slow, eager, [], 1000).client).toEqual(['connected', 'drained'])
  })

  test('delivers every byte once and in order for any write sizes', async () => {
    const word = fc.string({ minLength: 1, maxLength: 6000, unit: fc.constantFrom('a', 'b', 'c', 'd') })
    await fc.assert(
      fc.property(fc.array(word, { minLength: 1, maxLength: 6 }), fc.nat(1000), (words, seed) => {
        const parts: string[] = []
        const sink: HostedScript = {
          start: echo.start!,
          onKernel: (_ctx, event) => {
            if (event.kind === 'data') parts.push(textOf(event.bytes)!)
          },
        }
        const writer = caller(words[0], (ctx, event) => {
          if (event.kind === 'connected') for (const more of words.slice(1)) ctx.kernel.write(1, bytes(more))
        })
        worldOf([hosted('n1', sink), hosted('c1', writer)], {
          seed,
          network: { latencyMs: [1, 9], loss: 0, duplication: 0 },
        }).run(500)
        expect(parts.join('')).toBe(words.join(''))
      }),
      { seed: 5, numRuns: 60 },
    )
  })
})

describe('a kernel', () => {
  test('disposes of a process once, when it dies or when the run is over', () => {
    let disposed = 0
    const both = { dispose: () => void disposed++ }
    const { world } = run(both, both, [{ id: 1, kind: 'kill', node: 'n1', atMs: 20 }])
    expect(disposed).toBe(1)
    world.kernels.dispose()
    expect(disposed).toBe(2)
  })

  test('reports a completed sync without delaying other output', () => {
    const order: string[] = []
    const writer: HostedScript = {
      start: (ctx: HostedContext) => {
        ctx.disk.append('log', bytes('x'))
        ctx.kernel.syncFile(7, 'log')
        ctx.send('c1', { type: 'datagram', n: 1 })
      },
    }
    const reader = hosted('c1', {})
    const { machine } = reader
    const world = worldOf([
      hosted('n1', writer, order),
      { ...reader, machine: () => ({ ...machine(), onMessage: () => void order.push('message') }) },
    ])
    world.run(100)
    expect(order).toEqual(['message', 'synced 7'])
  })
})
