import { createRequire } from 'node:module'
import { expect, test } from 'vitest'
import {
  checkOperations,
  type QueuedMessage,
  rabbitmq,
  type Simulation,
  simulation,
  type SimulationBody,
} from '../../../runner/testing/index.ts'
import { sized } from '../../support/extended.ts'
import { useTemporaryReports } from '../../service-checks/script/support.ts'
import { CLIENTS, OUTCOMES, outcomesOf } from './conformance.ts'

const mq = rabbitmq()
const PERSISTENT = { persistent: true }

async function call(method: string, ...items: readonly unknown[]): Promise<string> {
  return (await fetch(`http://api:3000/${method}`, { method: 'POST', body: JSON.stringify(items) })).text()
}
const queued = (sim: Simulation, queue = 'jobs') => sim.service('mq').query<QueuedMessage[]>(queue)
const bodies = async (sim: Simulation) => (await queued(sim)).map(({ body }) => body)

function withJobs(body: SimulationBody, runs = 1): Promise<void> {
  return simulation(
    { services: { mq, api: { run: './apps/jobs.mjs', faults: false } }, runs, timeLimit: '1h' },
    async (sim) => {
      await call('assertQueue', 'jobs')
      await body(sim)
    },
  )
}

useTemporaryReports()

test.each(CLIENTS)('the simulated broker gives the client %s the same outcomes as RabbitMQ', (CLIENT) => {
  const cases = { run: './apps/cases.mjs', env: { CLIENT, AMQP_URL: 'amqp://mq' }, ready: 'exit' } as const
  return simulation({ services: { mq, cases }, runs: sized(1, 20) }, async (sim) => {
    expect(outcomesOf(sim.service('cases').output())).toEqual(OUTCOMES)
  })
})

test('a power loss keeps confirmed persistent messages, their expiry, and removed bindings', () =>
  withJobs(async (sim) => {
    await call('assertQueue', 'delayed', { messageTtl: 60_000, deadLetterExchange: '', deadLetterRoutingKey: 'jobs' })
    for (const method of ['bindQueue', 'unbindQueue']) await call(method, 'jobs', 'amq.direct', 'old')
    await call('bindQueue', 'jobs', 'amq.direct', 'new')
    await call('publish', '', 'delayed', 'delayed', PERSISTENT)
    await sim.sleep('40s')
    await call('publish', '', 'jobs', 'transient')
    await call('publish', '', 'jobs', 'persistent', PERSISTENT)
    await sim.service('mq').powerOff()
    await sim.service('mq').start()
    expect(await bodies(sim)).toEqual(['persistent'])
    await sim.sleep('21s')
    await call('checkQueue', 'jobs')
    for (const key of ['old', 'new']) await call('publish', 'amq.direct', key, key)
    expect(await bodies(sim)).toEqual(['persistent', 'delayed', 'new'])
  }, 3))

test('no fault loses a confirmed persistent message', () =>
  withJobs(
    async (sim) => {
      const confirmed: string[] = []
      await sim.withFaults(['crash', 'deploy', 'disk'], async () => {
        for (const id of ['a', 'b', 'c'])
          if ((await call('publish', '', 'jobs', id, PERSISTENT)) === 'ok') confirmed.push(id)
      })
      await sim.settle()
      expect(await bodies(sim)).toEqual(expect.arrayContaining(confirmed))
    },
    sized(8, 200),
  ))

test('the search finds a lost transient message, and the report names the publish', async () => {
  const run = withJobs(async (sim) => {
    const confirmed = await sim.withFaults(['kill'], () => call('publish', '', 'jobs', 'order 17'))
    if (confirmed === 'ok') expect(await bodies(sim)).toHaveLength(1)
  }, 100)
  await expect(run).rejects.toThrow(/basic\.publish jobs[^]*order 17/)
})

test('amqplib works in the test body, although it saves setImmediate when it is imported', () => {
  const { connect } = createRequire(import.meta.url)('amqplib')
  return simulation({ services: { mq }, runs: 1 }, async (sim) => {
    const channel = await (await connect('amqp://mq')).createConfirmChannel()
    await channel.assertQueue('jobs')
    channel.sendToQueue('jobs', Buffer.from('job'))
    await channel.waitForConfirms()
    expect(await bodies(sim)).toEqual(['job'])
  })
})

test('checkOperations sees a message that a retry has queued twice', async () => {
  const check = checkOperations({
    services: { mq, api: { run: './apps/jobs.mjs', faults: false } },
    setup: () => call('assertQueue', 'jobs'),
    operations: { send: { run: () => call('publish', '', 'jobs', 'job'), retryable: true } },
  })
  await expect(check).rejects.toThrow(/repeated: send[^]*jobs/)
})

test('trials share a world, in which each starts with the messages of setup', async () => {
  let resetCosts: unknown
  await checkOperations({
    services: { mq: rabbitmq({ faults: false }), api: { run: './apps/jobs.mjs', faults: false } },
    setup: async () => [await call('assertQueue', 'jobs'), await call('publish', '', 'jobs', 'first')],
    operations: { send: () => call('publish', '', 'jobs', 'job'), purge: () => call('purgeQueue', 'jobs') },
    outcome: ({ body }) => (body === 'ok' ? 'ok' : 'unknown'),
    onSummary: ({ operations }) => (resetCosts = operations!.resetCosts),
  })
  expect(resetCosts).toEqual([])
})

test('a lost confirm leaves the message in its queue', () =>
  withJobs(async (sim) => {
    sim.loseResponse('basic.publish jobs')
    expect(await call('publish', '', 'jobs', 'job')).toBe('failed')
    expect(await bodies(sim)).toEqual(['job'])
  }))

test.each([
  ['two missed heartbeats', 120_000, (sim: Simulation) => sim.service('api').powerOff()],
  ['the acknowledgement timeout', 1_800_000, () => {}],
])('a delivery returns to its queue after %s', (_name, afterMs, abandon) =>
  withJobs(async (sim) => {
    await call('publish', '', 'jobs', 'job', { messageId: 'm1' })
    await call('get', 'jobs')
    await abandon(sim)
    await sim.sleep(afterMs - 5000)
    expect(await queued(sim)).toMatchObject([{ unacked: true, properties: { messageId: 'm1' } }])
    await sim.sleep(10_000)
    expect(await queued(sim)).toMatchObject([{ unacked: false }])
  }),
)

test.each([
  ['exchange.bind', 'bindExchange', ['amq.topic', 'amq.direct', '']],
  ['x-max-priority', 'assertQueue', ['urgent', { maxPriority: 5 }]],
  ['headers', 'assertExchange', ['by-header', 'headers']],
])('using %s fails the test even if the service catches errors', async (feature, method, items) => {
  await expect(withJobs(async () => void (await call(method, ...items)))).rejects.toThrow(
    new RegExp(`does not support .*${feature}`),
  )
})
