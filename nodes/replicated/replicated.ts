import type { ClusterView } from '../../checks/property.ts'
import type { AnyMachine, Context, Tagged } from '../../sim/machine/machine.ts'
import { refusePromise } from '../../sim/machine/promise.ts'
import { aFunction, aRecord, fits, mustPass, record } from '../../sim/validation/checked.ts'
import { raftServer } from '../raft/server.ts'
import { stampAt } from '../raft/state/log.ts'
import type { RaftState } from '../raft/state/state.ts'
import { formatServer } from '../raft/storage/persistence.ts'
import type { NodeSetup, Role } from '../system/system.ts'
import { replicasAgree } from './agreement.ts'
import type { Replicated, ReplicatedDefinition } from './definition.ts'
import { replicatedHttp } from './http.ts'
import { proposer } from './proposer.ts'
import { Replication } from './replication.ts'
import { type AnyDefinition, replicatedProtocol } from './state-machine.ts'
import type { AnyRole } from './definition.ts'

const aZodSchema = fits('a zod schema', (value) => typeof Object(value).nullable === 'function')
const aDefinition = record({
  required: { command: aZodSchema, answer: aZodSchema, empty: aFunction, apply: aFunction },
  optional: { readOnly: aFunction, refusal: aFunction, backup: aRecord },
})

/**
 * Puts a state machine on Petrel's Raft. Its role serves routes, takes proposals from other roles, and has the member
 * changes, backups, health checks and rollback guard of `raft-kv`.
 */
export function replicated<Data extends object, Command, const Answer>(
  definition: ReplicatedDefinition<Data, Command, Answer>,
): Replicated<Data, Command, Answer> {
  mustPass(aDefinition, definition, 'bad-system', 'replicated(…)')
  return { role: (role) => roleOf(definition, role), newestData: (view) => findNewest(view)?.data as Data | undefined }
}

function roleOf(definition: AnyDefinition, role: AnyRole): Role {
  const replication = new Replication(definition, role)
  const { count, routes, servedBy, onApplied } = role
  const httpOf = (setup: NodeSetup) =>
    replicatedHttp(typeof routes === 'function' ? routes(setup) : routes!, role, replication.check)
  return {
    count,
    replication,
    protocol: replicatedProtocol(definition, replication.isOpen),
    firstDisk: formatServer,
    machine: (setup) => {
      const server: AnyMachine = raftServer(replication.configurationOf(setup))
      return onApplied === undefined ? server : withHook(server, (applied, ctx) => onApplied(applied, ctx, setup))
    },
    client: (setup) => proposer(replication.poolOf(setup), replication.check),
    properties: (name) => [replicasAgree(name)],
    ...(routes && { http: httpOf, hasGateway: servedBy === 'gateway' }),
  }
}

type Hook = (applied: Parameters<NonNullable<AnyRole['onApplied']>>[0], ctx: Context<Tagged>) => void

function withHook(server: AnyMachine, hook: Hook): AnyMachine {
  const callIfAdvanced = (state: RaftState, ctx: Context<Tagged>, appliedBefore: number): void => {
    const { data, log, lastApplied, role } = state
    if (lastApplied === appliedBefore) return
    const returned = hook({ data, nowMs: stampAt(log, lastApplied), isLeader: role === 'leader' }, ctx)
    refusePromise(returned, 'onApplied', ctx.self)
  }
  return {
    ...server,
    onMessage: (state: RaftState, ctx, from, message) => {
      const { lastApplied } = state
      server.onMessage(state, ctx, from, message)
      callIfAdvanced(state, ctx, lastApplied)
    },
    onTimer: (state: RaftState, ctx, timer) => {
      const { lastApplied } = state
      server.onTimer!(state, ctx, timer)
      callIfAdvanced(state, ctx, lastApplied)
    },
  }
}

/** The replicated role is the first of its system, and so has the first node. */
function findNewest({ nodes }: ClusterView): RaftState | undefined {
  const servers = nodes.filter(({ role, up }) => up && role === nodes[0]!.role).map(({ state }) => state as RaftState)
  return servers.sort((one, other) => other.lastApplied - one.lastApplied)[0]
}
