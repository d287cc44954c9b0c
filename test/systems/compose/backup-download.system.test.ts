import { once } from 'node:events'
import { readdirSync, writeFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { CLUSTER_HEADER } from '../../../runtime/net/known-cluster.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { fetchOnce } from '../../support/fetch-once.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running, setUpFolder } from '../cluster/support/running.ts'

const HEADER =
  '{"format":"petrel-backup","version":1,"system":"raft-kv","startedAt":"2026-01-01T00:00:00Z","parameters":{}}\n'

test.each<[string, (response: ServerResponse) => unknown, string]>([
  ['ends early', (response) => response.end(HEADER), 'truncated'],
  ['breaks off', (response) => response.write(HEADER, () => response.destroy()), 'http://127.0.0.1'],
  ["is another cluster's", (response) => response.setHeader(CLUSTER_HEADER, 'other').end(), 'another cluster'],
  ['is unknown to an older release', (response) => response.writeHead(404).end(), 'Upgrade the containers'],
  ['is refused', (response) => response.writeHead(503).end('{"error":"no majority"}'), 'no majority'],
])('a backup from containers that %s leaves no file on the host', async (_, respond, message) => {
  const server = createServer((_request, response) => respond(response)).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const directory = await setUpFolder(1)
  writeFileSync(join(directory, 'published-addresses'), `127.0.0.1:${(server.address() as AddressInfo).port}`)
  const folder = temporaryFolder()
  const outcome = await petrelInProcess(folder, ['client', 'raft-kv', 'backup', 'kv.backup', '--directory', directory])
  expect(outcome).toMatchObject({ status: 69, stdout: '', stderr: expect.stringContaining(message) })
  expect(readdirSync(folder)).toEqual([])
})

test('a backup from containers without a majority says whom it waits for, before it fails', async () => {
  const servers = [
    { server: 'n1', status: { role: 'follower', term: 1 } },
    { server: 'n2', status: null },
    { server: 'n3', status: null },
  ]
  let backup: ServerResponse | undefined
  const server = createServer(({ url }, response) => {
    if (url === '/api/status') response.end(JSON.stringify({ servers }))
    else backup = response
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const directory = await setUpFolder(3)
  writeFileSync(join(directory, 'published-addresses'), `127.0.0.1:${(server.address() as AddressInfo).port}`)
  const client = running(['client', 'raft-kv', 'backup', 'kv.backup', '--directory', directory], temporaryFolder())
  await client.says(/Waiting: n2, n3 do not respond, and there is no leader/)
  backup!.writeHead(503).end('{"error":"no majority"}')
  expect(await client.closed).toBe(69)
})

test("outside containers, Raft's HTTP API does not list the keys", async () => {
  const api = running(['client', 'raft-kv', '--directory', await setUpFolder(1), '--http', '0'])
  const [url] = await api.says(/http:\S+/)
  expect((await fetchOnce(`${url}api/backup`)).status).toBe(404)
  api.signal('SIGTERM')
  await api.closed
})
