import type { Operation } from '../../../checks/history.ts'
import type { ClusterView } from '../../../checks/property.ts'
import type { DhtInput } from '../../../nodes/dht/client.ts'
import type { DhtOptions } from '../../../nodes/dht/state/dht.ts'
import { foundedDisks } from '../../../nodes/dht/membership/founding.ts'
import { dhtInvariants } from '../../../nodes/dht/properties/invariants.ts'
import { positionOf } from '../../../nodes/dht/state/items.ts'
import { noGhosts, replicasEqual, ringsAgree } from '../../../nodes/dht/properties/liveness.ts'
import type { DhtMessage } from '../../../nodes/dht/messages/messages.ts'
import { dhtProtocol } from '../../../nodes/dht/messages/protocol.ts'
import type { Answer, Context, DhtRequest } from '../../../nodes/dht/messages/requests.ts'
import { nothingLost, readsAreTrue, seesWrites } from '../../../nodes/dht/properties/sees-writes.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import { ownersAt } from '../../../nodes/ring/ring.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import type { Command } from '../../support/transcript.ts'
import { TranscriptWorld } from '../../support/transcript-world.ts'
import { DhtWords } from './dht-words.ts'
import { dhtNodeWithBug } from '../../../nodes/dht/bugs/index.ts'

/** The result of a read, or the number of attempts of a write. */
type DhtOutput = { readonly values: readonly string[]; readonly isComplete: boolean } | { readonly attempts: number }

/** Periodic timers are so long that they fire only when the transcript says so. */
const SLOW: Partial<DhtOptions> = {
  joinsAtStart: false,
  exitsWhenGone: false,
  tokens: 1,
  gossipEveryMs: 1e7,
  choresEveryMs: 1e7,
  repairEveryMs: 1e7,
  suspectAfterMs: 10_000,
  retryMs: 1_000,
  requestTimeoutMs: 5_000,
}

/** Datagrams avoid connection events. Each message waits until the transcript delivers it. */
const protocol = Object.fromEntries(
  Object.entries(dhtProtocol()).map(([type, declared]) => [type, { ...declared, transport: 'datagram' }]),
) as Protocol<DhtMessage>

/** A client's state for a key, from its last read. */
interface Seen {
  readonly values: readonly string[]
  readonly context: Context
}

interface Asked {
  readonly operation: Operation<DhtInput, DhtOutput>
  readonly client: string
}

/**
 * Interprets DHT transcripts. It adds these commands to those of `TranscriptWorld`:
 *
 *     table n1 n2 n3 spare=n4 replicas=2   starts a settled ring, with spare non-members; accepts `dhtNode` options,
 *                                          `bug`, `seeds`, `seed`, and `founding`, which selects the ring layout
 *     ask n1 alice get apple        sends get, put or delete, with the context of the client's last read
 *     ask n1 alice set apple red    overwrites all current values
 *     ask n4 admin join             sends join or leave; `remove n4` and `add n4` act on another node
 *     owners apple                  prints the key's owners as each node sees them
 *     places apple                  prints the ring positions of the tokens and the key
 *     items                         prints what each node stores
 *     judge                         checks the client history and the current node states
 *     judge answers                 checks only the client history, for a ring that has not converged yet
 */
export class DhtTranscript {
  private world: TranscriptWorld | undefined
  private words = new DhtWords()
  private history: Operation<DhtInput, DhtOutput>[] = []
  private readonly asked = new Map<number, Asked>()
  private readonly seen = new Map<string, Seen>()
  private replicas = 3

  interpret(command: Command): readonly string[] {
    const { name, words, options } = command
    if (name === 'table') return this.begin(words, options)
    const { world } = this
    if (world === undefined) throw new Error('first say which nodes there are')
    switch (name) {
      case 'ask':
        return this.ask(world, words)
      case 'owners':
        return this.perNode(world, (state) => this.ownersOf(state, words[0] ?? ''))
      case 'places':
        return this.places(world, words)
      case 'items':
        return this.perNode(world, (state) => this.words.itemsOf(state))
      case 'judge':
        return this.judge(world, words[0] === 'answers')
    }
    const output = world.execute(command)
    if (output === undefined) throw new Error(`there is no command "${name}"`)
    return output
  }

  private begin(founders: readonly string[], options: ReadonlyMap<string, string>): readonly string[] {
    const { spare = '', seeds = 'n1', seed = '1', founding = '0', bug, ...numbers } = Object.fromEntries(options)
    const given = Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, Number(value)]))
    const configuration = { ...SLOW, ...given, seeds: seeds.split(','), bug }
    this.replicas = configuration.replicas ?? 3
    this.words = new DhtWords()
    this.history = []
    this.asked.clear()
    this.seen.clear()
    const disks = foundedDisks(founders, configuration.tokens ?? 1, Number(founding))
    const nodes = [...founders, ...(spare === '' ? [] : spare.split(','))].map((id) => ({
      id,
      role: 'server',
      machine: () => dhtNodeWithBug(configuration),
      ...(disks.has(id) ? { disk: disks.get(id)! } : {}),
    }))
    const output = (_client: string, message: Tagged): void => this.onAnswer(message)
    this.world = new TranscriptWorld(
      { seed: Number(seed), protocol, nodes },
      this.words as never,
      dhtInvariants,
      output,
    )
    const begun = this.world.tell()
    // Run one gossip timer on each founder, so that it suspects no other member at the start.
    for (const id of founders) this.world.execute({ name: 'fire', words: [id, 'gossip'], options: new Map() })
    if (founders.length > 1) this.world.execute({ name: 'drop', words: [], options: new Map() })
    this.world.tell()
    return begun
  }

  /** `ask n1 alice put apple red`. */
  private ask(world: TranscriptWorld, words: readonly string[]): readonly string[] {
    const [server = '', client = '', action = '', subject = '', value = ''] = words
    const id = this.asked.size
    const { input, request } = this.wish(world, client, action, subject === '' ? server : subject, value)
    const operation: Operation<DhtInput, DhtOutput> = {
      id,
      process: client,
      input,
      invokedAtMs: world.world.nowMs,
      returnedAtMs: Infinity,
      outcome: 'info',
    }
    this.history.push(operation)
    this.asked.set(id, { operation, client })
    const message: DhtMessage = { type: 'Request', id, request }
    world.ask(client, server, message)
    return world.tell()
  }

  private wish(
    world: TranscriptWorld,
    client: string,
    action: string,
    subject: string,
    value: string,
  ): { readonly input: DhtInput; readonly request: DhtRequest } {
    const { values, context } = this.seen.get(`${client} ${subject}`) ?? { values: [], context: [] }
    if (['get', 'put', 'set', 'delete'].includes(action)) this.words.meetKey(positionOf(subject), subject)
    switch (action) {
      case 'get':
        return { input: { action, key: subject }, request: { type: 'GET', key: subject } }
      case 'put':
        return {
          input: { action, key: subject, value, saw: values },
          request: { type: 'PUT', key: subject, value, context },
        }
      case 'set':
        return {
          input: { action: 'put', key: subject, value, saw: null },
          request: { type: 'PUT', key: subject, value },
        }
      case 'delete':
        return { input: { action, key: subject, saw: values }, request: { type: 'DELETE', key: subject, context } }
      case 'join':
        return { input: { action, node: subject }, request: { type: 'JOIN' } }
      case 'leave':
        return { input: { action, node: subject }, request: { type: 'SHUTDOWN' } }
      case 'remove':
        return { input: { action, node: subject }, request: { type: 'REMOVE', nodeId: subject } }
      case 'add':
        return { input: { action, node: subject }, request: { type: 'ADD', member: memberAt(world, subject) } }
    }
    throw new Error(`nobody can ask a node to "${action}"`)
  }

  private onAnswer(message: Tagged): void {
    const { id, answer } = message as unknown as { id: number; answer: Answer }
    const { operation, client } = this.asked.get(id)!
    const { input } = operation
    if (answer.status === 503) return
    operation.returnedAtMs = this.world!.world.nowMs
    operation.outcome = answer.status === 200 || answer.status === 404 ? 'ok' : 'fail'
    if (input.action !== 'get') {
      operation.output = { attempts: 1 }
      return
    }
    const { values = [], context = [], isComplete = false } = answer
    operation.output = { values, isComplete }
    this.seen.set(`${client} ${input.key}`, { values, context })
  }

  private ownersOf({ history }: DhtState, key: string): string {
    const ids = ownersAt(history.ring, positionOf(key), this.replicas)
    return ids.map((id) => this.words.member(id)).join(' ')
  }

  /** Lists the leading digits of each position, in ring order. */
  private places(world: TranscriptWorld, keys: readonly string[]): readonly string[] {
    const { history } = world.servers.find(({ up }) => up)!.state as DhtState
    const tokens = history.ring.map(({ position, owner }) => `${position.slice(0, 4)} ${this.words.member(owner)}`)
    return [...tokens, ...keys.map((key) => `${positionOf(key).slice(0, 4)} ${key}`)].sort()
  }

  private perNode(world: TranscriptWorld, inWords: (state: DhtState) => string): readonly string[] {
    return world.servers.map(({ id, up, state }) => `${id}: ${up ? inWords(state as DhtState) : 'down'}`)
  }

  private judge({ world }: TranscriptWorld, answersOnly: boolean): readonly string[] {
    const view: ClusterView = { nowMs: world.nowMs, nodes: world.nodes, node: (id) => world.find(id) }
    const wrong: string[] = []
    for (const property of answersOnly ? [] : [ringsAgree, noGhosts, replicasEqual]) {
      const why = property.check(view, this.history, undefined)
      if (why !== undefined) wrong.push(`BROKEN, ${property.name}: ${why}`)
    }
    for (const property of [seesWrites, readsAreTrue, nothingLost]) {
      const verdict = property.check(this.history, view)
      if (verdict.verdict !== 'violated') continue
      for (const { summary } of verdict.violations) wrong.push(`BROKEN, ${property.name}: ${summary}`)
    }
    return wrong.length === 0 ? ['all is well'] : wrong
  }
}

/** Looks up a member in the membership history, as an administrator would. */
function memberAt(world: TranscriptWorld, uri: string): Extract<DhtRequest, { type: 'ADD' }>['member'] {
  const events = world.servers.flatMap(({ state }) => (state as DhtState | undefined)?.history.events ?? [])
  const known = [...events].reverse().find(({ member }) => member.uri === uri)
  if (known === undefined) throw new Error(`nobody knows ${uri}`)
  return known.member
}
