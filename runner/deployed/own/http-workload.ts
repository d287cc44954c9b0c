/** Runs the scenario's own client against the real HTTP API. */
import type { PlannedOperation, Scenario, ScenarioInput } from '../../../explore/scenario/scenario.ts'
import type { HttpMessage } from '../../../nodes/system/http/messages.ts'
import type { AnyMachine, HistoryRecorder, NodeId, PlainData, Tagged } from '../../../sim/machine/machine.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Actor, Result } from '../site/actor.ts'
import type { Endpoint, Reply } from '../site/http.ts'
import { HostedMachine } from './hosted-machine.ts'

/** A client usually waits for a second. It must outlast the deployed timeouts, to see the statuses that follow them. */
const CLIENT_TIMEOUT_FACTOR = 12
/** Node's server adds these. */
const TRANSPORT_HEADERS: ReadonlySet<string> = new Set([
  'date',
  'connection',
  'keep-alive',
  'content-length',
  'transfer-encoding',
])

export class HttpWorkload {
  private readonly scenario: Scenario
  private readonly input: ScenarioInput

  constructor(scenario: Scenario, input: ScenarioInput) {
    this.scenario = scenario
    this.input = input
  }

  /** Resolves when each of the client's operations has ended. */
  async runClient(
    actor: Actor,
    client: number,
    operations: readonly PlannedOperation[],
    endpointOf: (server: NodeId) => Endpoint,
  ): Promise<void> {
    const { history } = actor.program.ctx
    const own = operations.filter((operation) => operation.client === client)
    host(actor, this.machineOf(client, own), history, endpointOf)
    const open = new Set(own.map(({ id }) => id))
    await actor.waitFor(() => {
      for (const { id, returnedAtEvent } of actor.site.world.history.operations)
        if (returnedAtEvent !== undefined) open.delete(id)
      return open.size === 0
    })
  }

  /** Lets a new client send one request to one place, and returns its result instead of recording it. */
  perform(actor: Actor, input: PlainData, endpoint: Endpoint): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<Result>()
    const history: HistoryRecorder = {
      begun: () => false,
      invoke: () => undefined,
      ok: (_id, output) => resolve({ outcome: 'ok', output }),
      fail: (_id, reason = '') => resolve({ outcome: 'fail', reason }),
      info: (_id, reason = '') => resolve({ outcome: 'info', reason }),
    }
    host(actor, this.machineOf(0, [{ id: 0, client: 0, atMs: 0, input }]), history, () => endpoint)
    return promise
  }

  private machineOf(client: number, operations: readonly PlannedOperation[]): AnyMachine {
    const { nodes } = this.scenario.topology({ ...this.input, operations, timeoutFactor: CLIENT_TIMEOUT_FACTOR })
    return nodes.filter(({ role }) => role === 'client')[client]!.machine()
  }
}

function host(
  actor: Actor,
  machine: AnyMachine,
  history: HistoryRecorder,
  endpointOf: (server: NodeId) => Endpoint,
): void {
  const send = (to: NodeId, given: Tagged): void => {
    if (given.type !== 'http/request')
      throw new UsageError(
        'bad-scenario',
        `With --deployed, the client of a system with routes must send HTTP requests, not "${given.type}".`,
      )
    const { id, request } = given as Extract<HttpMessage, { readonly type: 'http/request' }>
    void actor.request(endpointOf(to), request).then((reply) => client.deliver(to, messageOf(id, reply)))
  }
  const client: HostedMachine = new HostedMachine(actor.program, machine, { send, history })
}

function messageOf(id: number, reply: Reply): HttpMessage {
  if (reply.status === undefined) return { type: 'http/error', id, code: reply.code }
  const headers = Object.entries(reply.headers).filter(([name]) => !TRANSPORT_HEADERS.has(name))
  return { type: 'http/response', id, response: { ...reply, headers: Object.fromEntries(headers) } }
}
