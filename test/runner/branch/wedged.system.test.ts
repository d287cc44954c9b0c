import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { z } from 'zod'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { defineScenario } from '../../../explore/scenario/define-scenario.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { dictionary } from '../../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../nodes/dictionary/schemas.ts'
import { raftClient } from '../../../nodes/raft/clients/client.ts'
import type { RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import { raftProtocol } from '../../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../../nodes/raft/messages/schemas.ts'
import { raftServer } from '../../../nodes/raft/server.ts'
import { lastIndex } from '../../../nodes/raft/state/log.ts'
import type { RaftState } from '../../../nodes/raft/state/state.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { branchRecording } from '../../../runner/branch/branch-recording.ts'
import { hostMachine, type HostedMachine } from '../../../runtime/host/host-machine.ts'
import { passiveService } from '../../../runtime/host/services.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { recordTo } from '../../../runtime/recording/record-to.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const SERVERS = ['n1', 'n2', 'n3']
const SEEDS = Array.from({ length: 20 }, (_, place) => place + 1)

/** The mistake: a leader accepts longer keys from its clients than its followers accept from it. */
const lenient = raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema)
const strict = raftSchemas(z.looseObject({ key: z.string().max(8) }), dictionaryAnswerSchema)
const schemas = { ...lenient, AppendEntries: strict.AppendEntries }
const machine = () => raftServer({ servers: SERVERS, stateMachine: dictionary, electionTimeoutMs: [400, 800] })

const scenarioOf = (protocol: Protocol): Scenario =>
  defineScenario({
    name: 'store',
    about: 'Clients write short keys',
    protocol,
    defaults: { operations: 10 },
    server: machine,
    client: ({ operations }) =>
      raftClient({ servers: SERVERS, operations: operations as never, stateMachine: dictionary }),
    operation: (_random, index) => ({ action: 'set', key: 'x', value: `v${index}` }),
    properties: [],
  })

/** Records a cluster whose leader gets one write from its HTTP server. */
async function recordWrite(protocol: Protocol, key: string): Promise<string> {
  const folder = temporaryFolder()
  const recording = join(folder, 'recording')
  const ports = await reservePorts(SERVERS.length)
  const peers = Object.fromEntries(SERVERS.map((id, place) => [id, { host: '127.0.0.1', port: ports[place]! }]))
  const nodes: HostedMachine[] = []
  const stateOf = (node: HostedMachine): RaftState => node.state() as RaftState
  try {
    for (const self of SERVERS) {
      const tap = recordTo(recording, { system: 'store', configuration: null })
      const disk = { dataDirectory: join(folder, self), firstDisk: formatServer(self) }
      const services = { '.http': passiveService }
      nodes.push(await hostMachine({ self, machine, protocol, peers, ...disk, services, tap, log: silentLog }))
    }
    await until(() => nodes.every((node) => stateOf(node).commitIndex > 0))
    const leader = nodes.find((node) => stateOf(node).role === 'leader')!
    const request: RaftMessage = {
      type: 'ClientRequest',
      session: 's',
      serial: 1,
      command: { action: 'set', key, value: 'v' },
    }
    leader.deliver('.http', request)
    const index = lastIndex(stateOf(leader).log)
    await until(() =>
      nodes.every((node) => lastIndex(stateOf(node).log) >= index || node.figures.drops.has('not a valid message')),
    )
  } finally {
    await Promise.all(nodes.map((node) => node.kill()))
  }
  return recording
}

/** The first violated property of each seed. */
function violatedInBranch(protocol: Protocol, recording: string): readonly (string | undefined)[] {
  const scenario = scenarioOf(protocol)
  const branch = branchRecording(recording, { codeOf: () => ({ machine, protocol }), scenario, at: 'end' })
  return SEEDS.map(
    (seed) => executeRun(branch.scenario, planRun(branch.scenario, seed, branch.settings)).violations[0]?.property,
  )
}

describe.each(['datagram', 'stream'] as const)('the branch of a cluster on %ss', (transport) => {
  const protocol = raftProtocol(transport, schemas, dictionary)

  test('fails on every seed if its followers refuse an entry', async () => {
    const recording = await recordWrite(protocol, 'a key that is too long')
    expect(violatedInBranch(protocol, recording)).toEqual(SEEDS.map(() => 'sockets carry every message'))
  })

  test('passes if they accept it', async () => {
    const recording = await recordWrite(protocol, 'short')
    expect(violatedInBranch(protocol, recording)).toEqual(SEEDS.map(() => undefined))
  })
})
