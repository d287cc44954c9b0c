import { expect, test } from 'vitest'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { DhtMessage } from '../../nodes/dht/messages/messages.ts'
import type { RaftMessage } from '../../nodes/raft/messages/messages.ts'
import { dictionary } from '../../nodes/dictionary/dictionary.ts'
import { raftServer } from '../../nodes/raft/server.ts'
import type { Rules } from '../../nodes/raft/state/raft.ts'
import { dhtKv } from '../../scenarios/dht-kv.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { coffeeShop } from '../../scenarios/pipelines/coffee-shop.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'

/** A seed whose plan races a read against a handover. */
const RACE_SEED = 24

function altered(scenario: Scenario, ids: RegExp, alter: (machine: AnyMachine) => AnyMachine): Scenario {
  return {
    ...scenario,
    topology: (input) => {
      const topology = scenario.topology(input)
      return {
        ...topology,
        nodes: topology.nodes.map((node) =>
          ids.test(node.id) ? { ...node, machine: () => alter(node.machine()) } : node,
        ),
      }
    },
  }
}

/** Changes or drops the messages that some nodes receive. */
function receiving<Message>(
  scenario: Scenario,
  ids: RegExp,
  change: (message: Message) => Message | undefined,
): Scenario {
  return altered(scenario, ids, (machine) => ({
    ...machine,
    onMessage: (state, ctx, from, message) => {
      const changed = change(message)
      if (changed !== undefined) machine.onMessage(state, ctx, from, changed)
    },
  }))
}

function violated(scenario: Scenario, seed: number, settings: object = {}, choice: object = {}): readonly string[] {
  return executeRun(scenario, planRun(scenario, seed, { ...scenario.defaults, ...settings }, choice)).violations.map(
    ({ property }) => property,
  )
}

test('dht-kv detects a read that misses a write during a handover when read confirmation is disabled', () => {
  expect(violated(dhtKv, RACE_SEED, { bug: 'no-read-confirmation' })).toEqual([
    'an answer holds every acknowledged write',
  ])
  expect(violated(dhtKv, RACE_SEED)).toEqual([])
})

test.each([
  ['R33', raftKv, 85, 'clients are served in the calm'],
  ['forgets-removed', dhtKv, 22, 'a removed node that returns brings its keys back'],
])('clients notice %s, which needs the socket rules and the deployed settings', (bug, scenario, seed, property) => {
  expect(violated(scenario, seed, { bug })).toContain(property)
  expect(violated(scenario, seed)).toEqual([])
})

test('a DHT that refuses the final reads is reported as a violation', () => {
  const evasive = receiving<DhtMessage>(dhtKv, /^c[12]/, (message) =>
    message.type === 'Answer' && message.answer.values !== undefined
      ? { ...message, answer: { status: 503 } }
      : message,
  )
  expect(violated(evasive, RACE_SEED)).toContain('after the faults, reads are complete')
})

test('a reachable Raft follower that never responds violates the catch-up property', () => {
  const deaf = receiving<RaftMessage>(raftKv, /^n3$/, () => undefined)
  const passive = altered(deaf, /^n3$/, (machine) => ({ ...machine, onTimer: () => undefined }))
  expect(violated(passive, 1, { nodes: 3, operations: 10 }, { nemesis: [] })).toContain('followers catch up')
})

test('a gateway that never deletes finished sessions is reported as a violation', () => {
  const hoarding = altered(coffeeShop, /^gateway$/, (machine) => ({
    ...machine,
    start: (ctx) => {
      const state = machine.start(ctx)
      state.keeper.sessions.delete = () => true
      return state
    },
  }))
  expect(violated(hoarding, 1, { operations: 1 }, { nemesis: [] })).toContain(
    'nothing is kept of sessions that are over',
  )
})

/** A client gives up on writing `old` and writes `new`. The first request then arrives, and the client reads. */
function afterAbandonedWrite(rules: Partial<Rules>, arrivesTwice: boolean): readonly string[] {
  const commands = [
    { action: 'set', key: 'x', value: 'old' },
    { action: 'set', key: 'x', value: 'new' },
    { action: 'get', key: 'x' },
  ]
  const client: AnyMachine = {
    start: (ctx) => {
      ctx.setTimer('write', 1_000)
      ctx.setTimer('read', 2_000)
      return {}
    },
    onTimer: (_state, ctx, timer) => {
      for (const id of timer === 'write' ? [0, 1] : [2]) {
        ctx.history.invoke(id, commands[id]!)
        if (id === 0) ctx.history.info(id, 'gave up')
      }
      for (const id of timer === 'read' ? [2] : arrivesTwice ? [0, 1, 0] : [1, 0])
        ctx.send('n1', { type: 'ClientRequest', session: 'c1', serial: id + 1, command: commands[id] })
    },
    onMessage: (_state, ctx, _from, { serial, answer }) => {
      if (serial > 1) ctx.history.ok(serial - 1, answer)
    },
  }
  const scenario = altered(
    altered(raftKv, /^c1$/, () => client),
    /^n1$/,
    () => raftServer({ servers: ['n1'], stateMachine: dictionary }, rules),
  )
  const ordered: Scenario = {
    ...scenario,
    topology: (input) => scenario.topology({ ...input, choose: (_name, options) => options.at(-1)! }),
  }
  const plan = planRun(ordered, 1, { ...raftKv.defaults, nodes: 1, clients: 1 }, { nemesis: [] })
  return executeRun(ordered, { ...plan, syncMs: [50, 50] }).violations.map(({ property }) => property)
}

test.each([
  ['twice', true, /^linearizable/],
  ['after a later write of its session', false, /take effect in order/],
])('a Raft write whose client gave up must not take effect %s', (_, arrivesTwice, property) => {
  expect(afterAbandonedWrite({}, arrivesTwice)).toEqual([])
  expect(afterAbandonedWrite({ isRepeat: (session, serial) => session?.serial === serial }, arrivesTwice)).toEqual([
    expect.stringMatching(property),
  ])
})
