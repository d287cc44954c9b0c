import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { EXTENDED } from '../../support/extended.ts'
import { deploy, type Deployed, HAS_ENGINE, LONG, PATIENT, RUNS_ALL } from './deployed.ts'
import { expectKeys, type Store, STORES, underLoad } from './stores.ts'

function filesIn(folder: string): Record<string, string> {
  return Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]))
}

/** Runs `fault` during a session. A worker and then the client are paused, so that the session cannot end before the fault. */
async function expectRightAnswers(site: Deployed, results: string, fault: () => Promise<unknown>): Promise<void> {
  // On Podman, Compose does not find a paused container.
  const worker = await site.compose('ps', '--quiet', 'worker-1')
  await site.docker('pause', worker)
  const client = site.startClient('--data', 'input', '--results', results, '--timeout', '4m')
  await vi.waitFor(async () => {
    const status = site.startClient('status')
    await status.closed
    expect(status.text()).toContain('Sessions: 1 ')
  }, PATIENT)
  client.signal('SIGSTOP')
  await site.docker('unpause', worker)
  await fault()
  client.signal('SIGCONT')
  expect(await client.closed, `output: ${client.text()}`).toBe(0)
  const session = readdirSync(join(site.folder, results)).find((name) => name.startsWith('session_'))!
  expect(filesIn(join(site.folder, results, session))).toEqual(filesIn(join(site.folder, 'expected')))
}

/** Kills a container while keys are written, recreates all containers, and reads the acknowledged keys. */
async function expectNoLoss(site: Deployed, store: Store, victim: string): Promise<readonly string[]> {
  const { all } = await underLoad(store, () => site.compose('kill', victim))
  await site.recreate()
  await expectKeys(store, all)
  return all
}

test.runIf(HAS_ENGINE)('coffee-shop: a monitor revives a killed worker, and the answers stay right', LONG, async () => {
  const site = await deploy('coffee-shop', '--revive-containers', '--monitors', EXTENDED ? '3' : '1')
  await site.petrel('data', '--transactions', '50000', '--out', 'input')
  await site.petrel('compute', '--data', 'input', '--results', 'expected')
  expect(await site.compose('exec', '-T', 'gateway', 'node', '-p', 'process.getuid()')).toBe('1000')
  await expectRightAnswers(site, 'killed', () => site.compose('kill', 'worker-1'))
  expect(await site.compose('logs')).toContain('"note":"revives a node","detail":{"node":"worker-1"')
  await expectRightAnswers(site, 'recreated', site.recreate)
})

test.runIf(RUNS_ALL)(
  'bike-rides on RabbitMQ, with TLS: the answers survive a killed broker and worker',
  LONG,
  async () => {
    const site = await deploy('bike-rides', '--rabbitmq', '--tls', '--scale', 'join=2')
    await site.petrel('data', '--trips', '100000', '--out', 'input')
    await site.petrel('compute', '--data', 'input', '--results', 'expected')
    await expectRightAnswers(site, 'killed', async () => {
      // Unlike `compose kill`, this counts as a crash, after which the engine restarts the container.
      for (const service of ['rabbitmq', 'worker-1']) {
        const container = await site.compose('ps', '--quiet', service)
        const pid = Number(await site.docker('inspect', '--format', '{{.State.Pid}}', container))
        expect(pid).toBeGreaterThan(1)
        process.kill(pid, 'SIGKILL')
      }
    })
    await expectRightAnswers(site, 'recreated', site.recreate)
  },
)

test.runIf(RUNS_ALL)(
  'raft-kv keeps acknowledged writes, and a server that lost its volume stays out',
  LONG,
  async () => {
    const site = await deploy('raft-kv', '--nodes', '3')
    const { leader } = JSON.parse(
      await site.compose('exec', '-T', 'n1', 'petrel', 'client', 'raft-kv', 'leader', '--json'),
    )
    await expectNoLoss(site, STORES['raft-kv'](site), leader)

    const { volumes } = JSON.parse(await site.compose('config', '--format', 'json'))
    await site.compose('down')
    await site.docker('volume', 'rm', volumes.n3.name)
    await site.compose('run', '--detach', '--name', 'without-disk', 'n3')
    expect(await site.docker('wait', 'without-disk')).toBe('64')
    await site.docker('rm', 'without-disk')
  },
)

test.runIf(RUNS_ALL)('dht-kv keeps acknowledged writes', LONG, async () => {
  const site = await deploy('dht-kv')
  expect(await site.petrel('client', 'set', 'bird', 'petrel')).toBe('ok')
  await expectNoLoss(site, STORES['dht-kv'](site), 'n2')
})

test.runIf(RUNS_ALL)('distrisearch gives a first login, and keeps acknowledged uploads', LONG, async () => {
  const site = await deploy('distrisearch')
  const url = `https://${site.address}`
  const ask = searchAccess.fetch(join(site.folder, 'petrel-data/distrisearch/configuration/access.key'))
  const [page, link] = (await site.petrel('client', 'login')).split('/#login=')
  expect(page).toBe(url)
  expect((await ask(`${url}/api/auth/login`, { method: 'POST', body: JSON.stringify({ link }) })).status).toBe(200)
  const words = await expectNoLoss(site, STORES.distrisearch(site), 'n1')
  expect(await site.petrel('client', 'search', words[0]!)).toContain(`${words[0]}.txt`)
})
