import type { History, Operation } from '../checks/history.ts'
import { afterwards, type Breach, type ClusterView } from '../checks/property.ts'
import { type ClientSetup, defineScenario } from '../explore/scenario/define-scenario.ts'
import type { Scenario } from '../explore/scenario/scenario.ts'
import { clientsServedIn } from '../nodes/clients-served.ts'
import { areConnected } from '../nodes/failure-detection/ground-truth.ts'
import { upgradeBugs } from '../nodes/number-set/bugs.ts'
import { firstRelease } from '../nodes/number-set/first-release.ts'
import { firstProtocol, type Message, secondProtocol } from '../nodes/number-set/messages.ts'
import { CONVERTED_NOTE, secondRelease, type SecondState } from '../nodes/number-set/second-release.ts'
import { describeBugs, findBug } from '../nodes/planted-bug.ts'
import { risingCount } from '../nodes/rising-count.ts'
import { workloadClient } from '../nodes/workload-client.ts'
import type { AnyMachine, NodeId } from '../sim/machine/machine.ts'

const CALM_AT = 0.6
const TIMEOUT_MS = 200
const ATTEMPTS = 3

/** An addition adds the id of its operation. */
type Input = { readonly action: 'add' | 'list'; readonly server?: NodeId }

/** Each client stays with one server, so that a server which a mix of versions has stopped does not go unnoticed. */
function createClient({ id: client, operations, servers, timeoutFactor }: ClientSetup): AnyMachine {
  const server = servers[(Number(client.slice(1)) - 1) % servers.length]!
  return workloadClient<Message, Input>({
    operations,
    servers: [server],
    timeoutMs: timeoutFactor * TIMEOUT_MS,
    attempts: ATTEMPTS,
    prepare: ({ action }) => ({ action, server }),
    request: ({ id, input }) => (input.action === 'add' ? { type: 'Add', id, number: id } : { type: 'List', id }),
    reply: (message) =>
      message.type === 'Answer' ? { operation: message.id, outcome: 'ok', output: message.numbers } : undefined,
  })
}

function reachesMajority(input: unknown, view: ClusterView): boolean {
  const { server } = input as Required<Input>
  const servers = view.nodes.filter(({ role }) => role === 'server')
  const reached = servers.filter(({ id, up }) => up && (id === server || areConnected(view, server, id)))
  return reached.some(({ id }) => id === server) && 2 * reached.length > servers.length
}

function findMissingNumber(history: History): Breach | undefined {
  const done = (history as readonly Operation<Input, readonly number[]>[]).filter(({ outcome }) => outcome === 'ok')
  const additions = done.filter(({ input }) => input.action === 'add')
  for (const list of done.filter(({ input }) => input.action === 'list')) {
    const listed = new Set(list.output)
    const missing = additions.find(({ id, returnedAtMs }) => returnedAtMs! < list.invokedAtMs && !listed.has(id))
    if (missing !== undefined)
      return { summary: `${missing.id} was added, and a later list lacks it`, operations: [missing.id, list.id] }
  }
  return undefined
}

/** A replicated set whose second release has another message and another file. */
export const rollingUpgrade: Scenario = defineScenario({
  name: 'rolling-upgrade',
  about: 'A replicated set that changes a message and its disk format while it serves clients',
  defaults: { nodes: 3, clients: 3, operations: 90, durationMs: 5_000 },
  protocol: firstProtocol,
  server: ({ servers }) => firstRelease(servers),
  upgradedProtocol: secondProtocol,
  upgradedServer: ({ servers, bug }) => secondRelease(servers, findBug(upgradeBugs, bug)?.rules),
  client: createClient,
  operation: (random): Input => ({ action: random.pick(['add', 'list'] as const) }),
  calmAt: CALM_AT,
  bugs: describeBugs(upgradeBugs),
  faults: { without: ['spawn', 'members'], rollbacks: 'unfinished', moments: [CONVERTED_NOTE] },
  properties: ({ durationMs }) => [
    { ...afterwards('a list has every added number', findMissingNumber), clientVisible: true },
    clientsServedIn({
      calmAtMs: durationMs * CALM_AT,
      settlesWithinMs: 500,
      answersWithinMs: ATTEMPTS * TIMEOUT_MS,
      isAsked: () => true,
      isPossible: reachesMajority,
      kindOf: (input) => `${(input as Input).action}s at ${(input as Input).server}`,
      word: 'operations',
    }),
    risingCount('a server converted its disk', ({ state }) =>
      (state as Partial<SecondState> | undefined)?.rangesJournal ? 1 : 0,
    ),
  ],
})
