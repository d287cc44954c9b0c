import { expect, test } from 'vitest'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import type { BrokerMessage } from '../../../nodes/broker/messages.ts'
import { type AnswerLines, LOST, type PipelineMessage } from '../../../nodes/pipeline/gateway/messages.ts'
import { broker } from '../../../scenarios/broker.ts'
import { coffeeShop } from '../../../scenarios/pipelines/coffee-shop.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'

type Change<Message> = (message: Message) => readonly Message[]

/** The properties that a run without faults violates, if each client receives other messages than were sent. */
function violatedWith<Message>(
  scenario: Scenario,
  change: Change<Message>,
  inputs?: readonly object[],
): readonly string[] {
  const alter = (machine: AnyMachine): AnyMachine => ({
    ...machine,
    onMessage: (state, ctx, from, message) => {
      for (const changed of change(message)) machine.onMessage(state, ctx, from, changed)
    },
  })
  const altered: Scenario = {
    ...scenario,
    ...(inputs && { workload: () => inputs.map((input) => ({ atMs: 500, input: input as never })) }),
    topology: (input) => {
      const topology = scenario.topology(input)
      const nodes = topology.nodes.map((node) =>
        node.role === 'client' ? { ...node, machine: () => alter(node.machine()) } : node,
      )
      return { ...topology, nodes }
    },
  }
  const plan = planRun(altered, 1, { ...scenario.defaults, clients: 1, operations: 1 }, { nemesis: [] })
  return executeRun(altered, plan).violations.map(({ property }) => property)
}

test.each([
  ['sums: a stage threw', ['all sessions of living clients are answered']],
  [LOST, []],
])('a session that ends with "%s" is tried again only if the real client would', (reason, violated) => {
  let failed: string | undefined
  const failFirst: Change<PipelineMessage> = (message) => {
    if (message.type !== 'session.answers' || (failed ??= message.session) !== message.session) return [message]
    return [{ type: 'session.over', session: message.session, reason }]
  }
  expect(violatedWith(coffeeShop, failFirst)).toEqual(violated)
})

test('an answer whose cells have run together is wrong', () => {
  const joinCells: Change<PipelineMessage> = (message) => {
    if (message.type !== 'session.answers') return [message]
    const tables = Object.entries(JSON.parse(message.json) as AnswerLines)
    const joined = tables.map(([name, rows]) => [name, rows.map((cells) => [cells.join(', ')])])
    return [{ ...message, json: JSON.stringify(Object.fromEntries(joined)) }]
  }
  const sales = { action: 'analyse', seed: 1, months: ['2024-06'], transactions: 15, users: 9, cataloguesLast: false }
  expect(violatedWith(coffeeShop, joinCells, [sales])).toEqual(['answers are those of a plain computation'])
})

test.each([
  [1, ['what has no queue is returned']],
  [0, []],
])('each reply to a batch is checked, with %i of four unroutable messages confirmed', (confirmed, violated) => {
  const confirmFirst: Change<BrokerMessage> = (message) => {
    if (message.type !== 'basic.return') return [message]
    const { connection, unroutable } = message
    return [
      { type: 'basic.confirm', connection, acked: unroutable.slice(0, confirmed), nacked: [] },
      { ...message, unroutable: unroutable.slice(confirmed) },
    ]
  }
  const batch = { action: 'publish', route: 'nowhere', messages: 4, bytes: 1 }
  expect(violatedWith(broker, confirmFirst, [batch])).toEqual(violated)
})
