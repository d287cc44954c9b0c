import {
  always,
  type AlwaysProperty,
  type ClusterView,
  eventually,
  type EventuallyProperty,
} from '../../../checks/property.ts'
import { isFullyHealed } from '../../failure-detection/ground-truth.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import { fileKey } from '../files/version.ts'
import type { Arc, Seen, SearchMessage } from '../messages/messages.ts'
import { searchState } from './search-state.ts'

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
  readonly starts: Map<string, Start>
  readonly queries: Map<string, { readonly arcs: readonly Arc[]; readonly startedMs: number }>
}

/**
 * An eventual search trusts a single replica. A replica that calls its results complete must therefore reflect every
 * write that a client had seen acknowledged before the replica started.
 */
export const catchesUpFirst: AlwaysProperty<Traffic> = always(
  'a restarted node catches up before it answers searches',
  (view, traffic: Traffic, node) => {
    const storage = searchState(node)?.storage
    if (storage !== undefined && traffic.starts.get(node.id)?.incarnation !== node.incarnation) {
      const ring = storage.inForce.length === 1 ? storage.inForce[0]!.view : undefined
      traffic.starts.set(node.id, { incarnation: node.incarnation, atMs: view.nowMs, ring })
    }
    const received = view.truth?.received()
    return received?.message && observe(view, traffic, received.from, node.id, received.message as SearchMessage)
  },
  () => ({ writes: new Map(), requests: new Map(), starts: new Map(), queries: new Map() }),
)

function observe(
  view: ClusterView,
  { writes, requests, starts, queries }: Traffic,
  from: string,
  to: string,
  message: SearchMessage,
): string | undefined {
  if (message.type === 'Request' && message.request.type === 'STORE FILE') {
    const { file } = message.request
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
  } else if (message.type === 'Look' && message.search.isThorough === false) {
    const { ring, atMs } = starts.get(to)!
    const query = `${from} ${to} ${message.id} ${message.part} ${message.view}`
    if (ring === message.view && !queries.has(query)) queries.set(query, { arcs: message.arcs, startedMs: atMs })
  } else if (message.type === 'Seen' && message.isWhole) {
    const query = queries.get(`${to} ${from} ${message.id} ${message.part} ${message.view}`)
    if (query === undefined || view.nodes.some(({ role, diskHarmed }) => role === 'server' && diskHarmed === true))
      return undefined
    const all = [...writes.values()]
    const missed = all.find(
      (write) =>
        write.acknowledgedMs < query.startedMs &&
        covers(query.arcs, sha1OfText(write.key)) &&
        !reflects(message, write, all),
    )
    return (
      missed && `${from} answered a search without a change to ${missed.path} that was acknowledged before it started`
    )
  }
  return undefined
}

function covers(arcs: readonly Arc[], position: string): boolean {
  return arcs.some(([after, last]) =>
    after < last ? position > after && position <= last : position > after || position <= last,
  )
}

/** Whether the results show this write, or one that may have replaced it. */
function reflects({ hits }: Seen, write: Write, all: readonly Write[]): boolean {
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
      state?.catchUp?.isDone === false &&
      state.storage.inForce.length > 0 &&
      (state.catchUp.hasQuorum || isFullyHealed(view))
    )
  })
  return waiting && `${waiting.id} is still catching up`
})
