/** These tests run only inside .ci/lib/container-engine.sh, so that they never touch another engine. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { EXTENDED } from '../../support/extended.ts'
import { fetchOnce } from '../../support/fetch-once.ts'
import { deploy, type Deployed } from './deployed.ts'

const HAS_ENGINE = process.env['PETREL_TEST_CONTAINERS'] === '1'
const RUNS_ALL = HAS_ENGINE && EXTENDED
const LONG = { timeout: 600_000 }
const PATIENT = { timeout: 120_000, interval: 250 }
const WRITES_PER_PHASE = 20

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

/** Kills a container while keys are written, recreates all containers, and returns the acknowledged keys. */
async function writeThroughFaults(
  site: Deployed,
  victim: string,
  write: (key: string) => Promise<Response>,
): Promise<readonly string[]> {
  const acknowledged: string[] = []
  const over = new AbortController()
  const writers = ['a', 'b', 'c'].map(async (writer) => {
    for (let serial = 0; !over.signal.aborted; serial++) {
      const key = `${writer}${serial}`
      const response = await write(key).catch(() => undefined)
      if (response?.ok === true) acknowledged.push(key)
      await setTimeout(100)
    }
  })
  const moreWrites = async (): Promise<void> => {
    await expect.poll(() => acknowledged.length, PATIENT).toBeGreaterThan(acknowledged.length + WRITES_PER_PHASE)
  }
  try {
    await moreWrites()
    await site.compose('kill', victim)
    await moreWrites()
  } finally {
    over.abort()
    await Promise.all(writers)
  }
  await site.recreate()
  return acknowledged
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
    const urlOf = (key: string): string => `http://${site.address}/api/value?key=${key}`
    const { leader } = JSON.parse(
      await site.compose('exec', '-T', 'n1', 'petrel', 'client', 'raft-kv', 'leader', '--json'),
    )
    const keys = await writeThroughFaults(site, leader, (key) =>
      fetchOnce(urlOf(key), { method: 'PUT', body: JSON.stringify({ value: key }) }),
    )
    for (const key of keys) expect(await (await fetchOnce(urlOf(key))).json()).toMatchObject({ value: key })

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
  const ask = (request: object): Promise<Response> =>
    fetchOnce(`http://${site.address}`, { method: 'POST', body: JSON.stringify(request) })
  expect(await site.petrel('client', 'set', 'bird', 'petrel')).toBe('ok')
  const keys = await writeThroughFaults(site, 'n2', (key) => ask({ type: 'PUT', key, value: key }))
  for (const key of keys) expect(await (await ask({ type: 'GET', key })).json()).toMatchObject({ value: key })
})

test.runIf(RUNS_ALL)('distrisearch gives a first login, and keeps acknowledged uploads', LONG, async () => {
  const site = await deploy('distrisearch')
  const url = `https://${site.address}`
  const ask = searchAccess.fetch(join(site.folder, 'petrel-data/distrisearch/configuration/access.key'))
  const [page, link] = (await site.petrel('client', 'login')).split('/#login=')
  expect(page).toBe(url)
  expect((await ask(`${url}/api/auth/login`, { method: 'POST', body: JSON.stringify({ link }) })).status).toBe(200)
  const words = await writeThroughFaults(site, 'n1', (word) =>
    ask(`${url}/api/files?path=${word}.txt`, { method: 'PUT', body: word }),
  )
  for (const word of words) {
    const id = resourceId({ node: 'uploads', path: `${word}.txt` })
    expect(await (await ask(`${url}/api/files/${id}/download`)).text()).toBe(word)
  }
  expect(await site.petrel('client', 'search', words[0]!)).toContain(`${words[0]}.txt`)
})
