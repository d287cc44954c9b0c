import { LEFT_RING } from '../../nodes/dht/membership/join-and-leave.ts'
import {
  SEARCH_PROTOCOL,
  searchGatewayOptions,
  searchNodeOptions,
  type SearchParameters,
} from '../../nodes/deployments/distrisearch.ts'
import { majorityQuorums, RING_LIMITS } from '../../nodes/deployments/ring.ts'
import { MAX_VOTERS } from '../../nodes/distrisearch/control/group.ts'
import { searchGateway } from '../../nodes/distrisearch/gateway/gateway.ts'
import { searchNode } from '../../nodes/distrisearch/node.ts'
import { formatServer } from '../../nodes/raft/storage/persistence.ts'
import { embedFiles } from '../../sim/machine/embed.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import { plural } from '../../reports/text/words.ts'
import { type OpenSystem, ringInputOf } from '../ring/system.ts'
import { searchAccess } from './access/operator.ts'
import { searchClient } from './client/commands.ts'
import { coordinatorAt, namesAt } from './client/coordinator.ts'
import { searchEdge } from './edge.ts'
import { defaultSearchParameters, searchParametersSchema } from './parameters.ts'
import { hasWatched, keepsEarlierName } from './agent/watched-folders.ts'
import { ringMembers } from '../ring/ring-members.ts'
import { JOURNAL_PATH } from '../../nodes/dht/state/persistence.ts'
import type { SearchNodeState } from '../../nodes/distrisearch/state/state.ts'
import { RingMembership } from '../ring/membership.ts'
import { SEARCH_PANELS } from './panels.ts'
import { isPrivateFolder } from './watching/private-folders.ts'
import { searchCheckpoints } from './checkpoints.ts'
import { defineSystem } from '../../nodes/system/define-system.ts'
import type { Role, System } from '../../nodes/system/system.ts'

/** Replicated file storage with full-text search and dynamic membership. Nodes and clients share one port. */
export const distriSearchSystem: OpenSystem<SearchParameters> = {
  name: 'distrisearch',
  definition: define((options) => searchNode(options)),
  membership: new RingMembership(),
  scheme: 'https',
  defaultClients: 0,
  membersIn: (state) => {
    // A gateway has no storage.
    const { storage } = state as Partial<SearchNodeState>
    return storage === undefined ? [] : ringMembers(storage)
  },
  journalPath: `storage/${JOURNAL_PATH}`,
  http: searchEdge,
  client: searchClient,
  access: searchAccess,
  watching: { hasWatched, isPrivate: isPrivateFolder },
  checkpoints: searchCheckpoints,
  panels: SEARCH_PANELS,
  hasRoles: true,
  electorate: { most: MAX_VOTERS, disk: (self) => embedFiles('control', formatServer(self)) },
  coordinatorAt,
  names: { isConfigurable: (dataDirectory) => !keepsEarlierName(dataDirectory), knownAt: namesAt },
  limits: RING_LIMITS,
  replicated: majorityQuorums,
  replicasOf: ({ REPLICAS }) => REPLICAS,
  withBugs: async () => {
    const { searchBugs, searchNodeWithBug } = await import('../../nodes/distrisearch/bugs/index.ts')
    return {
      ...distriSearchSystem,
      bugs: searchBugs.map(({ id }) => id),
      definition: define((options, bug) => searchNodeWithBug({ ...options, bug })),
    }
  },
  headline: (event, detail) => {
    switch (event) {
      case 'storage/is member':
        return 'is a member of the ring'
      case 'storage/is leaving':
        return 'is leaving and handing over its data'
      case 'storage/is gone':
        return 'has left the ring'
      case 'coordinates':
        return `coordinates, with token ${(detail as { readonly token: number }).token}`
      case 'replaces the copies of a node':
        return `replaces the copies of ${(detail as { readonly node: string }).node}, which stays down`
      case 'returns after its copies were replaced':
        return event
      case 'folder/watches':
        return `watches ${(detail as { readonly folder: string }).folder}`
      case 'folder/has stored':
        return storedInWords(detail as ScanSummary)
      case 'folder/key was stored':
      case 'folder/watching': {
        const { path, problem } = detail as { readonly path: string; readonly problem: string }
        return `${path}: ${problem}`
      }
      default:
        return undefined
    }
  },
  sentence: () => undefined,
  // These occur several times per file or search.
  isLeftOut: (event) => event === 'storage/forwarding' || event === 'looks',
  hasJoined: (event) => ['storage/is member', 'storage/is leaving', 'knows the nodes'].includes(event),
  hasLeft: (reason) => reason === LEFT_RING,
}

type ScanSummary = Readonly<Record<'files' | 'seconds' | 'problems' | 'skipped', number>>

function storedInWords({ files, seconds, problems, skipped }: ScanSummary): string {
  return [
    `has stored the ${plural(files, 'file')} of its folder, after ${plural(seconds, 'second')}`,
    ...(skipped > 0 ? [`${skipped} skipped (see above)`] : []),
    ...(problems > 0 ? [`${problems} not fully searchable (see petrel client distrisearch problems)`] : []),
  ].join('; ')
}

type CreateNode = (options: ReturnType<typeof searchNodeOptions>, bug: string | undefined) => AnyMachine

/** Transfers, accounts and watched folders are async code, so they are services beside these machines. */
function define(create: CreateNode): System<SearchParameters> {
  const storing: Role<SearchParameters>['machine'] = (setup) => create(searchNodeOptions(ringInputOf(setup)), setup.bug)
  return defineSystem({
    name: 'distrisearch',
    about: 'replicated file storage with full-text search',
    protocol: SEARCH_PROTOCOL,
    parameters: searchParametersSchema,
    defaultParameters: defaultSearchParameters,
    roles: {
      hybrid: { count: 3, machine: storing },
      // Nodes of these roles join by themselves, with --role.
      worker: { count: 0, machine: storing },
      gateway: { count: 0, machine: (setup) => searchGateway(searchGatewayOptions(ringInputOf(setup))) },
    },
  })
}
