import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Connection } from 'rabbitmq-client'
import { expect, onTestFinished, test } from 'vitest'
import { ANSWER_NAMES } from '../../../nodes/coffee-shop/answers.ts'
import { coffeeShopPipeline } from '../../../nodes/coffee-shop/pipeline.ts'
import { planOf, topologyOf } from '../../../nodes/pipeline/declaration/plan.ts'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { readDeployment } from '../../../systems/pipeline/deployment.ts'
import { reservePorts } from '../../support/ports.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { hasRabbitMq, RABBITMQ_URL } from '../../conformance/broker/rabbitmq.ts'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'
import { isAlive, processesIn, running } from '../cluster/support/running.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { EXTENDED } from '../../support/extended.ts'

/** The text of each result file in a folder. */
function answersIn(folder: string): readonly string[] {
  return ANSWER_NAMES.map((name) => readFileSync(join(folder, `${name}.csv`), 'utf8'))
}

function sessionsIn(folder: string): readonly string[] {
  const names = existsSync(folder) ? readdirSync(folder) : []
  return names.filter((name) => name.startsWith('session_')).map((name) => join(folder, name))
}

test('a client gets the same results as petrel compute when a worker and the client are killed', async () => {
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '3000', '--out', 'sales'])
  const [port] = await reservePorts(1)
  const shop = running(['up', 'coffee-shop', '--base-port', String(port), '--monitors', '0'], folder)
  await until(
    () => processesIn(shop.text()).size === 4,
    () => shop.text(),
  )
  const nodes = processesIn(shop.text())

  const ask = ['client', 'coffee-shop', '--data', 'sales', '--results', 'answers']
  const killed = running(ask, folder)
  await until(() => sessionsIn(join(folder, 'answers')).length > 0)
  process.kill(nodes.get('worker-1')!, 'SIGKILL')
  killed.signal('SIGKILL')
  await killed.closed
  const [session] = sessionsIn(join(folder, 'answers'))
  const client = running(ask, folder)
  expect(
    (await petrelInProcess(folder, ['compute', 'coffee-shop', '--data', 'sales', '--results', 'plain'])).status,
  ).toBe(0)
  expect([await client.closed, client.text()]).toEqual([0, expect.stringMatching(/^petrel: Resuming session \S+\.$/m)])

  const whole = session!.replace('.unfinished', '')
  expect(sessionsIn(join(folder, 'answers'))).toEqual([whole])
  expect(readdirSync(whole).sort()).toEqual(ANSWER_NAMES.map((name) => `${name}.csv`).sort())
  expect(answersIn(whole)).toEqual(answersIn(join(folder, 'plain')))
  expect(shop.text()).toMatch(/^worker-1 +was killed \(SIGKILL\); starts again$/m)

  const second = petrel(folder, ['up', 'coffee-shop'])
  expect(second).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('is already in use by another petrel up'),
  })
  shop.signal('SIGINT')
  expect(await shop.closed).toBe(0)
  expect([...nodes.values(), ...processesIn(shop.text()).values()].filter(isAlive)).toEqual([])
  const other = petrel(folder, ['up', 'coffee-shop', '--workers', '3'])
  expect(other).toMatchObject({ status: 64, stderr: expect.stringContaining('is set up with 2 workers, not 3') })
}, 60_000)

test('dedicated workers give the same results as petrel compute when one of them is killed', async () => {
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '3000', '--out', 'sales'])
  await petrelInProcess(folder, ['compute', 'coffee-shop', '--data', 'sales', '--results', 'plain'])
  const [port] = await reservePorts(1)
  const scale = ['--scale', 'filter=2,join=2,payments_of_batch=1', '--workers', '1']
  const shop = running(['up', 'coffee-shop', '--base-port', String(port), '--monitors', '0', ...scale], folder)
  await until(
    () => processesIn(shop.text()).size === 8,
    () => shop.text(),
    60_000,
  )
  const client = running(['client', 'coffee-shop', '--data', 'sales'], folder)
  await until(
    () => sessionsIn(join(folder, 'results')).length > 0,
    () => client.text(),
    60_000,
  )
  process.kill(processesIn(shop.text()).get('join-2')!, 'SIGKILL')
  expect(await client.closed).toBe(0)
  expect(answersIn(sessionsIn(join(folder, 'results'))[0]!)).toEqual(answersIn(join(folder, 'plain')))
}, 120_000)

test.runIf(EXTENDED)(
  'a second copy of a worker permanently replaces the first, and the client gets its results',
  async () => {
    const folder = temporaryFolder()
    await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '3000', '--out', 'sales'])
    await petrelInProcess(folder, ['compute', 'coffee-shop', '--data', 'sales', '--results', 'plain'])
    const [port] = await reservePorts(1)
    const up = ['up', 'coffee-shop', '--base-port', String(port), '--workers', '1', '--monitors', '0']
    const shop = running(up, folder)
    await until(
      () => processesIn(shop.text()).size === 3,
      () => shop.text(),
      60_000,
    )
    const client = running(['client', 'coffee-shop', '--data', 'sales', '--results', 'answers'], folder)
    await until(() => sessionsIn(join(folder, 'answers')).length > 0)
    // Copy the configuration but not the data, as if on another host.
    cpSync(join(folder, 'petrel-data/coffee-shop/configuration'), join(folder, 'elsewhere/configuration'), {
      recursive: true,
    })
    const copy = running(['node', 'coffee-shop', 'worker-1', '--directory', 'elsewhere'], folder)
    await shop.says(
      /^worker-1 +.*it was replaced by another process .*\nworker-1 +ended \(exit code 69\); stays down$/m,
    )
    expect([await client.closed, client.text()]).toEqual([0, expect.stringContaining('query_4.csv')])
    expect(answersIn(sessionsIn(join(folder, 'answers'))[0]!)).toEqual(answersIn(join(folder, 'plain')))
    expect(isAlive(copy.pid)).toBe(true)
  },
  120_000,
)

test.runIf(hasRabbitMq)('RabbitMQ can replace the built-in broker', async () => {
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '300', '--out', 'sales'])
  await petrelInProcess(folder, ['compute', 'coffee-shop', '--data', 'sales', '--results', 'plain'])
  const [port] = await reservePorts(1)
  const up = ['up', 'coffee-shop', '--base-port', String(port), '--workers', '1', '--monitors', '0']
  const wrong = Object.assign(new URL(RABBITMQ_URL), { password: 'wrong' }).href
  writeFiles(folder, { 'wrong.url': wrong, 'right.url': RABBITMQ_URL })
  expect(petrel(folder, [...up, '--broker-file', 'wrong.url'])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('rejected the login (ACCESS_REFUSED'),
  })
  const shop = running([...up, '--broker-file', 'right.url'], folder)
  await until(
    () => processesIn(shop.text()).size === 2,
    () => shop.text(),
  )
  onTestFinished(() => deleteQueues(join(folder, 'petrel-data/coffee-shop')))
  if (process.platform === 'linux')
    for (const pid of processesIn(shop.text()).values())
      expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).not.toContain('amqp:')
  const client = running(['client', 'coffee-shop', '--data', 'sales', '--results', 'answers'], folder)
  expect([await client.closed, client.text()]).toEqual([0, expect.stringContaining('query_4.csv')])
  expect(answersIn(sessionsIn(join(folder, 'answers'))[0]!)).toEqual(answersIn(join(folder, 'plain')))
  shop.signal('SIGTERM')
  expect(await shop.closed).toBe(0)
  const own = petrel(folder, up)
  expect(own).toMatchObject({ status: 64, stderr: expect.stringContaining('Set PETREL_BROKER_URL') })
})

/** The queues would outlive the test on a shared RabbitMQ. */
async function deleteQueues(directory: string): Promise<void> {
  const { workers, broker } = readDeployment(layoutOf(directory), 'coffee-shop')!
  const { queues: name } = broker as { readonly queues: string }
  const { queues } = topologyOf(planOf({ ...coffeeShopPipeline({ instances: workers }), name }), 20)
  const connection = new Connection(RABBITMQ_URL)
  for (const { queue } of queues!) await connection.queueDelete(queue)
  await connection.queueDelete(`${name}.self-check`)
  await connection.close()
}

test('reports a missing gateway and options that do not apply', async () => {
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['data', 'coffee-shop', '--transactions', '30', '--out', 'sales'])
  const said = async (...words: readonly string[]): Promise<unknown> => {
    const { status, stderr } = await petrelInProcess(folder, words)
    return [status, stderr]
  }
  expect(await said('client', 'coffee-shop', '--results', 'answers')).toEqual([
    64,
    expect.stringContaining('--data FOLDER'),
  ])
  expect(await said('client', 'coffee-shop', '--data', 'none', '--results', 'answers')).toEqual([
    64,
    'petrel: There is no folder none. Check the path passed to --data.\n',
  ])
  expect(await said('up', 'coffee-shop', '--tokens', '3')).toEqual([
    64,
    'petrel: --tokens does not apply to coffee-shop. Remove it.\n',
  ])
  expect(await said('up', 'raft-kv', '--workers', '3')).toEqual([
    64,
    'petrel: --workers does not apply to raft-kv. Remove it.\n',
  ])
  expect(await said('setup', 'coffee-shop', '--cities', 'toronto')).toEqual([64, expect.stringContaining('--cities')])
  const [port] = await reservePorts(1)
  const alone = ['--data', 'sales', '--results', 'answers', '--address', `127.0.0.1:${port}`]
  expect(await said('client', 'coffee-shop', ...alone)).toEqual([
    69,
    expect.stringMatching(/^petrel: No gateway answers at /m),
  ])
  expect(sessionsIn(join(folder, 'answers'))).toEqual([])
})
