import { mkdirSync, renameSync, rmSync, symlinkSync, unlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { searchRing, type SearchRingNode } from '../support/search-ring.ts'

const LONG_AGO = new Date('2026-01-02T03:04:05Z')

/** Writes backdated files, which the watcher picks up without delay. */
function write(folder: string, files: Readonly<Record<string, string>>): void {
  writeFiles(folder, files)
  for (const path of Object.keys(files)) utimesSync(join(folder, path), LONG_AGO, LONG_AGO)
}

/** The paths that a search for this word returns on the given node. */
async function found({ url }: SearchRingNode, word: string): Promise<readonly string[]> {
  const response = await fetch(`${url}/api/search?q=${word}&thorough=true&limit=1000`)
  const { hits = [] } = (await response.json()) as { readonly hits?: readonly { readonly path: string }[] }
  return hits.map(({ path }) => path).sort()
}

async function expectFound(node: SearchRingNode, word: string, ...paths: readonly string[]): Promise<void> {
  await expect.poll(() => found(node, word), { timeout: 20_000 }).toEqual(paths)
}

function stored({ said }: SearchRingNode, count: number): Promise<void> {
  return until(
    () => said.includes(`has stored all ${count} files of the folder`),
    () => said,
  )
}

describe('a watched folder', () => {
  test('propagates added, changed, moved and deleted files to other nodes', async () => {
    const folder = temporaryFolder()
    write(folder, { 'birds/gull.md': '# A *gull*', 'birds/tern.txt': 'a tern', 'empty.txt': '' })
    const [one, two] = await searchRing(2, { folder })
    await stored(one!, 3)
    await expectFound(two!, 'gull', 'birds/gull.md')
    write(folder, { 'petrel.txt': 'a petrel', 'birds/gull.md': 'a skua by now' })
    await expectFound(two!, 'petrel', 'petrel.txt')
    await expectFound(two!, 'skua', 'birds/gull.md')
    renameSync(join(folder, 'birds'), join(folder, 'seabirds'))
    await expectFound(two!, 'tern', 'seabirds/tern.txt')
    unlinkSync(join(folder, 'petrel.txt'))
    await expectFound(two!, 'petrel')
  })

  test('sends only the differences after a restart', async () => {
    const folder = temporaryFolder()
    const files = Object.fromEntries(Array.from({ length: 50 }, (_, place) => [`${place}.txt`, `bird ${place}`]))
    write(folder, files)
    const [one, two, three] = await searchRing(3, { folder })
    await stored(one!, 50)
    // A quorum has the files by now, but the third replica may still be in flight.
    await until(() => two!.state().files.size === 50)
    await one!.node.stop()
    write(folder, { '7.txt': 'a skua instead' })
    unlinkSync(join(folder, '8.txt'))
    const before = new Map(two!.state().files)
    const again = await one!.again()
    await expectFound(three!, 'skua', '7.txt')
    await until(() => [...two!.state().files.values()].every(({ name }) => name !== '8.txt'))
    await stored(again, 49)
    const isOther = (id: string, upload: string): boolean => before.get(id)?.upload !== upload
    const sent = [...two!.state().files].filter(([id, { upload }]) => isOther(id, upload))
    expect(sent.map(([, { name }]) => name)).toEqual(['7.txt'])
  })

  test('stays searchable while unmounted and applies deletions when it returns', async () => {
    const parent = temporaryFolder()
    const [folder, away] = [join(parent, 'disk'), join(parent, 'away')]
    write(folder, { 'gull.txt': 'a gull', 'tern.txt': 'a gull too' })
    const [one, two] = await searchRing(2, { folder })
    await stored(one!, 2)
    // An unmounted disk leaves an empty mount point.
    renameSync(folder, away)
    mkdirSync(folder)
    await until(() => one!.said.some((line) => line.includes('none of the known files')))
    expect(await found(two!, 'gull')).toEqual(['gull.txt', 'tern.txt'])
    await one!.node.stop()
    const again = await one!.again()
    await until(() => again.said.some((line) => line.includes('none of the known files')))
    expect(await found(two!, 'gull')).toEqual(['gull.txt', 'tern.txt'])
    unlinkSync(join(away, 'tern.txt'))
    rmSync(folder, { recursive: true })
    renameSync(away, folder)
    await expectFound(two!, 'gull', 'gull.txt')
    // Deleting the last file of a mounted folder is a real deletion.
    unlinkSync(join(folder, 'gull.txt'))
    await expectFound(two!, 'gull')
  })

  test('skips symlinks and indexes binary files by name', async () => {
    const folder = temporaryFolder()
    write(folder, { 'photo of a gull.jpg': '\0\u0001\0', 'tern.txt': 'a tern' })
    symlinkSync('tern.txt', join(folder, 'link.txt'))
    const [one] = await searchRing(1, { folder })
    await stored(one!, 2)
    expect(await found(one!, 'gull')).toEqual(['photo of a gull.jpg'])
    expect(await found(one!, 'tern')).toEqual(['tern.txt'])
  })
})

describe.runIf(process.platform === 'linux')('the list of problems', () => {
  async function expectProblems({ url }: SearchRingNode, ...expected: readonly string[]): Promise<void> {
    const listed = async () => {
      const problems = (await (await fetch(`${url}/api/problems`)).json()) as { hostPath: string; problem: string }[]
      return problems.map(({ hostPath, problem }) => `${hostPath}: ${problem}`)
    }
    await expect.poll(listed, { timeout: 20_000 }).toEqual(expected.map((start) => expect.stringContaining(start)))
  }
  // Not even root can store such a file, whereas it can read one without permission.
  const badlyNamed = (folder: string) => Buffer.from(`${folder}/año.txt`, 'latin1')

  test('has skipped and unsearchable files with their paths on the host, until they are corrected', async () => {
    vi.stubEnv('PETREL_HOST_FOLDER', '/home/ada/Documents')
    onTestFinished(() => void vi.unstubAllEnvs())
    const folder = temporaryFolder()
    write(folder, { 'photos/gull.jpg': '\0\0\0', 'tern.txt': 'a tern' })
    writeFileSync(badlyNamed(folder), 'a skua')
    const [, two] = await searchRing(2, { folder })
    const photo = '/home/ada/Documents/photos/gull.jpg: The file is binary'
    await expectProblems(two!, photo, '/home/ada/Documents/a\ufffdo.txt: Skipped: the name')
    renameSync(badlyNamed(folder), join(folder, 'año.txt'))
    await expectProblems(two!, photo)
  })

  test('drops the skipped files of a folder that is no longer watched', async () => {
    const folder = temporaryFolder()
    writeFileSync(badlyNamed(folder), '')
    const [one] = await searchRing(1, { folder })
    await expectProblems(one!, `${folder}/a\ufffdo.txt: Skipped`)
    await one!.node.stop()
    await expectProblems(await one!.again({ folder: '' }))
  })
})
