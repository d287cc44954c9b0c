import { once } from 'node:events'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { Agent, fetch } from 'undici'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { running } from '../systems/cluster/support/running.ts'
import { reservePorts } from '../support/ports.ts'
import { PUBLIC_TEST_VALUE, SEARCH_PORT, UPLOADS, WATCHED, writeTestKey } from './support/make-search.ts'
import { present, releasesWith, unpacked } from './support/releases.ts'
import { uploadLoad } from './support/search-load.ts'

const FILES: Readonly<Record<string, string>> = { ...UPLOADS, [WATCHED.path]: WATCHED.text }
/** Slow enough to stay below the rate limit for guests. */
const POLL = { timeout: 90_000, interval: 1_000 }

describe.each(releasesWith('distrisearch'))('DistriSearch data from %s', { timeout: 240_000 }, (release) => {
  test('the cluster starts on its disks with all files, accounts and public folders', async () => {
    await waitForFixedPorts()
    const folder = unpacked(release, 'distrisearch')
    writeTestKey(join(folder, 'cluster'))
    const cluster = running(['up', 'distrisearch', '--directory', 'cluster', '--folder', 'watched'], folder)
    await cluster.says(/(?:[^]*?process \d+\n){3}/)
    await expectContents(folder, 'cluster', SEARCH_PORT + 1)
    await client(folder, `put watched/${WATCHED.path} news/storm.txt overwrite=true --directory cluster`)
    expect(await client(folder, 'get uploads/news/storm.txt - --directory cluster')).toBe(WATCHED.text)
    cluster.signal('SIGINT')
    expect(await cluster.closed).toBe(0)
  })

  test('the checkpoint restores them into a new cluster', async () => {
    const folder = unpacked(release, 'distrisearch')
    const [port] = await reservePorts(1)
    const up = `up distrisearch --nodes 1 --directory new --base-port ${port} --restore checkpoint`
    const cluster = running(up.split(' '), folder)
    await cluster.says(/restored/i)
    await expectContents(folder, 'new', port!)
    cluster.signal('SIGINT')
    expect(await cluster.closed).toBe(0)
  })
})

test('all founders of a cluster from f1dc213c are replaced in turn under load', { timeout: 400_000 }, async () => {
  await waitForFixedPorts()
  const folder = unpacked('f1dc213c', 'distrisearch')
  const keyFile = writeTestKey(join(folder, 'cluster'))
  const cluster = running(['up', 'distrisearch', '--directory', 'cluster'], folder)
  await cluster.says(/coordinates/)
  const ports = await reservePorts(3)
  const load = uploadLoad(keyFile, [SEARCH_PORT, SEARCH_PORT + 1, SEARCH_PORT + 2, ...ports])
  onTestFinished(load.stop)
  for (const [index, port] of ports.entries()) {
    const before = load.acknowledged.length
    await client(folder, `replace n${index + 1} --address 127.0.0.1:${port} --directory cluster`)
    const successor = new RegExp(`coordinator: n[${index + 2}-6]`)
    await expect.poll(() => client(folder, 'status --directory cluster'), POLL).toMatch(successor)
    await expect.poll(() => load.acknowledged.length, POLL).toBeGreaterThan(before)
  }
  await load.stop()
  await expectContents(folder, 'cluster', ports[2]!)
  for (const path of load.acknowledged) expect(await load.download(ports[2]!, path)).toBe(path)
  cluster.signal('SIGINT')
  expect(await cluster.closed).toBe(0)
})

async function client(folder: string, line: string): Promise<string> {
  const ended = await present.call(folder, ['client', 'distrisearch', ...line.split(' ')])
  expect(ended).toMatchObject({ status: 0 })
  return ended.stdout
}

async function expectContents(folder: string, directory: string, port: number): Promise<void> {
  const ca = await client(folder, `authority --directory ${directory}`)
  const dispatcher = new Agent({ connect: { ca } })
  onTestFinished(() => dispatcher.destroy())
  const headers: Record<string, string> = {}
  const request = async (path: string, init: object = {}): Promise<string> => {
    const response = await fetch(`https://127.0.0.1:${port}/api/${path}`, { dispatcher, headers, ...init })
    const body = await response.text()
    if (!response.ok) throw new Error(`${path}: ${response.status} ${body}`)
    return body
  }
  const search = async (query: string): Promise<readonly { id: string; path: string }[]> =>
    JSON.parse(await request(`search?thorough=true&q=${encodeURIComponent(query)}`)).hits
  const found = async (query: string): Promise<readonly string[]> =>
    (await search(query)).map(({ path }) => path).sort()

  await expect.poll(() => found('seabird'), POLL).toEqual(['news/storm.txt'])
  const body = JSON.stringify({ name: 'reader', password: PUBLIC_TEST_VALUE })
  const login = await request('auth/login', { method: 'POST', body, headers: { 'content-type': 'application/json' } })
  headers['authorization'] = `Bearer ${JSON.parse(login).token}`
  await expect.poll(() => found('seabird'), POLL).toEqual(Object.keys(FILES).sort())
  expect(await found('brûlée')).toEqual(['private/café.md'])
  expect(await found('obsolete')).toEqual([])
  for (const { id, path } of await search('seabird')) expect(await request(`files/${id}/download`)).toBe(FILES[path])
}

/** Another checkout may be running this test on the same ports. The port below them serves as a lock. */
async function waitForFixedPorts(): Promise<void> {
  const lock = createServer()
  await vi.waitFor(() => once(lock.listen(SEARCH_PORT - 1, '127.0.0.1'), 'listening'), POLL)
  onTestFinished(() => void lock.close())
}
