import { randomBytes } from 'node:crypto'
import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { reservePorts } from '../../support/ports.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { restoreCheckpoint, saveCheckpoint } from '../../../systems/distrisearch/client/checkpoint-commands.ts'
import { NodeClient } from '../../../systems/distrisearch/client/node-client.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { searchRing, type SearchRingNode } from '../support/search-ring.ts'
import { EXTENDED } from '../../support/extended.ts'

/** Three chunks. */
const LARGE_BYTES = 2_100_000

interface Upload {
  readonly path: string
  readonly body: Buffer
  acknowledgedMs: number
}

/** Keeps overwriting three paths until aborted. */
async function upload(
  { url, keyFile }: SearchRingNode,
  name: string,
  uploads: Upload[],
  signal: AbortSignal,
): Promise<void> {
  for (let place = 0; !signal.aborted; place++) {
    const body = randomBytes(place % 5 === 1 ? LARGE_BYTES : 1_000 + place)
    const made: Upload = { path: `${name}/${place % 3}.bin`, body, acknowledgedMs: Infinity }
    uploads.push(made)
    const headers = await searchAccess.headers(keyFile)
    const { status } = await fetch(`${url}/api/files?path=${made.path}&overwrite=true`, {
      method: 'PUT',
      body,
      headers,
    })
    if (status === 200) made.acknowledgedMs = performance.now()
  }
}

function pieces(folder: string): readonly string[] {
  const all = readdirSync(join(folder, 'pieces'), { recursive: true, encoding: 'utf8' })
  return all.map((path) => join(folder, 'pieces', path)).filter((path) => statSync(path).isFile())
}

test(
  'a checkpoint taken under load restores every acknowledged file exactly into an empty cluster',
  { timeout: 120_000 },
  async () => {
    const nodes = await searchRing(3, { hasAccounts: true })
    const client = new NodeClient([nodes[0]!.url], nodes[0]!.keyFile)
    const account = JSON.stringify({ password: 'correct horse', role: 'user' })
    await client.json('/api/accounts/ada', { method: 'PUT', body: account })
    const isPublic = JSON.stringify({ node: 'uploads', path: 'n1', isPublic: true })
    await client.json('/api/public-folders', { method: 'PUT', body: isPublic })

    const stopping = new AbortController()
    const uploads: Upload[] = []
    const loads = nodes.map((node, place) => upload(node, `n${place + 1}`, uploads, stopping.signal))
    const acknowledged = () => uploads.filter(({ acknowledgedMs }) => acknowledgedMs < Infinity)
    await until(
      () => acknowledged().length > 10,
      () => uploads.length,
      60_000,
    )
    const paths = new Set(acknowledged().map(({ path }) => path))
    const beganMs = performance.now()
    const folder = join(temporaryFolder(), 'saved')
    const saved = await saveCheckpoint(folder)(client)
    stopping.abort()
    await Promise.all(loads)
    expect(saved.document['files']).toBeGreaterThanOrEqual(paths.size)

    const others = await searchRing(3, { hasAccounts: true })
    const other = new NodeClient([others[1]!.url], others[1]!.keyFile)
    expect(await restoreCheckpoint(folder)(other)).toMatchObject({
      outcome: 'yes',
      document: { files: saved.document['files'], bytes: saved.document['bytes'], replaced: 0 },
    })
    for (const path of paths) {
      const id = resourceId({ node: 'uploads', path })
      const response = await other.response(`/api/files/${id}/download`)
      const bytes = Buffer.from(await response.arrayBuffer())
      const versions = uploads.filter((one) => one.path === path)
      const before = versions.filter(({ acknowledgedMs }) => acknowledgedMs < beganMs).length
      expect(versions.findIndex(({ body }) => body.equals(bytes))).toBeGreaterThanOrEqual(before - 1)
    }
    const login = JSON.stringify({ name: 'ada', password: 'correct horse' })
    const session = await fetch(`${others[2]!.url}/api/auth/login`, { method: 'POST', body: login })
    const { token } = (await session.json()) as { token: string }
    const headers = { authorization: `Bearer ${token}` }
    expect((await fetch(`${others[2]!.url}/api/checkpoints`, { method: 'POST', headers })).status).toBe(403)
    const guest = async (path: string) =>
      (await fetch(`${others[2]!.url}/api/files/${resourceId({ node: 'uploads', path })}`)).status
    expect([await guest('n1/0.bin'), await guest('n2/0.bin')]).toEqual([200, 404])
  },
)

test.runIf(EXTENDED)('a second checkpoint updates the folder, and a corrupted one is rejected', async () => {
  const [node] = await searchRing(1)
  const client = new NodeClient([node!.url])
  const put = async (path: string, body: string) =>
    expect((await fetch(`${node!.url}/api/files?path=${path}&overwrite=true`, { method: 'PUT', body })).status).toBe(
      200,
    )
  const folder = temporaryFolder()
  await put('gull.txt', 'a gull')
  await put('tern.txt', 'a tern')
  expect((await saveCheckpoint(folder)(client)).text).toBe(`2 files (12 B) saved in ${folder}`)
  const [first] = pieces(folder)
  const writtenMs = statSync(first!).mtimeMs
  await put('wren.txt', 'a wren')
  expect((await saveCheckpoint(folder)(client)).document).toMatchObject({ files: 3, bytes: 18 })
  expect(pieces(folder)).toHaveLength(3)
  expect(statSync(first!).mtimeMs).toBe(writtenMs)

  await put('tern.txt', 'another tern')
  expect((await restoreCheckpoint(folder)(client)).text).toContain('uploads/tern.txt')
  writeFileSync(first!, 'no more')
  expect((await restoreCheckpoint(folder)(client)).outcome).toBe('no')
  expect(() => restoreCheckpoint(join(folder, 'pieces'))).toThrow('there is no checkpoint in this folder')
})

test.runIf(EXTENDED)(
  'petrel up --restore loads a checkpoint only into a new cluster',
  { timeout: 120_000 },
  async () => {
    const [node] = await searchRing(1)
    const body = 'a storm petrel'
    expect((await fetch(`${node!.url}/api/files?path=petrel.txt&overwrite=true`, { method: 'PUT', body })).status).toBe(
      200,
    )
    const folder = temporaryFolder()
    await saveCheckpoint(join(folder, 'saved'))(new NodeClient([node!.url]))
    const [port] = await reservePorts(1)
    const words = ['up', 'distrisearch', '--directory', 'ring', '--restore', 'saved']
    const interrupted = running([...words, '--nodes', '1', '--base-port', String(port)], folder)
    await interrupted.says(/is set up/)
    interrupted.signal('SIGINT')
    expect([await interrupted.closed, interrupted.text()]).toEqual([130, expect.stringContaining('Repeat the command')])
    const up = running(words, folder)
    await up.says(/^n1 +1 file \(14 B\) restored from/m)
    const client = ['client', 'distrisearch', 'get', 'uploads/petrel.txt', '-', '--directory', 'ring']
    expect(petrel(folder, client).stdout).toBe(body)
    up.signal('SIGINT')
    expect(await up.closed).toBe(0)
    expect(petrel(folder, words)).toMatchObject({ status: 64, stderr: expect.stringContaining('is already set up') })
  },
)
