import { z } from 'zod'
import {
  RAFT_PARAMETERS,
  raftKvOptions,
  raftKvProtocol,
  type RaftParameters,
  SESSION_TTL_MS,
} from '../../nodes/deployments/raft-kv.ts'
import { formatServer } from '../../nodes/raft/storage/persistence.ts'
import { raftServer } from '../../nodes/raft/server.ts'
import { durationSchema, formatDuration } from '../cluster/system/duration.ts'
import { raftKvClient } from './client.ts'
import type { ReplicatedSystem } from '../replicated/system.ts'
import type { ServerInput } from '../fixed/system.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { RAFT_PANELS } from '../replicated/health.ts'
import { ReplicatedMembership } from '../replicated/membership.ts'

const parameters = z
  .strictObject({
    TIME_TO_RETRY: durationSchema,
    SERVER_TIMEOUT: durationSchema,
    HEARTBEAT_TIMEOUT: durationSchema,
    ELECTION_INTERVAL: z.tuple([durationSchema, durationSchema]),
  })
  .refine(({ ELECTION_INTERVAL: [min, max] }) => min <= max, {
    path: ['ELECTION_INTERVAL'],
    message: 'must be [minimum, maximum]',
  })
  .refine(({ HEARTBEAT_TIMEOUT, ELECTION_INTERVAL: [min] }) => 2 * HEARTBEAT_TIMEOUT <= min, {
    path: ['HEARTBEAT_TIMEOUT'],
    message: 'must be at most half the minimum of ELECTION_INTERVAL, or elections will never end',
  })
  .refine(({ SERVER_TIMEOUT, TIME_TO_RETRY }) => SERVER_TIMEOUT <= TIME_TO_RETRY, {
    path: ['SERVER_TIMEOUT'],
    message: 'must not exceed TIME_TO_RETRY, the timeout of the entire request',
  })

/** The dictionary replicated by Raft. */
export const raftKvSystem: ReplicatedSystem<RaftParameters> = {
  name: 'raft-kv',
  about: 'a dictionary replicated by Raft',
  membership: new ReplicatedMembership(),
  protocol: raftKvProtocol(),
  defaults: { servers: 5, clients: 3 },
  defaultParameters: {
    TIME_TO_RETRY: formatDuration(RAFT_PARAMETERS.TIME_TO_RETRY),
    SERVER_TIMEOUT: formatDuration(RAFT_PARAMETERS.SERVER_TIMEOUT),
    HEARTBEAT_TIMEOUT: formatDuration(RAFT_PARAMETERS.HEARTBEAT_TIMEOUT),
    ELECTION_INTERVAL: RAFT_PARAMETERS.ELECTION_INTERVAL.map(formatDuration),
  },
  parameters,
  server,
  membersIn: (state) => (state as RaftState).configuration.servers,
  sessionTtlMs: SESSION_TTL_MS,
  panels: RAFT_PANELS,
  disk: formatServer,
  client: raftKvClient,
  withBugs: async () => {
    const { raftBugs, raftControls, raftServerWithBug } = await import('../../nodes/raft/bugs/index.ts')
    return {
      ...raftKvSystem,
      bugs: [...raftBugs, ...raftControls].map(({ id }) => id),
      server: (input: ServerInput<RaftParameters>) =>
        server(input, (options) => raftServerWithBug({ ...options, bug: input.bug })),
    }
  },
  headline: (event, detail) => {
    const { term } = detail as { readonly term?: number }
    if (event === 'became leader') return `leads in term ${term}`
    return event.startsWith('stepped down') ? 'leads no more' : undefined
  },
}

function server(input: ServerInput<RaftParameters>, create = raftServer): AnyMachine {
  return create(raftKvOptions(input))
}
