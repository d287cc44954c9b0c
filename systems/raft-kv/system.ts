import { z } from 'zod'
import { dictionary } from '../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../nodes/dictionary/schemas.ts'
import { formatServer } from '../../nodes/raft/storage/persistence.ts'
import { raftProtocol } from '../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../nodes/raft/messages/schemas.ts'
import { raftServer } from '../../nodes/raft/server.ts'
import { durationSchema } from '../cluster/system/duration.ts'
import { raftKvClient } from './client.ts'
import { type RaftParameters, SESSION_TTL_MS } from './parameters.ts'
import type { System, ServerInput } from '../cluster/system/system.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { raftHealth } from './health.ts'
import { RollbackGuard } from './rollback-guard.ts'
import { backupSource } from './backup.ts'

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

/** The dictionary replicated by Raft. Servers exchange datagrams, and clients use streams. */
export const raftKvSystem: System<RaftParameters> = {
  name: 'raft-kv',
  about: 'a dictionary replicated by Raft',
  membership: 'fixed',
  protocol: raftProtocol('stream', raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema), dictionary),
  defaults: { servers: 5, clients: 3 },
  // Longer than in simulation, because a busy host can stall a process for 100 ms.
  defaultParameters: {
    TIME_TO_RETRY: '10s',
    SERVER_TIMEOUT: '500ms',
    HEARTBEAT_TIMEOUT: '75ms',
    ELECTION_INTERVAL: ['400ms', '800ms'],
  },
  parameters,
  server,
  membersIn: (state) => (state as RaftState).configuration.servers,
  services: (self, dataDirectory) => {
    const guard = new RollbackGuard(self, dataDirectory)
    // Service names start with a dot, so they cannot collide with a server's name.
    return { '.guard': guard, '.health': raftHealth(self, () => guard.knownCommit), '.backup': backupSource() }
  },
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

function server(
  { servers, known = servers, parameters: { HEARTBEAT_TIMEOUT, ELECTION_INTERVAL } }: ServerInput<RaftParameters>,
  create = raftServer,
): AnyMachine {
  return create({
    servers,
    known,
    stateMachine: dictionary,
    heartbeatMs: HEARTBEAT_TIMEOUT,
    electionTimeoutMs: ELECTION_INTERVAL,
    sessionTtlMs: SESSION_TTL_MS,
    unopenedSessions: true,
  })
}
