import { describe, expect, test } from 'vitest'
import { ofPart } from '../../../checks/of-part.ts'
import { foundedDisks } from '../../../nodes/dht/membership/founding.ts'
import { dhtProtocol } from '../../../nodes/dht/messages/protocol.ts'
import { dhtNode } from '../../../nodes/dht/node.ts'
import { dictionary } from '../../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../nodes/dictionary/schemas.ts'
import { raftProtocol } from '../../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../../nodes/raft/messages/schemas.ts'
import { electionSafety } from '../../../nodes/raft/properties/invariants.ts'
import { raftServer } from '../../../nodes/raft/server.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { compose, composeProtocols } from '../../../sim/machine/compose.ts'
import { embedFiles, embedProtocol } from '../../../sim/machine/embed.ts'
import { World } from '../../../sim/world.ts'

const servers = ['n1', 'n2', 'n3']
const schemas = raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema)

/** Each node is both a Raft server and a DHT node. */
const node = () =>
  compose({ table: dhtNode({ seeds: ['n1'] }), log: raftServer({ servers, stateMachine: dictionary }) })

function cluster() {
  const founded = foundedDisks(servers, 2, 1)
  return new World({
    seed: 3,
    protocol: composeProtocols({ table: dhtProtocol(), log: raftProtocol('stream', schemas, dictionary) }),
    nodes: servers.map((id) => ({
      id,
      role: 'server',
      machine: node,
      disk: new Map([...embedFiles('table', founded.get(id)!), ...embedFiles('log', formatServer(id))]),
    })),
  })
}

type State = ReturnType<ReturnType<typeof node>['start']>

const stateOf = (world: World, id: string) => world.state<State>(id)!
const logs = (world: World) => servers.map((id) => stateOf(world, id).log)

describe('composed machines', () => {
  test('run independently with separate disk directories', () => {
    const world = cluster()
    world.run(5_000)
    expect(
      logs(world)
        .map(({ role }) => role)
        .sort(),
    ).toEqual(['follower', 'follower', 'leader'])
    expect(servers.map((id) => stateOf(world, id).table.standing)).toEqual(['member', 'member', 'member'])
    expect(
      new Set(
        world
          .node('n1')
          .disk.list()
          .map((path) => path.split('/')[0]),
      ),
    ).toEqual(new Set(['log', 'table']))
  })

  test('recover together', () => {
    const world = cluster()
    world.run(2_000)
    for (const id of servers) world.inject({ kind: 'power-loss', node: id, restartAfterMs: 10 })
    world.run(6_000)
    expect(new Set(logs(world).map(({ leaderId }) => leaderId)).size).toBe(1)
    expect(stateOf(world, 'n2').table.generation).toBe(2)
  })

  test('recognize only the messages and timers of their parts', () => {
    const whole = node()
    expect(whole.isMessage({ type: 'table/Request' })).toBe(true)
    expect(whole.isMessage({ type: 'Request' })).toBe(false)
    expect(whole.isTimer('log/election')).toBe(true)
    expect(whole.isTimer({ type: 'other/election' })).toBe(false)
  })
})

test('embedProtocol preserves the open flag of a message', () => {
  const protocol = embedProtocol('table', dhtProtocol())
  expect(protocol['table/Request'].open).toBe(true)
  expect(protocol['table/Store'].open).toBeUndefined()
})

describe('properties of a part', () => {
  const [ofLog] = ofPart((state) => state.log, [electionSafety])
  const leader = (id: string, term: number) => ({
    id,
    role: 'server',
    up: true,
    incarnation: 1,
    state: { log: { role: 'leader', term } },
  })

  test('detect the same violations as in a standalone machine', () => {
    const nodes = [leader('n1', 4), leader('n2', 4), { ...leader('n3', 4), state: {} }]
    const view = { nowMs: 0, nodes, node: (id: string) => nodes.find((one) => one.id === id) }
    const memory = ofLog!.memory()
    expect(nodes.map((changed) => ofLog!.check(view, memory, changed))).toEqual([
      undefined,
      'n1 and n2 both lead in term 4',
      undefined,
    ])
  })
})
