import {
  always,
  type AlwaysProperty,
  type ClusterView,
  eventually,
  type EventuallyProperty,
  type NodeView,
} from '../../../checks/property.ts'
import { isFullyHealed } from '../../failure-detection/ground-truth.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import { fileKey, isOfSystem } from '../files/version.ts'
import type { Arc, Seen, SearchMessage } from '../messages/messages.ts'
import { searchState } from './search-state.ts'
import type { Search } from '../messages/requests.ts'

interface Write {
  readonly key: string
  readonly path: string
  readonly upload: string
  readonly isDeletion: boolean
  readonly requestedMs: number
  acknowledgedMs: number
}

interface Start {
  readonly incarnation: number
  readonly atMs: number
  /** The ring, or undefined during a change, when complete results need both the old and the new owners. */
  readonly ring: string | undefined
}

/** What the network has delivered so far. */
interface Traffic {
  /** The writes, by upload id. */
  readonly writes: Map<string, Write>
  /** The upload of each write request, by client and request id. */
  readonly requests: Map<string, string>
  /** When each server last started, or came back from a silence. */
  readonly starts: Map<string, Start>
  /** When each server last received a message from another. */
  readonly heardMs: Map<string, number>
  readonly queries: Map<string, Query>
  /** For each server, the searches of clients, by client and request id. Undefined once another may have contributed. */
  readonly ownSearches: Map<string, Map<string, Query | undefined>>
}

interface Query {
  readonly arcs: readonly Arc[]
  readonly startedMs: number
}

/** An arc that ends where it begins goes once around. */
const WHOLE_RING: readonly Arc[] = [['', '']]

/**
 * An eventual search trusts a single replica. A replica that calls its results complete must therefore reflect every
 * write that a client had seen acknowledged before the replica started.
 */
export const catchesUpFirst: AlwaysProperty<Traffic> = catchesUp(
  'a restarted node catches up before it answers searches',
  Infinity,
)

/** The same for a replica that has received nothing from any other for `silenceMs`, as in a partition. */
export function catchesUpAfterSilence(silenceMs: number): AlwaysProperty<Traffic> {
  return catchesUp('a node that was cut off catches up before it answers searches', silenceMs)
}

function catchesUp(name: string, silenceMs: number): AlwaysProperty<Traffic> {
  return always(
    name,
    (view, traffic: Traffic, node) => {
      const storage = searchState(node)?.storage
      const received = view.truth?.received()
      const isRestarted = traffic.starts.get(node.id)?.incarnation !== node.incarnation
      const isFromPeer =
        received?.message !== undefined && received.from !== node.id && traffic.starts.has(received.from)
      const isBack = isFromPeer && view.nowMs - (traffic.heardMs.get(node.id) ?? Infinity) >= silenceMs
      if (storage !== undefined && (isRestarted || isBack)) {
        const ring = storage.inForce.length === 1 ? storage.inForce[0]!.view : undefined
        traffic.starts.set(node.id, { incarnation: node.incarnation, atMs: view.nowMs, ring })
      }
      if (isFromPeer) traffic.heardMs.set(node.id, view.nowMs)
      if (!received?.message) return undefined
      const message = received.message as SearchMessage
      return (
        observeOwnSearch(view, traffic, received.from, node, message) ??
        observe(view, traffic, received.from, node.id, message)
      )
    },
    () => ({
      writes: new Map(),
      requests: new Map(),
      starts: new Map(),
      heardMs: new Map(),
      queries: new Map(),
      ownSearches: new Map(),
    }),
  )
}

function observe(
  view: ClusterView,
  { writes, requests, starts, queries }: Traffic,
  from: string,
  to: string,
  message: SearchMessage,
): string | undefined {
  if (message.type === 'Request' && message.request.type === 'STORE FILE') {
    const { file } = message.request
    // No search shows the system's own records.
    if (isOfSystem(file)) return undefined
    const { path, upload } = file
    requests.set(`${from} ${message.id}`, upload)
    if (!writes.has(upload))
      writes.set(upload, {
        key: fileKey(file),
        path,
        upload,
        isDeletion: file.content === null,
        requestedMs: view.nowMs,
        acknowledgedMs: Infinity,
      })
  } else if (message.type === 'Answer' && message.answer.status === 200) {
    const write = writes.get(requests.get(`${to} ${message.id}`) ?? '')
    if (write?.acknowledgedMs === Infinity) write.acknowledgedMs = view.nowMs
  } else if ((message.type === 'Look' || message.type === 'Rank') && trustsOneReplicaForAll(message.search)) {
    const { ring, atMs } = starts.get(to)!
    const query = `${from} ${to} ${message.id} ${message.part} ${message.view}`
    if (ring === message.view && !queries.has(query)) queries.set(query, { arcs: message.arcs, startedMs: atMs })
  } else if (message.type === 'Seen' && message.isWhole) {
    const query = queries.get(`${to} ${from} ${message.id} ${message.part} ${message.view}`)
    return query && staleness(view, writes, from, query, message.hits)
  }
  return undefined
}

/** Whether a search takes one replica's word, and may see every file. */
function trustsOneReplicaForAll({ isThorough, within }: Search): boolean {
  return isThorough === false && within === undefined
}

/** A server that stores the whole ring answers a client without asking any other. */
function observeOwnSearch(
  view: ClusterView,
  { writes, starts, ownSearches }: Traffic,
  from: string,
  node: NodeView,
  message: SearchMessage,
): string | undefined {
  if (message.type === 'Request' && message.request.type === 'SEARCH' && trustsOneReplicaForAll(message.request)) {
    const start = starts.get(node.id)
    if (start === undefined || start.ring !== searchState(node)?.storage.history.view) return undefined
    const searches = ownSearches.get(node.id) ?? new Map<string, Query | undefined>()
    const key = `${from} ${message.id}`
    if (!searches.has(key)) searches.set(key, { arcs: WHOLE_RING, startedMs: start.atMs })
    ownSearches.set(node.id, searches)
  } else if (message.type === 'Seen') {
    // The keys stay, so that a duplicate of a request does not make a merged answer look like the server's own.
    const searches = ownSearches.get(node.id)
    for (const key of searches?.keys() ?? []) searches!.set(key, undefined)
  } else if (message.type === 'Answer' && message.answer.isWhole === true) {
    const query = ownSearches.get(from)?.get(`${node.id} ${message.id}`)
    return query && staleness(view, writes, from, query, message.answer.hits ?? [])
  }
  return undefined
}

function staleness(
  view: ClusterView,
  writes: Traffic['writes'],
  server: string,
  { arcs, startedMs }: Query,
  hits: Seen['hits'],
): string | undefined {
  if (view.nodes.some(({ role, diskHarmed }) => role === 'server' && diskHarmed === true)) return undefined
  const all = [...writes.values()]
  const missed = all.find(
    (write) => write.acknowledgedMs < startedMs && covers(arcs, sha1OfText(write.key)) && !reflects(hits, write, all),
  )
  return (
    missed && `${server} answered a search without a change to ${missed.path} that was acknowledged before it started`
  )
}

function covers(arcs: readonly Arc[], position: string): boolean {
  return arcs.some(([after, last]) =>
    after < last ? position > after && position <= last : position > after || position <= last,
  )
}

/** Whether the results show this write, or one that may have replaced it. */
function reflects(hits: Seen['hits'], write: Write, all: readonly Write[]): boolean {
  const shown = hits.find((hit) => fileKey(hit) === write.key)?.upload
  return all.some(
    (other) =>
      other.key === write.key &&
      other.acknowledgedMs >= write.requestedMs &&
      shown === (other.isDeletion ? undefined : other.upload),
  )
}

export const catchUpEnds: EventuallyProperty = eventually('every node that reaches a quorum catches up', (view) => {
  const waiting = view.nodes.find((node) => {
    const state = searchState(node)
    return (
      state?.catchUp.isDone === false &&
      state.storage.inForce.length > 0 &&
      (state.catchUp.hasQuorum || isFullyHealed(view))
    )
  })
  return waiting && `${waiting.id} is still catching up`
})
