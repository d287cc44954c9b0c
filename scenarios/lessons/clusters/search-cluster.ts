import type { History } from '../../../checks/history.ts'
import { counted } from '../../../checks/plain.ts'
import { inHistory, type Property } from '../../../checks/property.ts'
import type { NodeSpec, ScenarioInput, Topology } from '../../../explore/scenario/scenario.ts'
import type { Lesson } from '../../../explore/session/lesson.ts'
import { foundedDisks } from '../../../nodes/dht/membership/founding.ts'
import type { Item } from '../../../nodes/dht/messages/messages.ts'
import type { DhtOptions } from '../../../nodes/dht/state/dht.ts'
import { searchNodeWithBug } from '../../../nodes/distrisearch/bugs/index.ts'
import { searchClient, type SearchClientState } from '../../../nodes/distrisearch/client/client.ts'
import type { SearchInput, SearchOperation } from '../../../nodes/distrisearch/client/operations.ts'
import { isFileKey, latestOf } from '../../../nodes/distrisearch/files/version.ts'
import { distriSearchProtocol } from '../../../nodes/distrisearch/messages/protocol.ts'
import type { SearchNodeMessage, SearchNodeState } from '../../../nodes/distrisearch/state/state.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { valuesOf } from '../../../nodes/versions/siblings.ts'
import type { TraceEvent } from '../../../sim/events/trace.ts'
import { embedFiles } from '../../../sim/machine/embed.ts'
import { searchNodeWords } from '../../summaries/distrisearch.ts'
import { type LessonRun, names, oneRun } from './one-run.ts'

/** Lesson options for DistriSearch. Its clients may upload and search. */
export interface SearchCluster extends Omit<LessonRun<SearchInput>, 'clients'> {
  /** The server that each client talks to. */
  readonly entries: readonly string[]
  /** The variants by name. The lesson starts with the first. */
  readonly variants: { readonly [name: string]: BugOption & { readonly storage?: Partial<DhtOptions> } }
}

/** Keeps background traffic low, so that the lesson's events stand out. */
const QUIET: Partial<DhtOptions> = {
  exitsWhenGone: false,
  tokens: 1,
  gossipEveryMs: 300,
  suspectAfterMs: 1_000,
  choresEveryMs: 200,
  repairEveryMs: 500,
  requestTimeoutMs: 300,
}
const CONTROL_TIMES = { heartbeatMs: 300, electionTimeoutMs: [600, 1_200] } as const

/** Builds a lesson run with DistriSearch nodes n1, n2, … that catch up after an absence, as deployed ones do. */
export function searchCluster(
  cluster: SearchCluster,
): Required<Pick<Lesson, 'scenario' | 'plan' | 'nodeWords' | 'eventWords'>> {
  const { entries, variants } = cluster
  const servers = names('n', cluster.servers)
  const [first] = Object.keys(variants)
  const topology = ({ settings, operations }: ScenarioInput): Topology => {
    const { bug, storage: changes } = variants[settings.bug ?? first!]!
    const storage = { ...QUIET, seeds: servers.slice(0, 1), ...changes }
    const control = { voters: servers, ...CONTROL_TIMES }
    const disks = foundedDisks(servers, storage.tokens!, 0)
    const server = (id: string): NodeSpec => ({
      id,
      role: 'server',
      machine: () => searchNodeWithBug({ storage, control, rosterEveryMs: 300, bug }),
      disk: new Map([...embedFiles('storage', disks.get(id)!), ...embedFiles('control', formatServer(id))]),
    })
    const client = (entry: string, index: number): NodeSpec => {
      const own = operations.filter((one) => one.client === index) as unknown as readonly SearchOperation[]
      const options = { servers: [entry], operations: own, serverTimeoutMs: 1_000, timeToRetryMs: 2_000 }
      return { id: `c${index + 1}`, role: 'client', machine: () => searchClient(options) }
    }
    return { protocol: distriSearchProtocol('datagram'), nodes: [...servers.map(server), ...entries.map(client)] }
  }
  const run = oneRun({ ...cluster, clients: entries.length }, first!, { topology, properties: () => [findsAll] })
  return { ...run, scenario: { ...run.scenario, hiddenState: true }, nodeWords, eventWords }
}

/** Shows the store beside the index, because they can differ. The registry's leader plays no part in a lesson. */
function nodeWords(state: unknown): readonly string[] {
  const node = state as SearchNodeState | SearchClientState
  if (!('storage' in node)) return searchNodeWords(node)
  const stored = [...node.storage.items.values()].filter(({ key }) => isFileKey(key)).length
  return [`${counted(stored, 'file')}, ${node.files.size} indexed`]
}

/** Follows file records and searches, and leaves out chunks, gossip and the registry. */
function eventWords({ kind, label, body, message: number }: TraceEvent): string | undefined {
  if (kind === 'invoke') {
    const input = body as SearchInput
    return 'file' in input ? `${input.action} ${baseName(input.file)}` : input.action
  }
  if (kind === 'return' && label === 'ok') {
    const { files, isWhole } = body as Partial<Found>
    return files === undefined ? 'uploaded' : `${counted(files.length, 'hit')}, ${isWhole ? 'complete' : 'INCOMPLETE'}`
  }
  const message = number === undefined ? undefined : (body as SearchNodeMessage)
  switch (message?.type) {
    case 'Count':
      return 'how many files have the word?'
    case 'Rank':
      return 'any hits?'
    case 'storage/Store':
      return withFile('store', [message.message.item])
    case 'storage/Pulled':
    case 'storage/Handover':
      return withFile('copy of', message.message.items)
    default:
      return undefined
  }
}

function withFile(words: string, items: readonly Item[]): string | undefined {
  const file = items.find(({ key }) => isFileKey(key))
  return file && `${words} ${baseName(latestOf(valuesOf(file.siblings))!.path)}`
}

function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

interface Found {
  readonly files: readonly (readonly [file: string, upload: number])[]
  readonly isWhole: boolean
}

/** An ordinary search asks one replica, so it may miss an upload that is more recent than this. */
const MAX_STALENESS_MS = 1_000

const findsAll: Property = inHistory('a complete search finds every file', (history) => {
  const done = (history as History<SearchInput>).filter(({ outcome }) => outcome === 'ok')
  for (const search of done.filter(({ input }) => input.action === 'search')) {
    const { files, isWhole } = search.output as Found
    const missed = done.find(
      ({ input, returnedAtMs }) =>
        input.action === 'upload' &&
        returnedAtMs + MAX_STALENESS_MS < search.invokedAtMs &&
        !files.some(([file]) => file === input.file),
    )
    if (isWhole && missed !== undefined)
      return { summary: 'T2 was marked complete, but missed the file of T1', operations: [missed.id, search.id] }
  }
  return undefined
})
