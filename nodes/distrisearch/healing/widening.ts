import { isDoubtful } from '../../dht/membership/doubt.ts'
import { push } from '../../dht/membership/gossip.ts'
import { author, othersOf, selfMember } from '../../dht/membership/membership.ts'
import { type WideKeys, wideReplicas } from '../../dht/messages/wide-keys.ts'
import { followUp } from '../../dht/node.ts'
import { ACCESS_NODE, FILE_KEY_PREFIX, fileKey } from '../files/version.ts'
import type { SearchNode } from '../state/search-node.ts'

/** Every request reads access records. Five members then tolerate any two failures, and seven or more any three. */
const ACCESS_KEYS: WideKeys = { prefix: fileKey({ node: ACCESS_NODE, path: '' }), maxReplicas: 7 }
/** One live copy of a chunk is enough for a download, but only a majority of the records can tell that it is current. */
const FILE_KEYS: WideKeys = { prefix: FILE_KEY_PREFIX, maxReplicas: 5 }
/** Fewer copies of a chunk cannot outlast two failures, so more copies of its record would only take memory. */
const MIN_CHUNK_REPLICAS = 3

/** Gives the records more replicas once the ring is large enough. The oldest member does so for all. */
export function widenRecords(node: SearchNode): void {
  const { state, ctx, dht } = node
  const { history, standing, identity } = state.storage
  if (standing !== 'member' && standing !== 'leaving') return
  const [oldestId] = history.members.keys()
  if (oldestId !== identity.id) return
  const missing = missingWideKeys(node)
  const others = othersOf(state.storage)
  // The ring could not settle while a member is down, and checkpoints would have to wait for it.
  if (missing.length === 0 || others.some((member) => isDoubtful(dht, member))) return
  ctx.note('widens the records', { prefixes: missing.map(({ prefix }) => prefix) })
  const events = missing.map((keys) => ['WIDEN', selfMember(dht), keys] as const)
  const otherUris = others.map(({ uri }) => uri)
  author(dht, events)
  push(dht, otherUris)
  followUp(dht, history.view)
}

function missingWideKeys({ state, rules }: SearchNode): readonly WideKeys[] {
  const { history, quorums } = state.storage
  const wanted: WideKeys[] = []
  if (rules.widensAccessRecords) wanted.push(ACCESS_KEYS)
  if (rules.widensFileRecords && quorums.replicas >= MIN_CHUNK_REPLICAS) wanted.push(FILE_KEYS)
  const present = new Set(history.wideKeys?.map(({ prefix }) => prefix))
  return wanted.filter(
    (keys) => !present.has(keys.prefix) && wideReplicas(keys, history.members.size) > quorums.replicas,
  )
}
