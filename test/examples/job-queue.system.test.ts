import { globSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { until } from '../runtime/host/support/hosted.ts'
import { reservePorts } from '../support/ports.ts'
import { running } from '../systems/cluster/support/running.ts'
import { jobQueueProject, queueAt, startProvider, TOKEN } from './support/job-queue.ts'

const LONG = { timeout: 240_000 }
const NODES = ['n1', 'n2', 'n3', 'worker1', 'worker2']
const SECRETS = { PROVIDER_TOKEN: TOKEN }

async function project() {
  const folder = jobQueueProject()
  const provider = await startProvider()
  const parameters = { providerUrl: `http://127.0.0.1:${provider.port}`, leaseMs: 1_500, pollMs: 100 }
  writeFileSync(join(folder, 'parameters.json'), JSON.stringify(parameters))

  const petrel = async (line: string, exit = 0) => {
    const command = running(line.split(' '), folder, SECRETS)
    expect([await command.closed, command.text()]).toEqual([exit, expect.any(String)])
    return command.text()
  }
  const setUp = async (directory: string, flags: string) => {
    const ports = await reservePorts(NODES.length + 3)
    writeFileSync(join(folder, 'addresses'), NODES.map((id, place) => `${id} 127.0.0.1:${ports[place]}\n`).join(''))
    await petrel(`setup job-queue --addresses addresses --directory ${directory} ${flags}`)
    // The ports after those of the nodes are not reserved.
    const addresses = ports.slice(NODES.length).map((port) => `127.0.0.1:${port}`)
    for (const [place, http] of addresses.entries()) {
      const file = join(folder, directory, 'configuration', `${NODES[place]}.json`)
      writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), http }))
    }
    return queueAt(addresses.map((address) => `http://${address}`))
  }
  const up = (flags: string) => running(['up', 'job-queue', ...flags.split(' ')], folder, SECRETS)
  return { folder, provider, petrel, setUp, up }
}

test('with TLS, each job takes effect once under kills, stops, a new member and a restore', LONG, async () => {
  const { folder, provider, petrel, setUp, up } = await project()
  const queue = await setUp('site', '--tls --parameters parameters.json')
  const cluster = up('--directory site --record recording')
  const pidsOf = (id: string) => [...cluster.text().matchAll(new RegExp(`^${id} +is up .*process (\\d+)`, 'gm'))]
  const leader = () => [...cluster.text().matchAll(/^(n\d) +leads in term/gm)].at(-1)![1]!
  const restart = async (id: string, signal: NodeJS.Signals) => {
    const starts = pidsOf(id).length
    await queue.addJobs(10)
    process.kill(Number(pidsOf(id).at(-1)![1]), signal)
    await queue.addJobs(10)
    await until(() => pidsOf(id).length > starts, cluster.text)
  }
  await until(() => NODES.every((id) => pidsOf(id).length > 0), cluster.text)
  await cluster.says(/leads in term/)

  await restart('worker1', 'SIGKILL')
  await restart(leader(), 'SIGKILL')
  await restart('worker2', 'SIGKILL')
  await restart(leader(), 'SIGTERM')
  const [port] = await reservePorts(1)
  await petrel(`client job-queue add n4 --address 127.0.0.1:${port} --directory site`)
  await petrel('client job-queue transfer n4 --directory site')
  await queue.addJobs(10)
  for (const job of queue.accepted) await queue.awaitStatus(job, 'done')
  expect(provider.charged.toSorted()).toEqual(queue.accepted.toSorted())
  expect(provider.calls).toBeGreaterThan(queue.accepted.length)

  await petrel('client job-queue backup jobs.backup --directory site')
  cluster.signal('SIGINT')
  await cluster.closed
  expect(await petrel('replay recording')).toContain('NO DIVERGENCE')
  const branch = running('replay recording --branch end --runs 1 --nemesis kill'.split(' '), folder)
  // One run need not reach a dead job, so its verdict can be UNKNOWN, but not because of the new member.
  expect([0, 2]).toContain(await branch.closed)
  expect(branch.text()).not.toContain('cannot check')
  const files = globSync('{recording,site}/**', { cwd: folder }).map((file) => join(folder, file))
  const contents = files.filter((file) => statSync(file).isFile()).map((file) => readFileSync(file, 'latin1'))
  expect(contents.some((text) => text.includes('for [secret]'))).toBe(true)
  expect(contents.some((text) => text.includes(TOKEN.split(' ')[1]!))).toBe(false)

  const restored = await setUp('restored', '--restore jobs.backup')
  up('--directory restored')
  await restored.awaitStatus(queue.accepted.at(-1)!, 'done')
  await restored.put('after')
  await restored.awaitStatus('after', 'done')
  expect(provider.charged.slice(queue.accepted.length)).toEqual(['after'])
})

test('the recording of a long id shows the refusal, and its branch fails', LONG, async () => {
  const { petrel, setUp, up } = await project()
  const queue = await setUp('site', '--parameters parameters.json')
  const cluster = up('--directory site --bug long-id --record recording')
  await queue.put('x'.repeat(200))
  await cluster.says(/dropped a message/)
  cluster.signal('SIGINT')
  await cluster.closed
  expect(await petrel('replay recording')).toMatch(/refused \d+ messages?, .*"answer.lease.job": Too big/)
  const branch = await petrel('replay recording --branch end --runs 2 --no-shrink', 1)
  expect(branch).toContain('FAIL job-queue > sockets carry every message')
})

test.each([
  [{ pollMS: 1 }, 'pollMS'],
  [{ providerUrl: 'localhost:4010' }, 'must begin with http://'],
])('setup refuses the parameters %j', async (parameters, words) => {
  const { folder, petrel } = await project()
  writeFileSync(join(folder, 'wrong.json'), JSON.stringify(parameters))
  expect(await petrel('setup job-queue --parameters wrong.json', 64)).toContain(words)
})

test('the image has the system without its scenario, and commands find it there', LONG, async () => {
  const { folder, petrel } = await project()
  await petrel('setup job-queue --compose --directory site')
  const [application, code] = [join(folder, 'site/image/application'), join(folder, 'site/image/petrel')]
  expect(globSync('code/*.ts', { cwd: application }).sort()).toEqual([
    'code/queue.ts',
    'code/system.ts',
    'code/worker.ts',
  ])
  symlinkSync(code, join(application, 'node_modules/petrel'))
  const inImage = running(['setup', 'job-queue'], application, {}, code)
  expect([await inImage.closed, inImage.text()]).toEqual([0, expect.stringContaining('job-queue is set up')])
})

test('a cluster does not start without the secret of its outside service', async () => {
  const command = running(['up', 'job-queue'], jobQueueProject(), { PROVIDER_TOKEN: '' })
  expect(await command.closed).toBe(64)
  expect(command.text()).toContain('The environment variable PROVIDER_TOKEN is not set')
})
