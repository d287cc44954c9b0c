import { samePlain } from '../../../checks/plain.ts'
import { always, type AlwaysProperty } from '../../../checks/property.ts'
import type { Change, Document } from '../document.ts'
import type { Message } from '../messages.ts'
import type { ReplicaState } from '../replica.ts'
import { valueOf } from '../types/counter.ts'

/** A set of operations, with one bit for each. */
type Operations = bigint

interface Applied {
  readonly request: number
  readonly bit: Operations
  readonly change: Change
  /** What its replica had seen when it applied the change. */
  readonly after: Operations
}

interface Version {
  readonly document: Document
  readonly seen: Operations
}

interface Replica {
  incarnation: number
  acknowledged: Operations
  /** Newest first, across restarts. */
  readonly versions: Version[]
}

interface Memory {
  /** Newest first. */
  readonly applied: Applied[]
  readonly replicas: Map<string, Replica>
  /** Whether a restart changed a counter's value. The property "no change is lost" then checks for lost increments. */
  isCounterAltered: boolean
}

/**
 * Follows the delivered messages to learn which client operations each replica has seen, and compares its contents with
 * the specification of each data type. None of the merge functions under test is used.
 */
export const contentsMatchHistory: AlwaysProperty<Memory> = always(
  'a replica holds the result of the operations it has seen',
  ({ truth }, memory: Memory, { id, role, state, incarnation }) => {
    if (truth === undefined || state === undefined) return undefined
    const { applied, replicas } = memory
    const received = truth.received()
    const message = received?.message as Message | undefined
    if (message?.type === 'Done')
      replicas.get(received!.from)!.acknowledged |= applied.find(({ request }) => request === message.id)?.bit ?? 0n
    if (role !== 'server') return undefined
    const { document } = state as ReplicaState
    const replica: Replica = replicas.get(id) ?? { incarnation, acknowledged: 0n, versions: [{ document, seen: 0n }] }
    replicas.set(id, replica)
    const [latest] = replica.versions
    let { seen } = latest!
    if (replica.incarnation !== incarnation) {
      replica.incarnation = incarnation
      const recovered = recoveredVersion(memory, replica, document)
      if (recovered === undefined) return `${id} restarted with a document that it never had`
      seen = recovered.seen
      const lost = applied.find(({ bit }) => (replica.acknowledged & ~seen & bit) !== 0n)
      if (lost !== undefined) return `${id} lost an acknowledged ${lost.change.action} in a restart`
    } else if (message?.type === 'Request') {
      const bit = 1n << BigInt(applied.length)
      applied.unshift({ request: message.id, bit, change: message.change, after: seen })
      seen |= bit
    } else if (message?.type === 'Merge') {
      const sent = replicas
        .get(received!.from)!
        .versions.find((version) => samePlain(version.document, message.document))
      if (sent === undefined) return `${received!.from} sent a document that it never had`
      seen |= sent.seen
    }
    if (seen === latest!.seen && samePlain(document, latest!.document)) return undefined
    replica.versions.unshift({ document, seen })
    const wrong = wrongContents(document, seen, memory)
    return wrong === undefined ? undefined : `${id} ${wrong}`
  },
  (): Memory => ({ applied: [], replicas: new Map(), isCounterAltered: false }),
)

function recoveredVersion(
  memory: Memory,
  { versions, acknowledged }: Replica,
  recovered: Document,
): Version | undefined {
  const similar = versions.filter(({ document }) => samePlain({ ...document, likes: recovered.likes }, recovered))
  const exact = similar.find(({ document, seen }) => (acknowledged & ~seen) === 0n && samePlain(document, recovered))
  if (exact === undefined) memory.isCounterAltered = true
  return exact ?? similar[0]
}

function wrongContents(
  { likes, title, tags }: Document,
  seen: Operations,
  { applied, isCounterAltered }: Memory,
): string | undefined {
  let sum = 0
  let overwritten: Operations = 0n
  const titles: string[] = []
  const removed = new Map<string, Operations>()
  const present = new Set<string>()
  for (const { bit, change, after } of applied) {
    if ((seen & bit) === 0n) continue
    if (change.action === 'like') sum += change.by
    else if (change.action === 'rename') {
      // Any of several concurrent renames may win.
      if ((overwritten & bit) === 0n) titles.push(change.title)
      overwritten |= after
    } else if (change.action === 'untag') removed.set(change.tag, (removed.get(change.tag) ?? 0n) | after)
    else if (((removed.get(change.tag) ?? 0n) & bit) === 0n) present.add(change.tag)
  }
  if (valueOf(likes) !== sum && !isCounterAltered)
    return `has ${valueOf(likes)} likes, but the likes it has seen add up to ${sum}`
  if (titles.length === 0 ? title.value !== '' : !titles.includes(title.value))
    return `has the title "${title.value}" instead of "${titles.join('" or "')}"`
  const missing = [...present].find((tag) => !tags.items.has(tag))
  if (missing !== undefined) return `lacks the tag ${missing}, although no removal had seen its latest addition`
  const extra = [...tags.items.keys()].find((tag) => !present.has(tag))
  return extra === undefined ? undefined : `has the tag ${extra}, which was removed or never added`
}
