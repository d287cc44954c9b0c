import {
  appendFileSync,
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { createHash, generateKeyPairSync, randomBytes } from 'node:crypto'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  FolderWatcher,
  type FileChange,
  type FolderWatcherOptions,
  type WatchProblem,
} from '../../../../systems/distrisearch/watching/folder-watcher.ts'
import { placeOf, type Places } from '../../../../systems/distrisearch/watching/disks.ts'
import type { WatchedFile } from '../../../../systems/distrisearch/watching/watched-file.ts'
import { spawnSync } from '../../../support/child-process.ts'
import { temporaryFolder, writeFiles } from '../../../support/temp-folder.ts'

const NOBODY = 65_534
const LONG_AGO = new Date('2026-01-02T03:04:05Z')

/** Writes backdated files, which the watcher picks up without delay. */
function write(folder: string, files: Readonly<Record<string, string>>): void {
  writeFiles(folder, files)
  for (const path of Object.keys(files)) utimesSync(join(folder, path), LONG_AGO, LONG_AGO)
}

/** Starts a watcher and collects its changes as strings such as `added a.txt`. */
function watching(folder: string, options: Partial<FolderWatcherOptions> = {}) {
  const told: string[] = []
  const problems: WatchProblem[] = []
  const known = new Map<string, WatchedFile>()
  const onChange = (change: FileChange): void => {
    if (change.kind === 'deleted') known.delete(change.path)
    else known.set(change.file.path, change.file)
    if (change.kind === 'moved') known.delete(change.from)
    const path = change.kind === 'deleted' ? change.path : change.file.path
    told.push(`${change.kind} ${path}${change.kind === 'moved' ? ` from ${change.from}` : ''}`)
  }
  const saved = { places: {} as Places }
  const watcher = new FolderWatcher({
    onPlaces: (places) => (saved.places = places),
    folder,
    onChange,
    onProblem: (problem) => problems.push(problem),
    quietMs: 0,
    ...options,
  })
  onTestFinished(() => watcher.close())
  /** Runs `act` and waits for exactly the expected changes. */
  const expectTold = async (act: () => void, ...expected: readonly string[]): Promise<void> => {
    told.length = 0
    act()
    await vi.waitFor(() => expect([...told].sort()).toEqual([...expected].sort()), { timeout: 20_000 })
  }
  return { watcher, told, problems, known, saved, expectTold }
}

describe('the initial scan', () => {
  test('reports the path, type, size, times and content hash of each file', async () => {
    const folder = temporaryFolder()
    write(folder, { 'year/Report.PDF': 'content', notes: '' })
    const { watcher, told, known, saved } = watching(folder)
    await watcher.scanned
    expect(told.sort()).toEqual(['added notes', 'added year/Report.PDF'])
    expect(known.get('year/Report.PDF')).toEqual({
      path: 'year/Report.PDF',
      type: 'pdf',
      sizeBytes: 7,
      modifiedMs: LONG_AGO.getTime(),
      createdMs: expect.any(Number),
      stamp: expect.any(String),
      place: saved.places[''],
      contentHash: createHash('sha256').update('content').digest('hex'),
    })
    expect(known.get('notes')).toMatchObject({ type: '', sizeBytes: 0 })
  })

  test('reports each of 1,000 files once', async () => {
    const folder = temporaryFolder()
    const paths = Array.from({ length: 1000 }, (_, place) => `${place % 30}/${place % 7}/${place}.txt`)
    write(folder, Object.fromEntries(paths.map((path) => [path, path])))
    const { watcher, told } = watching(folder)
    await watcher.scanned
    expect(told.sort()).toEqual(paths.map((path) => `added ${path}`).sort())
  })

  test('skips symlinks and hidden files', async () => {
    const folder = temporaryFolder()
    const elsewhere = temporaryFolder({ 'secret.txt': 'secret' })
    write(folder, { 'a/b/file.txt': 'a', '.env': 'PASSWORD=1', '.git/config': 'a', '~$file.docx': 'a' })
    symlinkSync('..', join(folder, 'a/b/round'))
    symlinkSync(elsewhere, join(folder, 'elsewhere'))
    symlinkSync(join(elsewhere, 'secret.txt'), join(folder, 'link.txt'))
    const { watcher, told, problems } = watching(folder)
    await watcher.scanned
    expect([told, problems]).toEqual([['added a/b/file.txt'], []])
  })
})

describe('while watching', () => {
  test('reports added, changed, moved and deleted files and folders', async () => {
    const folder = temporaryFolder()
    write(folder, { 'a/one.txt': 'one', 'a/two.txt': 'two' })
    const { watcher, expectTold } = watching(folder)
    const rename = (from: string, to: string): void => renameSync(join(folder, from), join(folder, to))
    await watcher.scanned
    await expectTold(() => write(folder, { 'b/c/three.txt': 'three' }), 'added b/c/three.txt')
    await expectTold(() => write(folder, { 'b/c/three.txt': 'changed' }), 'changed b/c/three.txt')
    await expectTold(() => rm(folder, 'a/two.txt'), 'deleted a/two.txt')
    await expectTold(() => rename('b/c', 'a/d'), 'moved a/d/three.txt from b/c/three.txt')
    await expectTold(() => write(folder, { 'a/d/four.txt': 'four' }), 'added a/d/four.txt')
    await expectTold(() => rename('a/one.txt', 'a/uno.txt'), 'moved a/uno.txt from a/one.txt')
    await expectTold(() => rm(folder, 'a/d'), 'deleted a/d/three.txt', 'deleted a/d/four.txt')
  })

  test('tracks both folders when one takes the name of another', async () => {
    const folder = temporaryFolder()
    write(folder, { 'a/one.txt': 'one' })
    const { watcher, expectTold } = watching(folder)
    await watcher.scanned
    const swap = (): void => {
      renameSync(join(folder, 'a'), join(folder, 'old'))
      write(folder, { 'a/two.txt': 'two' })
    }
    await expectTold(swap, 'moved old/one.txt from a/one.txt', 'added a/two.txt')
    await expectTold(() => write(folder, { 'a/three.txt': 'three' }), 'added a/three.txt')
    await expectTold(() => write(folder, { 'old/four.txt': 'four' }), 'added old/four.txt')
  })

  test('waits a limited time for a file that is still growing', async () => {
    const folder = temporaryFolder({ 'film.mp4': 'a' })
    truncateSync(join(folder, 'film.mp4'), 20_000_000)
    const patient = watching(folder, { quietMs: 3_600_000 })
    await patient.watcher.scanned
    expect(patient.told).toEqual([])
    await patient.expectTold(() => utimesSync(join(folder, 'film.mp4'), LONG_AGO, LONG_AGO), 'added film.mp4')
    const hurried = watching(folder, { quietMs: 3_600_000, longestWaitMs: 1 })
    await hurried.watcher.scanned
    await hurried.expectTold(() => appendFileSync(join(folder, 'film.mp4'), 'b'), 'changed film.mp4')
    expect(hurried.known.get('film.mp4')?.sizeBytes).toBe(20_000_001)
  })

  test('retries a change whose handler failed', async () => {
    const folder = temporaryFolder()
    write(folder, { 'a.txt': 'a' })
    const onChange = vi.fn<(change: FileChange) => Promise<void>>().mockRejectedValueOnce(new Error('no quorum'))
    const { problems } = watching(folder, { onChange })
    await vi.waitFor(() => expect(onChange).toHaveBeenCalledTimes(2), { timeout: 20_000 })
    expect(onChange.mock.calls[1]).toEqual(onChange.mock.calls[0])
    expect(problems).toEqual([{ path: 'a.txt', message: expect.stringMatching(/no quorum/) }])
  })
})

describe('after a restart', () => {
  test('reports only what has changed', async () => {
    const folder = temporaryFolder()
    write(folder, { 'same.txt': 'same', 'a/old.txt': 'old', 'a/gone.txt': 'gone', 'b/edited.txt': 'before' })
    const first = watching(folder)
    await first.watcher.scanned
    await first.watcher.close()
    rm(folder, 'a/gone.txt')
    renameSync(join(folder, 'a/old.txt'), join(folder, 'new.txt'))
    write(folder, { 'b/edited.txt': 'longer than before', 'c/late.txt': 'late' })
    const { expectTold } = watching(folder, { known: first.known.values(), knownPlaces: first.saved.places })
    const changes = ['added c/late.txt', 'changed b/edited.txt', 'deleted a/gone.txt', 'moved new.txt from a/old.txt']
    await expectTold(() => undefined, ...changes)
  })

  test('does not treat a missing folder as deleted files', async () => {
    const parent = mkdtempSync(join(tmpdir(), 'petrel-test-'))
    onTestFinished(() => rmSync(parent, { recursive: true }))
    const folder = join(parent, 'disk')
    mkdirSync(folder)
    write(folder, { 'a.txt': 'a' })
    const { watcher, told, problems, expectTold } = watching(folder)
    await watcher.scanned
    renameSync(folder, `${folder}-away`)
    await vi.waitFor(() => expect(problems).toEqual([{ path: '', message: expect.stringContaining('is missing') }]), {
      timeout: 20_000,
    })
    const comeBack = (): void => {
      write(`${folder}-away`, { 'b.txt': 'b' })
      renameSync(`${folder}-away`, folder)
    }
    expect(told).toEqual(['added a.txt'])
    await expectTold(comeBack, 'added b.txt')
  })
})

function rm(folder: string, path: string): void {
  rmSync(join(folder, path), { recursive: true })
}

test('a file replaced by one of the same size and modification time is reported as changed', async () => {
  const folder = temporaryFolder()
  write(folder, { 'price.txt': '100', 'next.txt': '200' })
  const { watcher, expectTold } = watching(folder)
  await watcher.scanned
  await expectTold(
    () => renameSync(join(folder, 'next.txt'), join(folder, 'price.txt')),
    'changed price.txt',
    'deleted next.txt',
  )
})

test('files on an unmounted disk are not reported as deleted, even if its mount point gets new files', async () => {
  const folder = join(temporaryFolder(), 'disk')
  write(folder, { 'a/kept.txt': 'kept', 'gone.txt': 'gone' })
  const first = watching(folder)
  await first.watcher.scanned
  await first.expectTold(() => {
    renameSync(folder, `${folder}-away`)
    write(folder, { 'scans/new.txt': 'new' })
  }, 'added scans/new.txt')
  await first.watcher.close()
  const second = watching(folder, { known: first.known.values(), knownPlaces: first.saved.places })
  await second.watcher.scanned
  expect([first.known.size, second.told]).toEqual([3, []])
  expect(second.problems).toEqual([{ path: '', message: expect.stringContaining('Is its disk mounted?') }])
  await second.expectTold(
    () => {
      rm(`${folder}-away`, 'gone.txt')
      renameSync(folder, `${folder}-bare`)
      renameSync(`${folder}-away`, folder)
    },
    'deleted gone.txt',
    'deleted scans/new.txt',
  )
})

test.runIf(process.platform === 'linux')('names that are not UTF-8 are reported', async () => {
  const folder = temporaryFolder()
  mkdirSync(Buffer.from(`${folder}/büro`, 'latin1'))
  writeFileSync(Buffer.from(`${folder}/año.txt`, 'latin1'), '')
  const { watcher, problems } = watching(folder)
  await watcher.scanned
  expect(problems).toEqual(
    ['b\ufffdro/', 'a\ufffdo.txt'].map((path) => ({ path, message: expect.stringContaining('not valid UTF-8') })),
  )
})

test('a subfolder that is deleted and created again is still watched', async () => {
  const folder = temporaryFolder()
  write(folder, { 'site/a.txt': 'a', 'site/deep/b.txt': 'b' })
  const { watcher, expectTold } = watching(folder)
  await watcher.scanned
  const recreate = (): void => {
    rm(folder, 'site')
    write(folder, { 'site/a.txt': 'a2', 'site/deep/b.txt': 'b2' })
  }
  await expectTold(recreate, 'changed site/a.txt', 'changed site/deep/b.txt')
  await expectTold(() => write(folder, { 'site/c.txt': 'c' }), 'added site/c.txt')
  await expectTold(() => rm(folder, 'site/deep/b.txt'), 'deleted site/deep/b.txt')
})

test.runIf(process.platform === 'linux')('a subfolder is read as soon as its permissions allow it', async () => {
  // Root may read every folder.
  if (process.geteuid!() === 0) {
    process.seteuid!(NOBODY)
    onTestFinished(() => process.seteuid!(0))
  }
  const folder = temporaryFolder()
  write(folder, { 'closed/a.txt': 'a' })
  chmodSync(join(folder, 'closed'), 0)
  const { watcher, expectTold } = watching(folder)
  await watcher.scanned
  expect(watcher.currentProblems()).toEqual([{ path: 'closed/', message: 'Skipped: permission denied.' }])
  await expectTold(() => chmodSync(join(folder, 'closed'), 0o700), 'added closed/a.txt')
  expect(watcher.currentProblems()).toEqual([])
})

test('a scan that has waited an hour for the cluster does not delay the next one', async () => {
  const folder = temporaryFolder()
  const now = performance.now.bind(performance)
  let skippedMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs)
  onTestFinished(() => clock.mockRestore())
  const onChange = vi.fn<(change: FileChange) => void>(() => void (skippedMs += 3_600_000))
  await watching(folder, { onChange }).watcher.scanned
  for (const count of [1, 2]) {
    write(folder, { [`${count}.txt`]: `${count}` })
    await vi.waitFor(() => expect(onChange).toHaveBeenCalledTimes(count), { timeout: 20_000 })
  }
})

describe('secrets', () => {
  const key = randomBytes(32).toString('base64url')
  const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }) as string

  test('the keys and folders of any cluster are left out, and files beside them are not', async () => {
    const folder = temporaryFolder()
    const own = ['notes.txt', 'configuration/app.json', 'data/table.csv', 'ring/compose.yaml', 'saved/list.txt']
    write(folder, {
      ...Object.fromEntries(own.map((path) => [path, 'ordinary'])),
      'ring/configuration/access.key': `${key}\n`,
      'ring/configuration/n1.json': '{}',
      'ring/data/n1/disk/raft/journal': 'values',
      'standalone/disk/storage/dht/journal': 'values',
      'standalone/cluster.id': 'id',
      'standalone/audit/2026-01-01.jsonl': '{}',
      'saved/files.jsonl': '{}',
      'saved/pieces/ab/abcd': 'chunk',
      'recorded/n1/1763720000000-5eed1f.000000.rec': 'PTREC',
      'renamed.bin': 'PTREC\u0005',
      'kv.backup': '{"format":"petrel-backup","version":1}',
      'copy of the key.txt': `${randomBytes(32).toString('base64url')}\r\n`,
      'server.pem': pem,
      'all.tar': `${'x'.repeat((1 << 20) - 20)}${key} and more`,
    })
    linkSync(join(folder, 'ring/configuration/access.key'), join(folder, 'hard link'))
    const { watcher, told } = watching(folder, { ownKey: key })
    await watcher.scanned
    expect(told.sort()).toEqual(own.map((path) => `added ${path}`).sort())
    expect(watcher.currentProblems()).toContainEqual({ path: 'ring/data/', message: expect.stringContaining('keys') })
  })

  test('nothing is read if the watched folder is a link into a cluster', async () => {
    const parent = temporaryFolder()
    write(parent, { 'ring/configuration/cluster.id': 'id', 'ring/data/n1/audit/today.jsonl': '{}' })
    symlinkSync(join(parent, 'ring/data/n1/audit'), join(parent, 'link'))
    const { watcher, told } = watching(join(parent, 'link'))
    await watcher.scanned
    expect(told).toEqual([])
  })

  test('files are deleted when they become secrets, or their folder becomes a link', async () => {
    const folder = temporaryFolder()
    const elsewhere = temporaryFolder()
    write(elsewhere, { 'a.txt': 'private' })
    write(folder, { 'note.txt': 'note', 'ring/data/a.txt': 'a', 'ring/configuration/b.txt': 'b', 'sub/a.txt': 'c' })
    const { watcher, expectTold } = watching(folder)
    await watcher.scanned
    await expectTold(() => write(folder, { 'note.txt': key }), 'deleted note.txt')
    const setUp = (): void => write(folder, { 'ring/configuration/access.key': key })
    await expectTold(setUp, 'deleted ring/data/a.txt', 'deleted ring/configuration/b.txt')
    const link = (): void => {
      rm(folder, 'sub')
      symlinkSync(elsewhere, join(folder, 'sub'))
    }
    await expectTold(link, 'deleted sub/a.txt')
  })
})

describe('a disk inside the folder', () => {
  test('keeps its files while it is away, and applies deletions when it is back', async () => {
    const folder = temporaryFolder()
    const away = join(temporaryFolder(), 'away')
    write(folder, { 'disk/kept.txt': 'kept', 'disk/gone.txt': 'gone' })
    const first = watching(folder)
    await first.watcher.scanned
    await first.watcher.close()
    // Only root can mount, so the folder is declared as the mount point of an earlier run.
    const knownPlaces = { ...first.saved.places, 'disk/': placeOf(statSync(join(folder, 'disk'))) }
    renameSync(join(folder, 'disk'), away)
    mkdirSync(join(folder, 'disk'))
    const second = watching(folder, { known: first.known.values(), knownPlaces })
    await second.watcher.scanned
    expect(second.told).toEqual([])
    expect(second.problems).toEqual([{ path: 'disk/', message: expect.stringContaining('is away') }])
    const comeBack = (): void => {
      rm(away, 'gone.txt')
      renameSync(away, join(folder, 'disk'))
    }
    await second.expectTold(comeBack, 'deleted disk/gone.txt')
  })

  test.runIf(process.platform === 'linux')('is recognized when it is really mounted', async ({ skip }) => {
    const [folder, disk] = [temporaryFolder(), temporaryFolder()]
    const mountPoint = join(folder, 'my disk')
    mkdirSync(mountPoint)
    write(disk, { 'kept.txt': 'kept' })
    if (spawnSync('mount', ['--bind', disk, mountPoint]).status !== 0) skip('this user may not mount')
    const { watcher, problems, expectTold } = watching(folder)
    await watcher.scanned.finally(() => spawnSync('umount', [mountPoint]))
    await vi.waitFor(() => expect(problems).toMatchObject([{ path: 'my disk/' }]), { timeout: 20_000 })
    for (const name of ['a.txt', 'b.txt']) await expectTold(() => write(folder, { [name]: name }), `added ${name}`)
    expect(watcher.currentProblems()).toMatchObject([{ path: 'my disk/' }])
  })
})
