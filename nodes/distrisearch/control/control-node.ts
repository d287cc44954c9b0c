import { partDisk } from '../../../sim/machine/embed.ts'
import type { AnyPlainData, Context, Disk, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { ForwardingContext } from '../../forwarding-context.ts'
import { type AgentState, type AgentTimer, raftAgent } from '../../raft/clients/agent.ts'
import type { RaftMessage } from '../../raft/messages/messages.ts'
import { raftServer } from '../../raft/server.ts'
import type { RaftOptions } from '../../raft/state/raft.ts'
import type { RaftState, RaftTimer } from '../../raft/state/state.ts'
import { formatServer, JOURNAL_PATH } from '../../raft/storage/persistence.ts'
import { FileDamaged, prepareFile, publishFile, readAtomically, writeAtomically } from '../../storage/atomic-file.ts'
import type { GroupMessage, Succession, VoterGroup } from './group.ts'
import { type Registry, registry } from './registry.ts'

export interface ControlConfiguration extends Partial<RaftOptions> {
  /** The nodes that replicate the registry at first. Use at most five to seven, whatever the cluster's size. */
  readonly voters: readonly NodeId[]
  readonly serverTimeoutMs?: Millis
  readonly timeToRetryMs?: Millis
}

export const CONTROL_DEFAULTS = { serverTimeoutMs: 150, timeToRetryMs: 2_000 } as const

export interface ControlState {
  /** Null if this node is not a voter, or has lost its disk and so must not vote in this group again. */
  server: RaftState<Registry> | null
  agent: AgentState
  /** Absent as long as the initial voters are in office. */
  succession?: Succession
}

type ControlMessage = RaftMessage | GroupMessage
type ControlTimer = RaftTimer | AgentTimer
type ControlContext = Context<ControlMessage, ControlTimer>

/** The message types for the Raft client. All others go to the Raft server. */
const FOR_AGENT: ReadonlySet<string> = new Set(['Ask', 'ClientReply', 'StatusReply'])
const SUCCESSION_PATH = 'group'

/** The control plane of a node: a registry client and, on voters, a Raft server. */
export function controlNode(configuration: ControlConfiguration): Machine<ControlState, ControlMessage, ControlTimer> {
  let cached: GroupMachines | undefined
  const machinesFor = ({ succession }: ControlState, ctx: ControlContext): GroupMachines =>
    cached !== undefined && cached.group === succession?.group
      ? cached
      : (cached = machinesOf(configuration, succession?.group, ctx.self))
  return {
    start: (ctx) => start(configuration, ctx, recover(ctx)),
    onMessage: (state, outer, from, received) => {
      const { group, agent, server } = machinesFor(state, outer)
      const message = messageFor(group, received)
      if (message === undefined) return
      const ctx = inGroup(group, outer)
      if (FOR_AGENT.has(message.type)) agent.onMessage(state.agent, ctx, from, message)
      else if (state.server !== null) server.onMessage(state.server, ctx, from, message)
    },
    onTimer: (state, outer, timer) => {
      const { group, agent, server } = machinesFor(state, outer)
      const ctx = inGroup(group, outer)
      if (timer !== 'election' && timer !== 'heartbeat' && timer !== 'stop') agent.onTimer(state.agent, ctx, timer)
      else if (state.server !== null) server.onTimer(state.server, ctx, timer)
    },
    onPeer: (state, outer, peer, status) => {
      const { group, agent } = machinesFor(state, outer)
      agent.onPeer!(state.agent, inGroup(group, outer), peer, status)
    },
  }
}

/** Leaves the current group permanently and returns the state in its successor. */
export function enterGroup(
  configuration: ControlConfiguration,
  ctx: ControlContext,
  succession: Succession,
  isVoter: boolean,
): ControlState {
  const { disk } = ctx
  const folder = folderOf(succession.group)
  // The journal is durable before the group is, so a voter that crashes here still has its seat.
  if (isVoter) {
    prepareFile(disk, folder + JOURNAL_PATH, formatServer(ctx.self).get(JOURNAL_PATH)!)
    publishFile(disk, folder + JOURNAL_PATH)
  }
  writeAtomically(disk, SUCCESSION_PATH, succession as unknown as AnyPlainData)
  for (const path of disk.list()) if (path !== SUCCESSION_PATH && !path.startsWith(folder)) disk.remove(path)
  return start(configuration, ctx, succession)
}

function recover(ctx: ControlContext): Succession | undefined {
  try {
    return readAtomically(ctx.disk, SUCCESSION_PATH) as unknown as Succession | undefined
  } catch (error) {
    if (!(error instanceof FileDamaged)) throw error
    ctx.exit(error.message)
    return undefined
  }
}

function start(configuration: ControlConfiguration, outer: ControlContext, succession?: Succession): ControlState {
  const { group, voters, agent, server } = machinesOf(configuration, succession?.group, outer.self)
  const ctx = inGroup(group, outer)
  const isVoter = voters.includes(ctx.self) && ctx.disk.list().includes(JOURNAL_PATH)
  return { server: isVoter ? server.start(ctx) : null, agent: agent.start(ctx), ...(succession && { succession }) }
}

interface GroupMachines {
  readonly group: VoterGroup | undefined
  readonly voters: readonly NodeId[]
  readonly agent: ReturnType<typeof raftAgent>
  readonly server: ReturnType<typeof raftServer>
}

function machinesOf(configuration: ControlConfiguration, group: VoterGroup | undefined, self: NodeId): GroupMachines {
  const { serverTimeoutMs = CONTROL_DEFAULTS.serverTimeoutMs, timeToRetryMs = CONTROL_DEFAULTS.timeToRetryMs } =
    configuration
  const voters = group?.voters.map(({ uri }) => uri) ?? configuration.voters
  return {
    group,
    voters,
    // Only a leader submits commands, so it need not search for one.
    agent: raftAgent({ servers: [self], stateMachine: registry, serverTimeoutMs, timeToRetryMs }),
    server: raftServer({ ...configuration, servers: voters, stateMachine: registry }),
  }
}

/** Returns undefined for a message of another group. The initial group sends bare messages. */
function messageFor(group: VoterGroup | undefined, message: ControlMessage): RaftMessage | undefined {
  switch (message.type) {
    case 'InGroup':
    case 'InGroupLocal':
      return message.view === group?.view ? message.raft : undefined
    case 'Announce':
      return undefined
    default:
      return group === undefined || message.type === 'Ask' ? message : undefined
  }
}

function folderOf({ view }: VoterGroup): string {
  return `${view}/`
}

function inGroup(group: VoterGroup | undefined, ctx: ControlContext): Context<RaftMessage, ControlTimer> {
  return group === undefined ? ctx : new GroupContext(ctx, group)
}

/** Keeps a group's messages and files apart from those of other groups. */
class GroupContext extends ForwardingContext<ControlMessage, ControlTimer> {
  private readonly group: VoterGroup

  constructor(outer: ControlContext, group: VoterGroup) {
    super(outer)
    this.group = group
  }

  override get disk(): Disk {
    return partDisk(this.outer.disk, folderOf(this.group))
  }

  override send(to: NodeId, raft: RaftMessage): void {
    // An answer is for the enclosing node, which knows nothing of groups.
    if (raft.type === 'Answered') this.outer.send(to, raft)
    else this.outer.send(to, { type: to === this.self ? 'InGroupLocal' : 'InGroup', view: this.group.view, raft })
  }
}
