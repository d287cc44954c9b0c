import { foundedDisks } from '../../nodes/dht/membership/founding.ts'
import { distriSearchProtocol } from '../../nodes/distrisearch/messages/protocol.ts'
import { searchNode } from '../../nodes/distrisearch/node.ts'
import { formatServer } from '../../nodes/raft/storage/persistence.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { embedFiles } from '../../sim/machine/embed.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { World } from '../../sim/world.ts'
import type { SearchNodeState } from '../../nodes/distrisearch/state/state.ts'
import { median } from '../measure.ts'

const SIZES = [10, 30, 100]
const TOKENS = [1, 2, 8]
const SEARCHES = 20
const SEARCH_EVERY_MS = 50
/** Time for the nodes to discover each other and fill the registry. */
const QUIET_MS = 6_000
/** Idle traffic is measured during this last part of the quiet period. */
const IDLE_MS = 2_000
const FILES = 1_000
const STORE_EVERY_MS = 2
/** Ample time for a joining node to fetch its records. */
const JOIN_MS = 60_000

interface Growth {
  /** The number of nodes involved in a search, including the coordinator. */
  readonly nodesAsked: number
  readonly searchMs: number
  /** The message rate of one node without client requests. */
  readonly idleMessagesPerSecond: number
}

interface AskerState {
  asked: number
  askedMs: number
  readonly tookMs: number[]
}

/** A settled ring with three replicas per file, on lossless links with 1 to 2 ms latency. */
function ringOf(size: number, tokens: number, client: AnyMachine): World {
  const ids = idsOf(size)
  const disks = foundedDisks(ids, tokens, size)
  return new World({
    seed: size,
    protocol: distriSearchProtocol(),
    network: { latencyMs: [1, 2], loss: 0, duplication: 0 },
    nodes: [
      ...ids.map((id) => ({
        id,
        role: 'server',
        machine: () => searchNode(configurationOf(size, tokens)),
        disk: new Map([
          ...embedFiles('storage', disks.get(id)!),
          ...(ids.indexOf(id) < VOTERS ? embedFiles('control', formatServer(id)) : []),
        ]),
      })),
      { id: 'client', role: 'client', machine: () => client },
    ],
  })
}

const VOTERS = 5

function idsOf(size: number): readonly string[] {
  return Array.from({ length: size }, (_, place) => `n${place + 1}`)
}

function configurationOf(size: number, tokens: number): Parameters<typeof searchNode>[0] {
  const ids = idsOf(size)
  return { storage: { seeds: ids.slice(0, 2), tokens }, control: { voters: ids.slice(0, VOTERS) } }
}

function growthOf(size: number, tokens: number): Growth {
  const world = ringOf(size, tokens, searcher(idsOf(size)))
  let looks = 0
  world.rule(({ message }) => {
    if (message.type === 'Look') looks++
    return 'pass'
  })
  world.run(QUIET_MS - IDLE_MS)
  const before = world.messages
  world.run(QUIET_MS - 1)
  const idle = world.messages - before
  looks = 0
  world.run(QUIET_MS + SEARCH_EVERY_MS * (SEARCHES + 10))
  const { tookMs } = world.state<AskerState>('client')!
  if (tookMs.length < SEARCHES)
    throw new Error(`of ${SEARCHES} searches only ${tookMs.length} returned complete results`)
  return {
    nodesAsked: 1 + looks / SEARCHES,
    searchMs: median(tookMs),
    idleMessagesPerSecond: idle / size / (IDLE_MS / 1_000),
  }
}

/** Periodically searches through a random node and records the latency of complete results. */
function searcher(ids: readonly string[]): AnyMachine {
  return {
    start: (ctx): AskerState => {
      ctx.setTimer('ask', QUIET_MS)
      return { asked: 0, askedMs: 0, tookMs: [] }
    },
    onMessage: (state: AskerState, ctx, _from, message) => {
      if (message.answer?.isWhole === true) state.tookMs.push(ctx.now - state.askedMs)
    },
    onTimer: (state: AskerState, ctx) => {
      const request = { type: 'SEARCH', words: 'petrel', limit: 10 }
      ctx.send(ctx.random.pick(ids), { type: 'Request', id: state.asked++, request })
      state.askedMs = ctx.now
      if (state.asked < SEARCHES) ctx.setTimer('ask', SEARCH_EVERY_MS)
    },
  }
}

/** The fraction of all records that moves to a joining node. */
function shareMoved(size: number, tokens: number): number {
  const world = ringOf(size, tokens, uploader(idsOf(size)))
  world.run(QUIET_MS + FILES * STORE_EVERY_MS + 2_000)
  const held = heldBy(world, idsOf(size))
  if (held < 3 * FILES) throw new Error(`of ${FILES} files only ${held} records are held`)
  const joining = `n${size + 1}`
  world.spawn({ id: joining, role: 'server', machine: () => searchNode(configurationOf(size, tokens)) })
  const hasAll = (): boolean => {
    const storage = world.state<SearchNodeState>(joining)?.storage
    return storage !== undefined && storage.history.members.size > size && storage.synced === storage.history.view
  }
  world.run(world.nowMs + JOIN_MS, hasAll)
  if (!hasAll()) throw new Error(`${joining} lacks some of its records`)
  return heldBy(world, [joining]) / held
}

function heldBy(world: World, ids: readonly string[]): number {
  return ids.reduce((sum, id) => sum + world.state<SearchNodeState>(id)!.storage.items.size, 0)
}

/** Stores small files that consist only of their indexed text. */
function uploader(ids: readonly string[]): AnyMachine {
  return {
    start: (ctx) => {
      ctx.setTimer('store', QUIET_MS)
      return { stored: 0 }
    },
    onMessage: () => {},
    onTimer: (state: { stored: number }, ctx) => {
      const id = state.stored++
      const content = {
        type: 'txt',
        sizeBytes: 6,
        modifiedMs: 0,
        hash: id.toString(16).padStart(64, '0'),
        pieces: [],
        pieceBytes: 1,
        text: 'petrel',
      }
      const file = { node: 'bench', path: `${id}.txt`, revision: 1, upload: `upload ${id}`, content }
      ctx.send(ctx.random.pick(ids), { type: 'Request', id, request: { type: 'STORE FILE', file } })
      if (state.stored < FILES) ctx.setTimer('store', STORE_EVERY_MS)
    },
  }
}

/** Measures how search cost, idle traffic and data movement scale with the number of nodes. */
export function distriSearchGrowth(): readonly Figure[] {
  const figure = (name: string, value: number, unit: string): Figure => ({ name: `distrisearch-${name}`, value, unit })
  return SIZES.flatMap((size) => [
    ...TOKENS.flatMap((tokens) => {
      const { nodesAsked, searchMs, idleMessagesPerSecond } = growthOf(size, tokens)
      const at = `${size}/${tokens}`
      return [
        figure(`asked-${at}`, nodesAsked, `nodes per search, of ${size} with ${tokens} tokens each`),
        figure(`latency-${at}`, searchMs, 'simulated ms per search, with links of 1 to 2 ms'),
        figure(`idle-${at}`, idleMessagesPerSecond, 'messages/s per idle node'),
      ]
    }),
    figure(`moved-${size}`, 100 * shareMoved(size, 8), '% of all records that move to a node that joins'),
  ])
}
