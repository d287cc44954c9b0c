import { expect, test } from 'vitest'
import { processesIn, running } from '../systems/cluster/support/running.ts'
import { reservePorts } from '../support/ports.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrelInProcess } from './support/in-process.ts'

/** A durable sum that recognizes a repeated request by its id. */
const configOf = (isOpen: boolean, clientsArePeers: boolean): string => `
  import { appendRecord, defineConfig, defineScenario, openJournal, syncJournal, workloadClient } from 'petrel'
  export default defineConfig({ scenarios: [defineScenario({
    name: 'sum', about: 'A sum', defaults: { nodes: 1, clients: 1 }, real: { clientsArePeers: ${clientsArePeers} },
    protocol: { add: { transport: 'datagram', open: ${isOpen} }, sum: { transport: 'datagram' } },
    server: () => ({
      start: (ctx) => {
        const { journal, records } = openJournal(ctx.disk, 'amounts')
        return { journal, amounts: new Map(records) }
      },
      onMessage: ({ journal, amounts }, ctx, from, { id, amount }) => {
        if (amount < 0) return ctx.send(from, { type: 'sum', id, outcome: 'fail', reason: 'it is negative' })
        amounts.set(id, amount)
        appendRecord(journal, ctx.disk, [id, amount])
        syncJournal(journal, ctx.disk)
        ctx.send(from, { type: 'sum', id, outcome: 'ok', output: [...amounts.values()].reduce((a, b) => a + b) })
      },
    }),
    client: ({ operations, servers }) => workloadClient({
      operations, servers, timeoutMs: 200, attempts: 100,
      request: ({ id, input }) => ({ type: 'add', id, ...input }),
      reply: (message) => ({ ...message, operation: message.id }),
    }),
    operation: () => ({ amount: 1 }), properties: [],
  })] })`

async function up({ isOpen = false, clientsArePeers = false, flags = [] as string[] }) {
  const folder = temporaryFolder({ 'petrel.config.ts': configOf(isOpen, clientsArePeers) })
  const [port] = await reservePorts(2)
  const cluster = running(['up', 'sum', '--base-port', String(port), ...flags], folder)
  await cluster.says(/n1 +is up.*\n/)
  return { cluster, petrel: (line: string) => petrelInProcess(folder, line.split(' ')) }
}

test("petrel up and petrel client run a scenario's machines, which keep their data", async () => {
  const { cluster, petrel } = await up({ isOpen: true })
  expect(cluster.text()).toContain(`petrel client sum '{"amount":1}'`)
  expect(await petrel('client sum {"amount":2}')).toEqual({ status: 0, stdout: '2\n', stderr: '' })
  process.kill(processesIn(cluster.text()).get('n1')!, 'SIGKILL')
  await cluster.says(/starts again[^]*is up/)
  expect(JSON.parse((await petrel('client sum {"amount":3} --json')).stdout)).toMatchObject({
    outcome: 'yes',
    output: 5,
  })
  expect(await petrel('client sum {"amount":-1}')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('negative'),
  })
  expect(await petrel('client sum three')).toMatchObject({ status: 64, stderr: expect.stringContaining('as JSON') })
  cluster.signal('SIGINT')
  expect(await cluster.closed).toBe(0)
  expect(await petrel('up sum --nodes 3')).toMatchObject({ status: 64, stderr: expect.stringContaining('not 3') })
})

test('petrel setup --tls and petrel node run a scenario too', async () => {
  const folder = temporaryFolder({ 'petrel.config.ts': configOf(true, false) })
  const petrel = (line: string) => petrelInProcess(folder, line.split(' '))
  const [port] = await reservePorts(1)
  expect((await petrel(`setup sum --tls --base-port ${port}`)).stdout).toContain('use TLS')
  await running(['node', 'sum', 'n1'], folder).says(/listening/)
  expect((await petrel('client sum {"amount":2}')).stdout).toBe('2\n')
})

test('a directory of 0.9 starts although its node has stored nothing', async () => {
  const [port] = await reservePorts(1)
  const folder = temporaryFolder({
    'petrel.config.ts': configOf(true, false),
    'old/configuration/cluster.json': JSON.stringify({ scenario: 'sum', nodes: 1, peers: { n1: `127.0.0.1:${port}` } }),
  })
  const cluster = running(['up', 'sum', '--directory', 'old'], folder)
  expect((await cluster.says(/is up|does not contain the disk/))[0]).toBe('is up')
})

test('a request that is not open gets a warning at the start, and when it is dropped', async () => {
  const { cluster, petrel } = await up({})
  await cluster.says(/would drop "add".*open: true/)
  expect((await petrel('client sum {"amount":2} --timeout 1s')).status).toBe(2)
  await cluster.says(/n1 dropped a message.*add.*open: true/)
})

test('clients that are peers need no open messages', async () => {
  const { petrel } = await up({ clientsArePeers: true })
  expect((await petrel('client sum {"amount":2}')).stdout).toBe('2\n')
})

test('petrel up --record records a scenario across a restart, and petrel replay repeats it', async () => {
  const { cluster, petrel } = await up({ isOpen: true, flags: ['--record', 'recording'] })
  expect((await petrel('client sum {"amount":2}')).stdout).toBe('2\n')
  process.kill(processesIn(cluster.text()).get('n1')!, 'SIGKILL')
  await cluster.says(/starts again[^]*is up/)
  expect((await petrel('client sum {"amount":3}')).stdout).toBe('5\n')
  cluster.signal('SIGINT')
  expect(await cluster.closed).toBe(0)
  expect(await petrel('replay recording')).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/NO DIVERGENCE: \d+ events of 2 incarnations/),
  })
})
