import { createHash, randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { refuseFolder } from '../../../systems/ring/watched-folder.ts'
import { searchClient } from '../../../systems/distrisearch/client/commands.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'
import { searchRing, type SearchRingNode } from '../support/search-ring.ts'

const POLL = { timeout: 30_000 }

/** Backdated files are stored without delay. */
function folderWith(files: Readonly<Record<string, string>>, folder = temporaryFolder()): string {
  writeFiles(folder, files)
  for (const path of Object.keys(files)) utimesSync(join(folder, path), 1_700_000_000, 1_700_000_000)
  return folder
}

const dataOf = ({ keyFile }: SearchRingNode): string => join(dirname(keyFile), '0')

async function hits({ url }: SearchRingNode): Promise<readonly { id: string; node: string; path: string }[]> {
  const response = await fetch(`${url}/api/search?q=&limit=1000`)
  return ((await response.json()) as { hits?: [] }).hits ?? []
}

/** Every stored file, as `path: content`. */
async function contents(node: SearchRingNode): Promise<readonly string[]> {
  const read = async (id: string) => (await fetch(`${node.url}/api/files/${id}/download`)).text()
  return (await Promise.all((await hits(node)).map(async ({ id, path }) => `${path}: ${await read(id)}`))).sort()
}

async function hasStored(node: SearchRingNode): Promise<SearchRingNode> {
  await expect.poll(() => node.said.join(), POLL).toContain('has stored')
  return node
}

async function watching(folder: string): Promise<SearchRingNode> {
  return hasStored((await searchRing(1, { folder }))[0]!)
}

/** Stores a file without the agent, as an earlier release or an interrupted write has. */
async function plant({ url }: SearchRingNode, node: string, path: string, text: string): Promise<void> {
  const hash = createHash('sha256').update(text).digest('hex')
  const upload = randomBytes(8).toString('hex')
  await fetch(`${url}/api/restored/pieces/${upload}/${hash}`, { method: 'PUT', body: text })
  const content = {
    type: 'txt',
    sizeBytes: text.length,
    modifiedMs: 0,
    hash,
    pieces: [hash],
    pieceBytes: 1 << 20,
    text,
  }
  const body = JSON.stringify({ node, path, upload, revision: 1, content })
  expect((await fetch(`${url}/api/replication/write`, { method: 'POST', body })).status).toBe(200)
}

describe('after a start, the cluster holds what the folder holds', { timeout: 90_000 }, () => {
  test.each(['', '\0\0\0\0', '{"knownFiles":2}\nnull\n7\n{"pa'])('if the local list is %j', async (list) => {
    const folder = folderWith({ 'kept.txt': 'kept', 'changed.txt': 'old', 'sub/gone.txt': 'gone' })
    const node = await watching(folder)
    await node.node.stop()
    writeFileSync(join(dataOf(node), 'watched/files'), list)
    rmSync(join(folder, 'sub'), { recursive: true })
    folderWith({ 'changed.txt': 'new' }, folder)
    expect(await contents(await hasStored(await node.again()))).toEqual(['changed.txt: new', 'kept.txt: kept'])
  })

  test('if the local list has a file that the cluster lacks', async () => {
    const node = await watching(folderWith({ 'a.txt': 'a' }))
    await fetch(`${node.url}/api/files/${(await hits(node))[0]!.id}`, { method: 'DELETE' })
    await node.node.stop()
    expect(await contents(await hasStored(await node.again()))).toEqual(['a.txt: a'])
  })

  test('if an interrupted write surfaces only later', async () => {
    const node = await watching(folderWith({ 'a.txt': 'a' }))
    await plant(node, (await hits(node))[0]!.node, 'late.txt', 'late')
    await expect.poll(() => contents(node), POLL).toEqual(['a.txt: a'])
  })

  test('if its data folder could not be written at first', async () => {
    const [idle] = await searchRing(1)
    await idle!.node.stop()
    const obstacle = join(dataOf(idle!), 'watched/files')
    mkdirSync(obstacle, { recursive: true })
    const node = await idle!.again({ folder: folderWith({ 'a.txt': 'a' }) })
    await expect.poll(() => node.said.join(), POLL).toContain('will be retried')
    rmSync(obstacle, { recursive: true })
    expect(await contents(await hasStored(node))).toEqual(['a.txt: a'])
  })

  test('if its data folder fails while a change is stored', async () => {
    const folder = folderWith({ 'a.txt': 'a' })
    const node = await watching(folder)
    const list = join(dataOf(node), 'watched/files')
    rmSync(list)
    mkdirSync(list)
    folderWith({ 'b.txt': 'b' }, folder)
    const problems = async () => (await fetch(`${node.url}/api/problems`)).text()
    await expect.poll(problems, POLL).toContain('b.txt')
    rmSync(list, { recursive: true })
    await expect.poll(problems, POLL).toBe('[]\n')
    expect(await contents(node)).toEqual(['a.txt: a', 'b.txt: b'])
  })
})

describe('another --folder', { timeout: 90_000 }, () => {
  test('neither deletes nor replaces the files of the first, which can be watched again', async () => {
    const first = folderWith({ 'readme.txt': 'first', 'license.txt': 'same', 'only.txt': 'only' })
    const node = await watching(first)
    await node.node.stop()
    const second = await hasStored(
      await node.again({ folder: folderWith({ 'readme.txt': 'second', 'license.txt': 'same' }) }),
    )
    const both = ['license.txt: same', 'license.txt: same', 'readme.txt: first', 'readme.txt: second']
    expect(await contents(second)).toEqual([...both, 'only.txt: only'].sort())
    await second.node.stop()
    rmSync(join(first, 'only.txt'))
    expect(await contents(await hasStored(await second.again({ folder: first })))).toEqual(both)
  })

  test('that is the first one under a new path stores no second copy', async () => {
    const folder = folderWith({ 'a.txt': 'a' }, join(temporaryFolder(), 'old'))
    const node = await watching(folder)
    await node.node.stop()
    renameSync(folder, `${folder}-new`)
    expect(await contents(await hasStored(await node.again({ folder: `${folder}-new` })))).toEqual(['a.txt: a'])
  })
})

describe('secrets', { timeout: 90_000 }, () => {
  test('that an earlier release stored are removed, and the key is reported until it is replaced', async () => {
    const [node] = await searchRing(1)
    const planted = {
      'notes.txt': 'notes',
      'petrel-data/distrisearch/configuration/access.key': readFileSync(node!.keyFile, 'utf8'),
      'petrel-data/distrisearch/configuration/params.json': '{}',
      'petrel-data/distrisearch/data/n1/disk/storage/dht/journal': 'journal',
      'other cluster.txt': randomBytes(32).toString('base64url'),
    }
    for (const [path, text] of Object.entries(planted)) await plant(node!, 'n9', path, text)
    const saved = temporaryFolder()
    await searchClient.workOf(['checkpoint', saved])!([node!.url])
    await node!.node.stop()
    const upgraded = await node!.again()
    await expect.poll(() => contents(upgraded), POLL).toEqual(['notes.txt: notes'])
    const id = resourceId({ node: 'n9', path: 'petrel-data/distrisearch/configuration/access.key' })
    expect((await fetch(`${upgraded.url}/api/files/${id}/download`)).status).toBe(404)
    expect(upgraded.said.join()).toMatch(/other cluster\.txt: .*replace that key/)
    const problems = async ({ url }: SearchRingNode) => (await fetch(`${url}/api/problems`)).json()
    expect(await problems(upgraded)).toMatchObject([{ id, problem: expect.stringContaining('replace access.key') }])
    const restored = await searchClient.workOf(['restore', saved, 'overwrite=true'])!([upgraded.url])
    expect(restored.text).toContain('Left out: 4 files')
    expect(await contents(upgraded)).toEqual(['notes.txt: notes'])
    await upgraded.node.stop()
    rmSync(upgraded.keyFile)
    const rekeyed = await upgraded.again()
    await expect.poll(() => problems(rekeyed), POLL).toEqual([])
  })

  test('a node that watches its own data and key stores neither', async () => {
    const [idle] = await searchRing(1)
    await idle!.node.stop()
    const folder = folderWith({ 'notes.txt': 'notes' }, dirname(idle!.keyFile))
    utimesSync(idle!.keyFile, 1_700_000_000, 1_700_000_000)
    expect(await contents(await hasStored(await idle!.again({ folder })))).toEqual(['notes.txt: notes'])
    for (const inside of [dataOf(idle!), join(dataOf(idle!), 'disk')]) {
      expect(() => refuseFolder(distriSearchSystem, { folder: inside }, [])).toThrow('the data of a cluster')
    }
  })
})
