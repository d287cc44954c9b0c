import { createHash } from 'node:crypto'
import { existsSync, readFileSync, statSync, writeFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { execFileSync } from '../../support/child-process.ts'
import { operatedNode } from '../support/search-operator.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { scheduleCheckpoints } from '../../../systems/distrisearch/client/checkpoint-commands.ts'
import { refuseFolder } from '../../../systems/ring/watched-folder.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import { restoreOnceJoined } from '../../../systems/ring/restored-files.ts'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { setUp } from '../../../systems/cluster/setup/set-up.ts'
import type { Shown } from '../../../systems/cluster/system/shown.ts'
import { EXTENDED } from '../../support/extended.ts'

function pieceOf(folder: string, text: string): string {
  const hash = createHash('sha256').update(text).digest('hex')
  return join(folder, 'pieces', hash.slice(0, 2), hash)
}

test('another cluster cannot overwrite a backup, and keeps its own files when it restores that backup', async () => {
  const [old, fresh, folder] = [await operatedNode(), await operatedNode(), join(temporaryFolder(), 'saved')]
  await old.put('plan.txt', 'draft')
  await old.put('plan.txt', 'old plan', { 'if-match': '*' })
  for (const name of ['a', 'b']) await old.put(name, `${name}\u2028`)
  await old.run('checkpoint', folder)
  expect(statSync(folder).mode & 0o777).toBe(0o700)
  await fresh.put('plan.txt', 'new plan')
  writeFileSync(pieceOf(folder, 'a\u2028'), '')
  expect(await fresh.run('restore', folder)).toMatchObject({
    outcome: 'no',
    document: { files: 1, changed: ['uploads/plan.txt'], damaged: ['uploads/a'] },
  })
  expect([await fresh.read('plan.txt'), await fresh.read('b')]).toEqual(['new plan', 'b\u2028'])
  expect(await fresh.run('checkpoint', folder)).toMatchObject({
    outcome: 'failed',
    text: expect.stringContaining('another cluster'),
  })

  expect((await old.run('verify', folder)).outcome).toBe('no')
  await old.run('checkpoint', folder)
  expect((await old.run('verify', folder)).outcome).toBe('yes')
  const list = join(folder, 'files.jsonl')
  const intact = readFileSync(list, 'utf8')
  for (let at = 0; at < intact.length - 1; at += 97) {
    for (const damaged of [
      intact.slice(0, at),
      intact.slice(0, intact.lastIndexOf('\n', at) + 1),
      `${intact.slice(0, at)}~${intact.slice(at + 1)}`,
    ]) {
      writeFileSync(list, damaged)
      expect((await old.run('verify', folder)).outcome).toBe('no')
    }
  }
})

test('verify and restore name the intact generation if the newest one is damaged', async () => {
  const [old, fresh, folder] = [await operatedNode(), await operatedNode(), temporaryFolder()]
  for (const text of ['draft', 'plan']) {
    await old.put('plan.txt', text)
    await old.run('checkpoint', folder)
  }
  expect((await old.run('verify', folder)).text).not.toContain('generation=')
  writeFileSync(join(folder, 'files.jsonl'), '')
  const verified = await old.run('verify', folder)
  expect(verified.text).toMatch(/^generation 1 .* damaged, with 0 files .*add generation=2 /s)
  expect(await fresh.run('restore', folder)).toMatchObject({
    outcome: 'no',
    text: expect.stringContaining('add generation=2 '),
    document: { intactGeneration: 2 },
  })
  expect((await fresh.run('restore', folder, 'generation=2')).outcome).toBe('yes')
  expect(await fresh.read('plan.txt')).toBe('draft')

  writeFileSync(pieceOf(folder, 'draft'), '')
  expect((await fresh.run('restore', folder)).text).toContain('No generation is intact')
})

test.runIf(EXTENDED)('five generations are kept, and a single file can be restored from any', async () => {
  const { run, put, read, client } = await operatedNode()
  const folder = temporaryFolder()
  await put('other', 'other')
  for (let version = 1; version <= 6; version++) {
    const condition = version === 1 ? {} : { 'if-match': '*' }
    expect((await put('a/plan', `v${version}`, condition)).ok).toBe(true)
    await run('checkpoint', folder)
  }
  expect(['v1', 'v2'].map((text) => existsSync(pieceOf(folder, text)))).toEqual([false, true])
  for (const path of ['a/plan', 'other']) await run('delete', `uploads/${path}`)
  expect((await run('restore', folder)).document['deleted']).toHaveLength(2)
  await run('restore', folder, 'uploads/a')
  expect([await read('a/plan'), await read('other')]).toEqual(['v6', 404])
  expect((await run('restore', folder, 'uploads/a/plan', 'generation=5')).outcome).toBe('no')
  await run('restore', folder, 'uploads/a/plan', 'generation=5', 'overwrite=true')
  expect(await read('a/plan')).toBe('v2')
  expect((await run('restore', folder, 'uploads/oth')).outcome).toBe('no')

  const stop = new AbortController()
  const outcomes: string[] = []
  await scheduleCheckpoints(
    folder,
    1,
    ({ outcome }) => outcomes.push(outcome) === 2 && stop.abort(),
    stop.signal,
  )(client)
  expect(outcomes).toEqual(['yes', 'yes'])
})

test('a format 1 checkpoint cannot be overwritten until it is restored, and its text is extracted again', async () => {
  const text = "{\\rtf1 reuni\\'f3n}"
  const piece = pieceOf('', text)
  const hash = piece.slice(-64)
  const content = {
    type: 'rtf',
    sizeBytes: text.length,
    modifiedMs: 0,
    hash,
    pieces: [hash],
    pieceBytes: 1 << 20,
    text,
  }
  const file = { node: 'uploads', path: 'a.rtf', revision: 3, upload: 'old', content }
  const folder = temporaryFolder({ [piece]: text, 'files.jsonl': `{"petrelCheckpoint":1}\n${JSON.stringify(file)}\n` })
  const { run, read } = await operatedNode()
  expect((await run('checkpoint', folder)).outcome).toBe('failed')
  expect((await run('restore', folder)).outcome).toBe('yes')
  await expect
    .poll(async () => (await run('search', 'reunión')).outcome, { timeout: 50_000, interval: 500 })
    .toBe('yes')
  expect(await read('a.rtf')).toBe(text)
  expect((await run('checkpoint', folder)).outcome).toBe('yes')
}, 60_000)

test.runIf(EXTENDED)('a restore at start-up is retried', async () => {
  const layout = layoutOf(temporaryFolder())
  setUp(layout, distriSearchSystem, { addresses: { n1: { host: '127.0.0.1', port: 1 } }, clients: 0 })
  const outcomes: Shown['outcome'][] = ['failed', 'yes']
  const restore = async (): Promise<Shown> => ({ outcome: outcomes.shift()!, text: '', document: {} })
  const shown = await new Promise((done) =>
    restoreOnceJoined(restore, layout, distriSearchSystem, 'n1', done)('storage/is member'),
  )
  expect(shown).toMatchObject({ outcome: 'yes' })
})

test('a missing --folder is accepted only if the node has watched that folder before', async () => {
  const folder = temporaryFolder()
  const { node } = await operatedNode({ folder })
  await expect.poll(() => node.said.join(), { timeout: 20_000 }).toContain('has stored')
  rmSync(folder, { recursive: true })
  const data = [join(dirname(node.keyFile), '0')]
  expect(() => refuseFolder(distriSearchSystem, { folder }, data)).not.toThrow()
  expect(() => refuseFolder(distriSearchSystem, { folder: `${folder}x` }, data)).toThrow('--folder')
})

test('Git ignores a checkpoint, and nothing else in its folder', async () => {
  const { run, put } = await operatedNode()
  const folder = temporaryFolder({ 'notes.txt': 'notes' })
  await put('saved', 'saved')
  for (const target of [folder, join(folder, 'saved')]) await run('checkpoint', target)
  execFileSync('git', ['init', '-q'], { cwd: folder })
  expect(execFileSync('git', ['add', '-An'], { cwd: folder, encoding: 'utf8' })).toBe("add 'notes.txt'\n")
})

test('a checkpoint that fails halfway removes the chunks that it added, and keeps the others', async () => {
  const { run, put } = await operatedNode()
  const folder = temporaryFolder()
  await put('saved', 'saved')
  await run('checkpoint', folder)
  const texts = ['one', 'two', 'three']
  for (const text of texts) await put(text, text)
  // Whichever file is saved last, one of the attempts fails after it has added the others.
  for (const text of texts) {
    const obstacle = dirname(pieceOf(folder, text))
    rmSync(obstacle, { recursive: true, force: true })
    writeFileSync(obstacle, '')
    expect((await run('checkpoint', folder)).outcome).toBe('failed')
    rmSync(obstacle)
    expect(texts.filter((one) => existsSync(pieceOf(folder, one)))).toEqual([])
  }
  expect((await run('verify', folder)).outcome).toBe('yes')
  expect(await run('checkpoint', folder)).toMatchObject({ outcome: 'yes', document: { files: 4 } })
})
