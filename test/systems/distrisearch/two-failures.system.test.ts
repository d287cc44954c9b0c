import { join } from 'node:path'
import { expect, test } from 'vitest'
import { clusterFetch } from '../../../runtime/tls/node-fetch.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { ROOT } from '../../support/compiler.ts'
import { sample } from '../../support/extended.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'

/** Set the variable to the folder of a built release, to start with its data and upgrade one node at a time. */
const PREVIOUS_VERSION = process.env['PETREL_TEST_PREVIOUS_RELEASE']
/** A paused node is harder to notice than a killed one, whose connections break. */
const IS_PAUSED = process.env['PETREL_TEST_PAUSE'] === '1'

const NODES = [0, 1, 2, 3, 4]
const PAIRS = NODES.flatMap((one) => NODES.slice(one + 1).map((other) => [one, other]))
const PATHS = [...'abcdefghijkl'].map((name) => `${name}.txt`)
const ADA = JSON.stringify({ name: 'ada', password: 'correct horse' })
const POLL = { timeout: 90_000, interval: 500 }

test('a user is served while any two of five nodes are down, and a logout holds', { timeout: 600_000 }, async () => {
  const ports = await reservePorts(NODES.length)
  const folder = temporaryFolder({ addresses: ports.map((port, node) => `n${node + 1} 127.0.0.1:${port}`).join('\n') })
  const petrel = (line: string, code = ROOT) => running([...line.split(' '), '--directory', 'ring'], folder, {}, code)
  expect(await petrel('setup distrisearch --addresses addresses', PREVIOUS_VERSION).closed).toBe(0)
  const keyFile = join(folder, 'ring/configuration/access.key')
  const [asOperator, asUser] = [searchAccess.fetch(keyFile), clusterFetch(keyFile)]
  const urlOf = (node: number, path: string) => `https://127.0.0.1:${ports[node]}${path}`
  const ask = (node: number, token: string, path: string, method = 'GET') =>
    asUser(urlOf(node, path), { method, headers: { authorization: `Bearer ${token}` } })
  const logIn = async (node: number): Promise<string> => {
    const attempt = () => asUser(urlOf(node, '/api/auth/login'), { method: 'POST', body: ADA })
    let response: Response | undefined
    await expect.poll(async () => (response = await attempt()).status, POLL).not.toBe(429)
    expect(response!.status).toBe(200)
    return ((await response!.json()) as { token: string }).token
  }
  const start = (node: number, code = ROOT) => petrel(`node distrisearch n${node + 1}`, code)
  const allAreReady = async () => {
    const statusOf = async (node: number) =>
      (await asOperator(urlOf(node, '/health/ready')).catch(() => undefined))?.status
    await expect.poll(() => Promise.all(NODES.map(statusOf)), POLL).toEqual(NODES.map(() => 200))
  }

  const processes = NODES.map((node) => start(node, PREVIOUS_VERSION))
  await allAreReady()
  await asOperator(urlOf(0, '/api/accounts/ada'), { method: 'PUT', body: '{"password":"correct horse"}' })
  for (const path of PATHS) {
    const upload = { method: 'PUT', body: `gannet ${path}` }
    expect((await asOperator(urlOf(0, `/api/files?path=${path}`), upload)).status).toBe(200)
  }
  const revokedEarlier = await logIn(0)
  expect((await ask(0, revokedEarlier, '/api/auth/logout', 'POST')).status).toBe(200)
  if (PREVIOUS_VERSION !== undefined) {
    for (const node of NODES) {
      processes[node]!.signal('SIGTERM')
      await processes[node]!.closed
      processes[node] = start(node)
      await allAreReady()
    }
    for (const node of processes) await node.says(/(WIDEN|widens)[^]*ring settled/)
  }

  for (const pair of sample(PAIRS, 2)) {
    for (const node of pair) processes[node]!.signal(IS_PAUSED ? 'SIGSTOP' : 'SIGKILL')
    const live = NODES.find((node) => !pair.includes(node))!
    const token = await logIn(live)
    const found = await ask(live, token, '/api/search?q=gannet')
    const { hits } = (await found.json()) as { hits: { id: string; fileId: string; path: string }[] }
    expect(hits.map(({ path }) => path).sort(), `search without ${pair}`).toEqual(PATHS)
    const downloads = hits.map(async ({ id, fileId }, index) =>
      (await ask(live, token, `/api/files/${index % 2 === 0 ? id : fileId}/download`)).text(),
    )
    expect(await Promise.all(downloads), `downloads without ${pair}`).toEqual(hits.map(({ path }) => `gannet ${path}`))
    expect(await (await asOperator(urlOf(live, '/api/accounts'))).json()).toEqual([{ name: 'ada', role: 'user' }])
    expect((await ask(live, revokedEarlier, '/api/search?q=gannet')).status).toBe(401)
    expect((await ask(live, token, '/api/auth/logout', 'POST')).status).toBe(200)

    for (const node of pair) {
      if (IS_PAUSED) processes[node]!.signal('SIGCONT')
      else processes[node] = start(node)
    }
    await allAreReady()
    const refusals = NODES.map(async (node) => (await ask(node, token, '/api/search?q=gannet')).status)
    expect(await Promise.all(refusals), `revoked without ${pair}`).toEqual(NODES.map(() => 401))
  }
})
