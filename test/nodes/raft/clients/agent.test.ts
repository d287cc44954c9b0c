import { describe, expect, test, vi } from 'vitest'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../../nodes/dictionary/schemas.ts'
import { type AgentState, raftAgent } from '../../../../nodes/raft/clients/agent.ts'
import type { SessionPoolState } from '../../../../nodes/raft/clients/session-pool.ts'
import type { AskedOutcome } from '../../../../nodes/raft/messages/asking.ts'
import type { RaftMessage } from '../../../../nodes/raft/messages/messages.ts'
import { formatServer } from '../../../../nodes/raft/storage/persistence.ts'
import { raftProtocol } from '../../../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../../../nodes/raft/messages/schemas.ts'
import { raftServer } from '../../../../nodes/raft/server.ts'
import type { AnyMachine, Context } from '../../../../sim/machine/machine.ts'
import { World } from '../../../../sim/world.ts'
import { HandDriven } from '../../support/hand-driven.ts'
import { raftKvSystem } from '../../../../systems/raft-kv-entry.ts'
import { SystemNode } from '../../../../nodes/system/system-node.ts'

const SERVERS = ['n1', 'n2', 'n3']
const set = { action: 'set', key: 'x', value: 'a' }
const get = { action: 'get', key: 'x' }

function agent(maxWaiting?: number): HandDriven<AgentState> {
  const machine = raftAgent({
    servers: SERVERS,
    stateMachine: dictionary,
    serverTimeoutMs: 150,
    timeToRetryMs: 2_000,
    ...(maxWaiting === undefined ? {} : { maxWaiting }),
  })
  return new HandDriven<AgentState>(machine as AnyMachine, 'c1')
}

function replyTo(of: HandDriven<AgentState>, outcome: object): ReturnType<HandDriven<AgentState>['receive']> {
  const { server, session, serial } = of.state.client
  return of.receive(server!, { type: 'ClientReply', session, serial, ...outcome })
}

describe('raftAgent', () => {
  test('runs commands one at a time and replies to each requester', () => {
    const one = agent()
    one.receive('person', { type: 'Ask', id: 7, command: set })
    expect(one.receive('page', { type: 'Ask', id: 7, command: get })).toEqual([])
    expect(replyTo(one, { status: 'ok', answer: null })).toMatchObject([
      { to: 'person', message: { type: 'Answered', id: 7, result: { outcome: 'ok', answer: null } } },
      { message: { type: 'ClientRequest', serial: 2, command: get } },
    ])
    expect(replyTo(one, { status: 'ok', answer: 'a' })).toMatchObject([
      { to: 'page', message: { id: 7, result: { outcome: 'ok', answer: 'a' } } },
    ])
  })

  test('retries on another server with the same serial and reports a timed-out write as unknown', () => {
    const one = agent()
    const [first] = one.receive('person', { type: 'Ask', id: 1, command: set })
    const [second] = one.fire('retry')
    expect(second!.to).not.toBe(first!.to)
    expect(second!.message).toEqual(first!.message)
    expect(one.fire('give up')).toMatchObject([{ to: 'person', message: { id: 1, result: { outcome: 'unknown' } } }])
    one.receive('person', { type: 'Ask', id: 2, command: get })
    expect(one.fire('give up')).toMatchObject([{ to: 'person', message: { id: 2, result: { outcome: 'failed' } } }])
  })

  test('rejects requests beyond maxWaiting', () => {
    const one = agent(1)
    for (const id of [1, 2]) expect(one.receive('person', { type: 'Ask', id, command: set })).toHaveLength(2 - id)
    expect(one.receive('person', { type: 'Ask', id: 3, command: set })).toMatchObject([
      { message: { id: 3, result: { outcome: 'failed', reason: 'too much is asked at once' } } },
    ])
  })

  test('in `petrel client`, spreads reads over all servers using a single random stream', () => {
    const parameters = { SERVER_TIMEOUT: 150, TIME_TO_RETRY: 2_000 }
    const { setup } = new SystemNode(raftKvSystem.definition, { servers: SERVERS, parameters }, 'c1')
    const one = new HandDriven<SessionPoolState>(raftKvSystem.replication.poolOf(setup), 'c1')
    const named = vi.spyOn(one.ctx.random, 'named')
    const asked = new Set<string>()
    for (let id = 0; id < 50; id++) {
      asked.add(one.receive('person', { type: 'Ask', id, command: get })[0]!.to)
      const { server, name, serial } = one.state.agents[0]!.client
      one.receive(server!, { type: 'ClientReply', session: name, serial, status: 'ok', answer: null })
    }
    expect(asked).toEqual(new Set(SERVERS))
    expect(new Set(named.mock.calls.flat()).size).toBe(1)
  })
})

/** Sends the commands one at a time and collects the outcomes. */
function person(commands: readonly (typeof set | typeof get | null)[]): AnyMachine {
  const ask = (ctx: Context<RaftMessage>, id: number): void => {
    if (id < commands.length) ctx.send('c1', { type: 'Ask', id, command: commands[id]! })
  }
  return {
    start: (ctx: Context<RaftMessage>): AskedOutcome[] => {
      ask(ctx, 0)
      return []
    },
    onMessage: (state: AskedOutcome[], ctx: Context<RaftMessage>, _from: string, message: RaftMessage) => {
      if (message.type !== 'Answered') return
      state.push(message.result)
      ask(ctx, message.id + 1)
    },
  }
}

test('raftAgent writes, reads and polls server status in a simulated cluster with one server down', () => {
  const world = new World({
    seed: 3,
    // The person stands for a page in the agent's own process, which uses no socket.
    socketRules: false,
    protocol: raftProtocol('stream', raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema), dictionary),
    nodes: [
      ...SERVERS.map((id) => ({
        id,
        role: 'server',
        disk: formatServer(id),
        machine: () => raftServer({ servers: [...SERVERS, 'n4'], stateMachine: dictionary }),
      })),
      { id: 'c1', role: 'client', machine: () => raftAgent({ servers: [...SERVERS, 'n4'], stateMachine: dictionary }) },
      { id: 'person', role: 'person', machine: () => person([set, get, null]) },
      { id: 'n4', role: 'deaf', machine: () => ({ start: () => ({}), onMessage: () => undefined }) },
    ],
  })
  const received = (): AskedOutcome[] => world.state<AskedOutcome[]>('person') ?? []
  for (let events = 0; received().length < 3 && events < 100_000; events++) world.step()
  expect(received().slice(0, 2)).toEqual([
    { outcome: 'ok', answer: null },
    { outcome: 'ok', answer: 'a' },
  ])
  const [, , polled] = received()
  if (polled?.outcome !== 'status') throw new Error('it was not told how the servers are')
  expect(polled.servers.map(({ server }) => server)).toEqual([...SERVERS, 'n4'])
  expect(polled.servers.filter(({ status }) => status?.role === 'leader')).toHaveLength(1)
  expect(polled.servers.at(-1)).toEqual({ server: 'n4', status: null })
})
