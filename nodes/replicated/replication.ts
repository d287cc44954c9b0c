/** What servers, proposals and a deployment share about a replicated role. */
import type { AnyMachine, Millis } from '../../sim/machine/machine.ts'
import { raftSessionPool } from '../raft/clients/session-pool.ts'
import type { StateMachine } from '../raft/messages/state-machine.ts'
import type { RaftServerConfiguration } from '../raft/server.ts'
import { defaultRaftOptions, type RaftOptions } from '../raft/state/raft.ts'
import type { NodeSetup, Role } from '../system/system.ts'
import type { ClientCommand, ReplicatedOptions } from './definition.ts'
import { type AnyDefinition, checkCommand, type CheckedCommand, stateMachineOf } from './state-machine.ts'
import type { AnyRole } from './definition.ts'

/**
 * How long an idle client session lasts, measured by log timestamps. It is not configurable, because servers with
 * different values would diverge.
 */
export const SESSION_TTL_MS: Millis = 60_000

/** Longer than Raft's own defaults, because a busy host can stall a process for 100 ms. */
export const DEPLOYED_TIMES: Pick<
  ReplicatedOptions,
  'heartbeatMs' | 'electionTimeoutMs' | 'serverTimeoutMs' | 'timeToRetryMs'
> = { heartbeatMs: 75, electionTimeoutMs: [400, 800], serverTimeoutMs: 500, timeToRetryMs: 10_000 }

/** A run is too short for a deployed snapshot or timeout, so most runs make them frequent. */
const SNAPSHOTS = [
  {},
  { snapshotAfterEntries: 12, snapshotTrailingEntries: 3, snapshotSliceBytes: 256 },
  { snapshotAfterEntries: 30, snapshotTrailingEntries: 0, snapshotSliceBytes: 4_096 },
] as const
const REQUEST_TIMES = [{}, { serverTimeoutMs: 200, timeToRetryMs: 700 }] as const

export class Replication {
  readonly definition: AnyDefinition
  readonly stateMachine: StateMachine
  readonly commands: readonly ClientCommand<unknown, unknown>[]
  /** Whether processes other than the system's nodes may propose commands. Routes alone must not be bypassed. */
  readonly isOpen: boolean
  readonly statusPath: string | undefined
  private readonly role: AnyRole

  constructor(definition: AnyDefinition, role: AnyRole) {
    this.definition = definition
    this.role = role
    this.stateMachine = stateMachineOf(definition)
    this.statusPath = role.statusPath
    this.commands = role.commands ?? []
    this.isOpen = role.routes === undefined || role.servedBy === 'gateway' || this.commands.length > 0
  }

  readonly check = (command: unknown): CheckedCommand => checkCommand(this.definition, this.stateMachine, command)

  optionsOf({
    parameters,
    choose,
    plan,
  }: Pick<NodeSetup, 'parameters' | 'choose'> & Partial<Pick<NodeSetup, 'plan'>>): ReplicatedOptions {
    return {
      ...defaultRaftOptions,
      ...DEPLOYED_TIMES,
      heapBytes: plan?.heapBytes ?? Infinity,
      serversOnDisk: plan?.serversOnDisk ?? 1,
      ...choose<object>('snapshots of Raft', SNAPSHOTS),
      ...choose<object>('time for a proposal', REQUEST_TIMES),
      ...this.role.options?.(parameters),
    }
  }

  configurationOf(setup: NodeSetup): RaftServerConfiguration<object> & RaftOptions {
    const { serverTimeoutMs: _server, timeToRetryMs: _retry, ...options } = this.optionsOf(setup)
    const { servers = [], known = servers } = setup.plan
    const stateMachine = stateMachineOf(this.definition, setup.bug)
    return { ...options, servers, known, stateMachine, sessionTtlMs: SESSION_TTL_MS }
  }

  /** @param timeoutMs overrides the time for a whole request */
  poolOf(setup: NodeSetup, timeoutMs?: Millis): AnyMachine {
    const { serverTimeoutMs, timeToRetryMs } = this.optionsOf(setup)
    const { servers = [], known = servers } = setup.plan
    return raftSessionPool({
      servers: known,
      stateMachine: this.stateMachine,
      serverTimeoutMs: Math.min(serverTimeoutMs, timeoutMs ?? Infinity),
      timeToRetryMs: timeoutMs ?? timeToRetryMs,
      sessionTtlMs: SESSION_TTL_MS,
      isEndless: true,
      usesStreams: true,
    })
  }
}

export function replicationOf(role: Role | undefined): Replication | undefined {
  return role?.replication as Replication | undefined
}
