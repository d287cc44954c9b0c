import { foundedDisks } from '../../../nodes/dht/membership/founding.ts'
import type { DhtOptions } from '../../../nodes/dht/state/dht.ts'
import { distriSearchProtocol } from '../../../nodes/distrisearch/messages/protocol.ts'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { searchGateway } from '../../../nodes/distrisearch/gateway/gateway.ts'
import { searchNodeWithBug } from '../../../nodes/distrisearch/bugs/index.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'
import type { SearchNodeConfiguration } from '../../../nodes/distrisearch/node.ts'
import type { SearchNodeMessage, SearchNodeState } from '../../../nodes/distrisearch/state/state.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { embedFiles } from '../../../sim/machine/embed.ts'
import type { Machine } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

type NodeOptions = Partial<SearchNodeConfiguration> & BugOption
type Asked = readonly [atMs: number, node: string, request: FileRequest | { readonly type: 'SHUTDOWN' }]

/** Sends each request at its time and stores the responses by request index. */
function asker(asked: readonly Asked[]): Machine<{ answers: FileAnswer[] }, SearchNodeMessage, `${number}`> {
  return {
    start: (ctx) => {
      for (const [place, [atMs]] of asked.entries()) ctx.setTimer(`${place}`, atMs)
      return { answers: [] }
    },
    onMessage: (state, _ctx, _from, message) => {
      if (message.type === 'Answer') state.answers[message.id] = message.answer
      if (message.type === 'storage/Answer')
        state.answers[message.message.id] = { status: message.message.answer.status }
    },
    onTimer: (_state, ctx, place) => {
      const [, node, request] = asked[Number(place)]!
      const id = Number(place)
      if (request.type === 'SHUTDOWN')
        ctx.send(node, { type: 'storage/Request', message: { type: 'Request', id, request } })
      else ctx.send(node, { type: 'Request', id, request })
    },
  }
}

/** A simulated DistriSearch cluster of nodes n1, n2, … with a scripted client. */
export class SearchCluster {
  readonly world: World

  constructor(
    nodes: number,
    asked: readonly Asked[],
    options: Partial<DhtOptions> = {},
    ring = 1,
    forgetUploadsAfterMs = Infinity,
    more: NodeOptions | ((id: string) => NodeOptions) = {},
  ) {
    const ids = Array.from({ length: nodes }, (_, place) => `n${place + 1}`)
    const disks = foundedDisks(ids, options.tokens ?? 2, ring)
    const voters = ids.slice(0, 3)
    const storage = { seeds: ids.slice(0, 2), ...options }
    this.world = new World({
      seed: 1,
      protocol: distriSearchProtocol(),
      network: { latencyMs: [1, 2], loss: 0, duplication: 0 },
      nodes: [
        ...ids.map((id) => ({
          id,
          role: 'server',
          machine: () =>
            searchNodeWithBug({
              storage,
              control: { voters },
              rosterEveryMs: 100,
              forgetUploadsAfterMs,
              ...(typeof more === 'function' ? more(id) : more),
            }),
          disk: new Map([
            ...embedFiles('storage', disks.get(id)!),
            ...(voters.includes(id) ? embedFiles('control', formatServer(id)) : []),
          ]),
        })),
        { id: 'gateway', role: 'gateway', machine: () => searchGateway({ seeds: ids.slice(0, 1), patienceMs: 500 }) },
        { id: 'asker', role: 'client', machine: () => asker(asked) },
      ],
    })
  }

  answers(untilMs: number): readonly FileAnswer[] {
    this.world.run(untilMs)
    return this.world.state<{ answers: FileAnswer[] }>('asker')!.answers
  }

  state(id: string): SearchNodeState {
    return this.world.state<SearchNodeState>(id)!
  }
}
