/** A server process for the runtime benchmarks. It gets its configuration from the parent and exits with it. */
import type { Address } from '../../sim/machine/machine.ts'
import { dictionary } from '../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../nodes/dictionary/schemas.ts'
import { formatServer } from '../../nodes/raft/storage/persistence.ts'
import { raftProtocol } from '../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../nodes/raft/messages/schemas.ts'
import { raftServer } from '../../nodes/raft/server.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import { writeDisk } from '../../runtime/host/data/disk-image.ts'
import { hostMachine } from '../../runtime/host/host-machine.ts'
import { recordTo } from '../../runtime/recording/record-to.ts'
import type { ServerFigures, ServerRequest } from './runtime-cluster.ts'
import { SwitchedTap, type Slice } from './switched-tap.ts'

process.once('message', (request) => void serve(request as ServerRequest))
process.once('disconnect', () => process.exit())

async function serve({ self, peers, dataDirectory, options, recording }: ServerRequest): Promise<void> {
  writeDisk(dataDirectory, formatServer(self))
  const switched =
    recording && new SwitchedTap(recordTo(recording.folder, { system: 'bench', configuration: {} }), recording.sliceMs)
  const node = await hostMachine({
    self,
    machine: () => raftServer({ servers: Object.keys(peers), stateMachine: dictionary, ...options }),
    protocol: raftProtocol('stream', raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema), dictionary),
    peers: peers as Readonly<Record<string, Address>>,
    dataDirectory,
    ...(switched === undefined ? {} : { tap: switched.tap }),
  })
  const slices: Slice[] = []
  switched?.run(
    () => (node.state() as RaftState).commitIndex,
    (slice) => void slices.push(slice),
  )
  process.send!('listening')
  process.on('message', () => {
    const { user, system } = process.cpuUsage()
    process.send!({ cpuUs: user + system, slices } satisfies ServerFigures)
  })
}
