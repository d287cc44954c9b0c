import { defaultDhtOptions, type DhtOptions } from '../../../nodes/dht/state/dht.ts'
import { foundedDisks } from '../../../nodes/dht/membership/founding.ts'
import type { DhtMessage } from '../../../nodes/dht/messages/messages.ts'
import type { DhtConfiguration } from '../../../nodes/dht/node.ts'
import { dhtProtocol } from '../../../nodes/dht/messages/protocol.ts'
import type { Answer, Context, DhtRequest } from '../../../nodes/dht/messages/requests.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import { ownersAt } from '../../../nodes/ring/ring.ts'
import { sha1OfText } from '../../../nodes/ring/sha1.ts'
import type { AnyMachine, ClientMachine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'
import { dhtNodeWithBug } from '../../../nodes/dht/bugs/index.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'

interface Given {
  readonly bug?: string | undefined
  readonly seed?: number
  readonly nodes: readonly string[]
  /** The nodes that start as members of a settled ring. Default: none. */
  readonly founders?: readonly string[]
  /** Selects the founders' ring positions. */
  readonly ring?: number
  readonly options?: Partial<DhtOptions>
  /** Per-node options, evaluated on every start. */
  readonly optionsOf?: (id: string) => Partial<DhtOptions>
  /** How long each message takes. */
  readonly latencyMs?: number
  /** The keys that the founders start with. */
  readonly keys?: readonly string[]
  /** Lets a test observe each node's machine. */
  readonly wrap?: (machine: AnyMachine) => AnyMachine
}

interface AskerState {
  readonly answers: Map<number, Answer>
}

type Asker = ClientMachine<AskerState, DhtMessage, { readonly type: 'ask'; readonly id: number }>

/**
 * A small simulated DHT with lossless links (5 ms by default) and a client that the test controls. It has no faults
 * unless the test injects them.
 */
export class Table {
  readonly world: World
  private spawned = 0

  constructor(given: Given) {
    const { bug, seed = 1, nodes, founders = [], ring = 0, options = {}, latencyMs = 5 } = given
    const { optionsOf = () => ({}), keys = [], wrap = (machine) => machine } = given
    const disks = foundedDisks(founders, options.tokens ?? 2, ring, { keys, replicas: defaultDhtOptions.replicas })
    this.world = new World({
      seed,
      protocol: dhtProtocol('stream'),
      network: { latencyMs: [latencyMs, latencyMs], loss: 0, duplication: 0 },
      syncMs: [1, 1],
      trace: true,
      nodes: nodes.map((id) => ({
        id,
        role: 'server',
        machine: () => wrap(tableNode(id, { joinsAtStart: founders.length === 0, ...options, ...optionsOf(id), bug })),
        ...(disks.has(id) ? { disk: disks.get(id)! } : {}),
      })),
    })
    this.runFor(0)
  }

  /** Starts one more node, which joins through the seed. */
  join(id: string, options: Partial<DhtOptions> = {}): void {
    this.world.spawn({ id, role: 'server', machine: () => tableNode(id, options) })
  }

  /** The owners of a ring position according to node `id`. */
  ownersOf(id: string, position: string): readonly string[] {
    const { ring, members } = this.state(id).history
    return ownersAt(ring, position, defaultDhtOptions.replicas).map((owner) => members.get(owner)!.uri)
  }

  /** The owners of a key according to node `id`. */
  owners(id: string, key: string): readonly string[] {
    return this.ownersOf(id, sha1OfText(key))
  }

  state(id: string): DhtState {
    return this.world.state<DhtState>(id)!
  }

  runFor(ms: number): void {
    this.world.run(this.world.nowMs + ms)
  }

  /** Sends a request and waits up to `withinMs` for the response. */
  ask(to: string, request: DhtRequest, withinMs = 2_000): Answer {
    const answer = this.begin(to, request)
    const endMs = this.world.nowMs + withinMs
    this.world.run(endMs, () => answer() !== undefined)
    const given = answer()
    if (given === undefined) throw new Error(`${to} did not answer ${request.type}`)
    return given
  }

  /** Sends a request and returns a function that polls for the response. */
  begin(to: string, request: DhtRequest): () => Answer | undefined {
    const id = ++this.spawned
    this.world.spawn({ id: `h${id}`, role: 'outside', machine: () => asker(to, id, request) })
    return () => this.world.state<AskerState>(`h${id}`)?.answers.get(id)
  }

  get(to: string, key: string, withinMs?: number): Answer {
    return this.ask(to, { type: 'GET', key }, withinMs)
  }

  put(to: string, key: string, value: string, context?: Context): Answer {
    return this.ask(to, { type: 'PUT', key, value, ...(context && { context }) })
  }

  /** The sorted keys that a node stores. */
  keysAt(id: string): readonly string[] {
    return [...this.state(id).items.values()].map(({ key }) => key).sort()
  }

  /** The details of a node's notes with this name. */
  notes(id: string, event: string): readonly unknown[] {
    const events = this.world.trace?.events ?? []
    return events.flatMap((one) =>
      one.node === id ? one.notes.filter((note) => note.event === event).map(({ detail }) => detail) : [],
    )
  }
}

/** The first node is everyone's seed, and founds the ring. */
function tableNode(id: string, configuration: DhtConfiguration & BugOption): AnyMachine {
  return dhtNodeWithBug({
    seeds: id === 'n1' ? [] : ['n1'],
    exitsWhenGone: false,
    gossipEveryMs: 100,
    suspectAfterMs: 500,
    choresEveryMs: 50,
    repairEveryMs: 200,
    requestTimeoutMs: 500,
    ...configuration,
  })
}

function asker(to: string, id: number, request: DhtRequest): Asker {
  return {
    start: (ctx) => {
      ctx.send(to, { type: 'Request', id, request })
      return { answers: new Map() }
    },
    onMessage: (state, _ctx, _from, message) => {
      if (message.type === 'Answer') state.answers.set(message.id, message.answer)
    },
    onTimer: () => {},
  }
}
