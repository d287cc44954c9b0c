import { linearizable } from '../../../checks/linearizability/linearizable.ts'
import type { Model } from '../../../checks/model.ts'
import type { Property } from '../../../checks/property.ts'
import type { RunPlan } from '../../../explore/result.ts'
import type { Scenario, ScenarioInput, Topology } from '../../../explore/scenario/scenario.ts'
import { type Dictionary, dictionary, type DictionaryCommand } from '../../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../nodes/dictionary/schemas.ts'
import { dictionaryModel } from '../../../nodes/dictionary/model.ts'
import { type ClientOperation, raftClient, type RaftClientConfiguration } from '../../../nodes/raft/clients/client.ts'
import type { StateMachine } from '../../../nodes/raft/messages/state-machine.ts'
import { raftProtocol } from '../../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../../nodes/raft/messages/schemas.ts'
import { leaderKnown } from '../../../nodes/raft/properties/liveness.ts'
import type { RaftServerConfiguration } from '../../../nodes/raft/server.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { type LessonRun, names, oneRun } from './one-run.ts'
import { raftServerWithBug } from '../../../nodes/raft/bugs/index.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'
import { ForwardingContext } from '../../../nodes/forwarding-context.ts'
import type { AnyMachine, PlainData, Millis } from '../../../sim/machine/machine.ts'

type ServerOptions = Omit<Partial<RaftServerConfiguration<Map<string, string>> & BugOption>, 'servers' | 'stateMachine'>
type ClientOptions = Omit<Partial<RaftClientConfiguration>, 'servers' | 'stateMachine' | 'operations'>

/** Lesson options for the bundled Raft implementation. */
export interface RaftCluster extends LessonRun<DictionaryCommand> {
  /** The variants by name. The lesson starts with the first. */
  readonly variants: { readonly [name: string]: (server: string) => ServerOptions }
  /** Overrides client options for a variant. */
  readonly clientOptions?: (variant: string) => ClientOptions
  /** Properties to check in addition to the client-visible ones. */
  readonly properties?: readonly Property[]
}

/** A dictionary whose `set` returns null, because the previous value would look like a wrong result to a learner. */
const table: StateMachine<Dictionary, DictionaryCommand> = {
  ...dictionary,
  apply: (data, command) => {
    const found = dictionary.apply(data, command)
    return command.action === 'set' ? null : found
  },
}
const visibleOutput = (input: DictionaryCommand, output: unknown): unknown =>
  input.action === 'set' ? undefined : output
const tableModel: Model<string | null, DictionaryCommand> = {
  ...dictionaryModel,
  legend: undefined,
  step: (value, input, output) => dictionaryModel.step(value, input, visibleOutput(input, output)),
  register: (input, output) => dictionaryModel.register!(input, visibleOutput(input, output)),
  readOnly: (input, output) => dictionaryModel.readOnly!(input, visibleOutput(input, output)),
  describe: (input, output) => dictionaryModel.describe(input, visibleOutput(input, output)),
}

const schemas = raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema)

/** Builds a lesson run with Raft servers and clients. */
export function raftCluster(cluster: RaftCluster): { readonly scenario: Scenario; readonly plan: RunPlan } {
  const { variants, clientOptions } = cluster
  const servers = names('n', cluster.servers)
  const isReplicated = servers.length > 1
  const [first] = Object.keys(variants)
  const topology = ({ settings, operations }: ScenarioInput): Topology => ({
    protocol: raftProtocol('datagram', schemas, table),
    nodes: [
      ...servers.map((id) => ({
        id,
        role: 'server',
        machine: () => {
          const server = raftServerWithBug({ servers, stateMachine: table, ...variants[settings.bug ?? first!]!(id) })
          return isReplicated ? server : asPlainServer(server)
        },
        disk: formatServer(id),
      })),
      ...names('c', settings.clients).map((id, place) => ({
        id,
        role: 'client',
        machine: () =>
          raftClient({
            servers,
            stateMachine: table,
            operations: operations.filter(({ client }) => client === place) as unknown as readonly ClientOperation[],
            ...clientOptions?.(settings.bug ?? first!),
          }),
      })),
    ],
  })
  const properties = (): readonly Property[] => [
    ...(cluster.clients > 0 ? [linearizable(tableModel)] : []),
    ...(isReplicated ? [leaderKnown] : []),
    ...(cluster.properties ?? []),
  ]
  return oneRun(cluster, first!, { topology, properties })
}

class PlainServerContext<Message> extends ForwardingContext<Message, string> {
  override setTimer(timer: string, after: Millis | readonly [Millis, Millis]): void {
    super.setTimer(timer === 'election' ? 'upkeep' : timer, after)
  }

  override note(event: string, detail?: PlainData): void {
    if (event.startsWith('session')) super.note(event, detail)
  }
}

/** A single server stands for any server, in a lesson that comes before Raft is taught. */
function asPlainServer(server: ReturnType<typeof raftServerWithBug>): AnyMachine {
  return {
    start: (ctx) => server.start(new PlainServerContext(ctx)),
    onMessage: (state, ctx, from, message) => server.onMessage(state, new PlainServerContext(ctx), from, message),
    onTimer: (state, ctx, timer) =>
      server.onTimer(state, new PlainServerContext(ctx), timer === 'upkeep' ? 'election' : timer),
  }
}
