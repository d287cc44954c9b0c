import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { InjectedLinkFaults } from '../../runner/chaos/servers/injected-link-faults.ts'
import { hostMachine, type HostedMachine } from '../../runtime/host/host-machine.ts'
import { reservePorts } from '../support/ports.ts'
import type { Address, AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { machineOf, words, type Handlers, type Stage } from './stage.ts'
import { fork, type ChildProcess } from '../support/child-process.ts'

/** A generous timeout. No test depends on actual durations. */
const LONGEST_MS = 20_000
/** Longer than any timer that a test expects not to fire. */
const MARKER_DELAY_MS = 50
const MARKER = { type: 'local', n: -1 } as const
const STILL = { latencyMs: [0, 0], loss: 0, duplication: 0 } as const

interface Player {
  readonly id: NodeId
  readonly handlers: Handlers
  readonly heard: string[]
  /** Undefined for a node in a separate process. */
  readonly links: InjectedLinkFaults | undefined
  incarnation: number
  node: HostedMachine | undefined
  ended: string | undefined
  onMarker?: () => void
}

/** Real nodes on the loopback interface with disks in a temporary folder, all removed when the test ends. */
export function loopbackStage(fillDisk: () => void = cannotFill): Stage {
  const folder = temporaryFolder()
  const players = new Map<NodeId, Player>()
  let peers: Record<NodeId, Address> = {}
  let child: ChildProcess | undefined
  onTestFinished(async () => {
    await Promise.all([...players.values()].map(({ node }) => node?.kill()))
  })

  const start = async (player: Player): Promise<void> => {
    const { id, handlers, heard, links } = player
    const incarnation = ++player.incarnation
    const node = await hostMachine({
      self: id,
      protocol: handlers.protocol ?? words,
      ...(links === undefined ? {} : { linkFaults: links }),
      peers,
      dataDirectory: join(folder, id),
      machine: () =>
        withMarkers(
          machineOf(handlers, (said) => heard.push(said), incarnation),
          () => player.onMarker?.(),
        ),
    })
    player.node = node
    void keepEnd(player, node)
  }

  /** Starts a node in a separate process. */
  const startApart = (id: NodeId): Promise<void> => {
    const request = { self: id, peers, dataDirectory: join(folder, id) }
    const started = fork(join(import.meta.dirname, 'apart.mjs'), [JSON.stringify(request)])
    child = started
    onTestFinished(() => void started.kill('SIGKILL'))
    const heard: string[] = []
    const handlers = {}
    players.set(id, { id, handlers, links: undefined, heard, incarnation: 1, node: undefined, ended: undefined })
    return new Promise((resolve) => {
      started.on('message', (said) => {
        heard.push(said as string)
        resolve()
      })
    })
  }

  return {
    begin: async (nodes, apart) => {
      const ids = [...Object.keys(nodes), ...(apart === undefined ? [] : [apart])]
      const ports = await reservePorts(ids.length)
      peers = Object.fromEntries(ids.map((id, place) => [id, { host: '127.0.0.1', port: ports[place]! }]))
      if (apart !== undefined) await startApart(apart)
      for (const [id, handlers] of Object.entries(nodes)) {
        const links = new InjectedLinkFaults(id, STILL, independentStream(1, id))
        const player = { id, handlers, links, heard: [], incarnation: 0, node: undefined, ended: undefined }
        players.set(id, player)
        await start(player)
      }
    },
    pause: () => void child!.kill('SIGSTOP'),
    resume: () => void child!.kill('SIGCONT'),
    change: (fault) => {
      const active = fault === undefined ? [] : [{ fault, leftMs: fault.forMs }]
      for (const { links } of players.values()) links?.setActiveFaults(active)
    },
    heard: (id) => players.get(id)!.heard,
    until: async (condition) => {
      const startedMs = performance.now()
      while (!condition()) {
        if (performance.now() - startedMs > LONGEST_MS) {
          const heard = [...players.values()].map((player) => [player.id, player.heard.slice(-20)])
          throw new Error(`it did not come about; heard at the end ${JSON.stringify(heard)}`)
        }
        await new Promise((resolve) => setTimeout(resolve, 2))
      }
    },
    pass: async () => {
      // The first round flushes what each node had pending. In the second, its peers handle it.
      for (let round = 0; round < 2; round++) await Promise.all([...players.values()].map(markerHandled))
    },
    killAndRestart: async (id) => {
      const player = players.get(id)!
      await player.node!.kill()
      await start(player)
    },
    resetStream: (a, b) => void players.get(a)!.node!.resetStream(b),
    fillDisk,
    ended: (id) => players.get(id)!.ended,
  }
}

/** Resolves when the node has exited, or has fired its earlier timers and sent the messages that waited for a sync. */
async function markerHandled(player: Player): Promise<void> {
  const handled = new Promise<void>((resolve) => (player.onMarker = resolve))
  if (player.node?.deliver('test', MARKER) === true) await Promise.race([handled, player.node.ended])
}

/** Passes a marker through the node's timers, disk queue and outputs, unseen by the machine under test. */
function withMarkers(machine: AnyMachine, onMarker: () => void): AnyMachine {
  return {
    ...machine,
    onMessage: (state, ctx, from, message) => {
      if (message.n !== MARKER.n) machine.onMessage?.(state, ctx, from, message)
      else if (from === ctx.self) onMarker()
      else ctx.setTimer('marker', MARKER_DELAY_MS)
    },
    onTimer: (state, ctx, timer) => {
      if (timer !== 'marker') return machine.onTimer?.(state, ctx, timer)
      ctx.disk.sync()
      return ctx.send(ctx.self, MARKER)
    },
  }
}

function cannotFill(): void {
  throw new Error('the test must say how the disk becomes full')
}

async function keepEnd(player: Player, node: HostedMachine): Promise<void> {
  const { how, reason } = await node.ended
  if (how === 'exit' || how === 'failed') player.ended = reason
}
