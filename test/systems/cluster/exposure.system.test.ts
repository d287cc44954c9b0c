import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { Agent, fetch as fetchWith } from 'undici'
import { describe, expect, test } from 'vitest'
import { HttpEdge } from '../../../runtime/http/http-edge.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { hosted } from '../../runtime/host/support/hosted.ts'
import { execFileSync } from '../../support/child-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running, setUpFolder } from './support/running.ts'

const run = (folder: string, line: string) => petrelInProcess(folder, line.split(' '))

function statusWithHost(port: number, path: string, host: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path, headers: { host }, agent: false }
    request(options, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end()
  })
}

describe('beyond loopback', () => {
  test.each([
    ['raft-kv --host 10.0.0.1,10.0.0.2', { TLS: true }],
    ['dht-kv --host 10.0.0.1,10.0.0.2', { TLS: true }],
    ['raft-kv --host 10.0.0.1,10.0.0.2 --insecure', { INSECURE: true }],
    ['raft-kv', {}],
  ])('setup %s stores %o', async (words, expected) => {
    const folder = temporaryFolder()
    expect((await run(folder, `setup ${words} --base-port 7101 --directory kv`)).status).toBe(0)
    const { TLS, INSECURE } = JSON.parse(readFileSync(join(folder, 'kv/configuration/params.json'), 'utf8'))
    expect({ TLS, INSECURE }).toEqual(expected)
  })

  test('a machine and its HTTP API do not listen unprotected, unless they are told to', async () => {
    const everywhere = { host: '0.0.0.0', port: 0 }
    await expect(hosted('n1', {}, { listen: [everywhere] })).rejects.toThrow('without TLS')
    expect((await hosted('n1', {}, { listen: [everywhere], insecure: true })).isRunning).toBe(true)
    const edge = { listen: everywhere, routes: [], answer: () => undefined }
    expect(() => new HttpEdge(edge)).toThrow('would serve anyone')
    expect(() => new HttpEdge({ ...edge, insecure: true })).not.toThrow()
  })

  test('a DHT node needs --insecure, and still checks the Host header of its API and its metrics', async () => {
    const folder = temporaryFolder()
    const [port, metrics] = await reservePorts(2)
    const words = `node dht-kv --new-cluster --port ${port} --listen 0.0.0.0 --metrics 0.0.0.0:${metrics}`
    expect(await run(folder, words)).toMatchObject({ status: 64, stderr: expect.stringContaining('--insecure') })
    const node = running(`${words} --insecure --allowed-hosts kv.example`.split(' '), folder)
    await node.says(/serves \/healthz/)
    for (const [at, path] of [
      [port!, '/items'],
      [metrics!, '/healthz'],
    ] as const) {
      const statuses = await Promise.all(
        ['page.example', 'KV.example:1', 'localhost'].map((host) => statusWithHost(at, path, host)),
      )
      expect(statuses).toEqual([403, 200, 200])
    }
  })

  test("Raft's API needs HTTPS and its token", async () => {
    const folder = await setUpFolder(1)
    await running(['up', 'raft-kv', '--directory', folder]).says(/leads in term/)
    const [port] = await reservePorts(1)
    const api = running(['client', 'raft-kv', '--directory', folder, '--http', `0.0.0.0:${port}`])
    const [, tokenFile, authorityFile] = await api.says(/token in (\S+)\.\n.*certificate in (\S+)\.\n/)
    const token = readFileSync(tokenFile!, 'utf8').trim()
    const dispatcher = new Agent({ connect: { ca: readFileSync(authorityFile!) } })
    const credentials = ['', 'Bearer wrong', `Bearer ${token}`, `Basic ${btoa(`any:${token}`)}`]
    const responses = await Promise.all(
      credentials.map((authorization) =>
        fetchWith(`https://127.0.0.1:${port}/api/status`, { dispatcher, headers: { authorization } }),
      ),
    )
    expect(responses.map(({ status }) => status)).toEqual([401, 401, 200, 200])
    expect(await statusWithHost(port!, '/api/status', 'localhost')).toBe(400)
    await dispatcher.destroy()
    api.signal('SIGTERM')
    expect(await api.closed).toBe(0)
  })
})

test('a standalone node creates a cluster only with --new-cluster', async () => {
  const folder = temporaryFolder()
  const [port] = await reservePorts(1)
  const refused = running(['node', 'dht-kv', '--port', String(port)], folder)
  expect([await refused.closed, refused.text()]).toEqual([64, expect.stringContaining('--new-cluster')])
  const first = running(['node', 'dht-kv', '--port', String(port), '--new-cluster'], folder)
  await first.says(/is member/)
  first.signal('SIGTERM')
  await first.closed
  await running(['node', 'dht-kv', '--port', String(port)], folder).says(/is member/)
})

describe('keys, data and recordings', () => {
  const addedToGit = (folder: string): string => {
    execFileSync('git', ['init', '--quiet'], { cwd: folder })
    return execFileSync('git', ['add', '--all', '--dry-run'], { cwd: folder, encoding: 'utf8' })
  }
  const isPrivate = (path: string): boolean => (statSync(path).mode & 0o077) === 0

  test.each([
    'raft-kv --tls --nodes 1 --record recording',
    'distrisearch --nodes 1 --record recording',
    'coffee-shop --tls --workers 1 --monitors 0',
  ])('of up %s are private, and Git ignores them', async (words) => {
    const folder = temporaryFolder()
    const [port] = await reservePorts(4)
    const up = running(`up ${words} --directory here --base-port ${port}`.split(' '), folder)
    await up.says(/leads in term|login link|gateway +is up/)
    up.signal('SIGTERM')
    await up.closed
    expect(addedToGit(folder)).toBe('')
    const folders = ['here/configuration', 'here/data', ...readdirSync(folder).filter((name) => name === 'recording')]
    expect(folders.filter((name) => !isPrivate(join(folder, name)))).toEqual([])
  })

  test("in a folder that has the user's files leave those files alone", async () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'notes.txt'), '')
    const node = await hosted(
      'n1',
      { start: (ctx) => ctx.disk.append('secret', Uint8Array.of(1)) },
      { dataDirectory: folder },
    )
    await node.stop()
    const added = addedToGit(folder)
    expect(added).toContain('notes.txt')
    expect(added).not.toContain('secret')
  })
})
