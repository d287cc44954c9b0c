import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { DictionaryCommand } from '../../../../nodes/dictionary/dictionary.ts'
import type { RaftMessage } from '../../../../nodes/raft/messages/messages.ts'
import { formatServer } from '../../../../nodes/raft/storage/persistence.ts'
import { diskFolderOf, writeDisk } from '../../../../runtime/host/data/disk-image.ts'
import { hostMachine, type HostedMachine } from '../../../../runtime/host/host-machine.ts'
import { reservePorts } from '../../../support/ports.ts'
import { recordTo, type RecordOptions } from '../../../../runtime/recording/record-to.ts'
import type { Address, AnyMachine, Context, NodeId, PlainData } from '../../../../sim/machine/machine.ts'
import { until } from '../../host/support/hosted.ts'
import { codeOfSystem } from '../../../../commands/replay/recorded-code.ts'
import { raftKvSystem } from '../../../../systems/raft-kv-entry.ts'
import type { NodePlan } from '../../../../nodes/system/system.ts'
import type { RecordedMachine } from '../../../../runtime/recording/replay/replay-recording.ts'

const withBugs = await raftKvSystem.withBugs()
export const codeOf = (recorded: RecordedMachine) => codeOfSystem(withBugs, recorded)

interface LoadState {
  answered: number
  leader: number
}

/** A client that follows the leader and sets keys in turn, including the keys that the scenario's clients use. */
function load(servers: readonly NodeId[]): AnyMachine {
  type LoadContext = Context<RaftMessage, string>
  const keys = ['x', 'y', 'z', 'k1', 'k2', 'k3', 'k4']
  const ask = (state: LoadState, ctx: LoadContext): void => {
    const key = keys[state.answered % keys.length]!
    const command: DictionaryCommand = { action: 'set', key, value: `v${state.answered}` }
    ctx.send(servers[state.leader]!, { type: 'ClientRequest', session: 'load', serial: state.answered + 1, command })
    ctx.setTimer('retry', 100)
  }
  return {
    start: (ctx: LoadContext): LoadState => {
      const state = { answered: 0, leader: 0 }
      ask(state, ctx)
      return state
    },
    onMessage: (state: LoadState, ctx: LoadContext, _from: NodeId, message: RaftMessage) => {
      if (message.type !== 'ClientReply' || message.status !== 'ok' || message.serial !== state.answered + 1) return
      state.answered++
      ask(state, ctx)
    },
    onTimer: (state: LoadState, ctx: LoadContext) => {
      state.leader = (state.leader + 1) % servers.length
      ask(state, ctx)
    },
  }
}

/** Recorded Raft servers on the loopback interface, with one unrecorded client. */
export class RecordedCluster {
  readonly recording: string
  readonly nodes = new Map<NodeId, HostedMachine>()
  private readonly folder: string
  readonly servers: readonly NodeId[]
  private readonly configuration: NodePlan
  private readonly record: Partial<RecordOptions>
  private peers: Readonly<Record<NodeId, Address>> = {}

  constructor(
    folder: string,
    options: { readonly servers?: number; readonly bug?: string; readonly record?: Partial<RecordOptions> } = {},
  ) {
    this.folder = folder
    this.recording = join(folder, 'recording')
    this.servers = Array.from({ length: options.servers ?? 5 }, (_, place) => `n${place + 1}`)
    this.record = options.record ?? {}
    this.configuration = {
      servers: this.servers,
      parameters: { HEARTBEAT_TIMEOUT: 50, ELECTION_INTERVAL: [200, 400] },
      ...(options.bug === undefined ? {} : { bug: options.bug }),
    }
  }

  async open(): Promise<void> {
    const ports = await reservePorts(this.servers.length)
    this.peers = Object.fromEntries(
      this.servers.map((self, place) => [self, { host: '127.0.0.1', port: ports[place]! }]),
    )
    for (const self of this.servers) await this.start(self)
    const { protocol } = codeOf({ self: 'n1', ...this.recorded })
    const machine = (): AnyMachine => load(this.servers)
    const dataDirectory = join(this.folder, 'load')
    this.nodes.set('load', await hostMachine({ self: 'load', machine, protocol, peers: this.peers, dataDirectory }))
  }

  async start(self: NodeId, disk: ReadonlyMap<string, Uint8Array> = formatServer(self)): Promise<void> {
    const code = codeOf({ self, ...this.recorded })
    const dataDirectory = join(this.folder, self)
    writeDisk(dataDirectory, disk)
    const tap = recordTo(this.recording, { ...this.recorded, ...this.record })
    this.nodes.set(self, await hostMachine({ self, ...code, peers: this.peers, dataDirectory, tap }))
  }

  /** Waits until the client has received `more` additional responses. */
  async answers(more: number): Promise<void> {
    const goal = this.state.answered + more
    await until(
      () => this.state.answered >= goal,
      () => this.state,
    )
  }

  get leader(): NodeId {
    return this.servers[this.state.leader]!
  }

  async kill(self: NodeId): Promise<void> {
    await this.nodes.get(self)!.kill()
  }

  /** Restarts a server with an empty disk. */
  async startEmpty(self: NodeId): Promise<void> {
    rmSync(diskFolderOf(join(this.folder, self)), { recursive: true })
    await this.start(self, new Map())
  }

  /** Stops all nodes gracefully. */
  async stop(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.stop()))
  }

  async close(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.kill()))
  }

  private get state(): LoadState {
    return this.nodes.get('load')!.state() as LoadState
  }

  private get recorded(): { readonly system: string; readonly configuration: PlainData } {
    return { system: 'raft-kv', configuration: this.configuration as unknown as PlainData }
  }
}

/** Records a cluster while `drive` runs, and returns the recording directory. */
export async function recordedCluster(
  folder: string,
  options: ConstructorParameters<typeof RecordedCluster>[1],
  drive: (cluster: RecordedCluster) => Promise<void>,
): Promise<string> {
  const cluster = new RecordedCluster(folder, options)
  try {
    await cluster.open()
    await drive(cluster)
  } finally {
    await cluster.close()
  }
  return cluster.recording
}
