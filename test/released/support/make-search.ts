import { createHash } from 'node:crypto'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

/** A node's URL is its identity on disk and in its certificate, so a stored cluster keeps its ports. */
export const SEARCH_PORT = 9_871
export const PUBLIC_TEST_VALUE = 'public test value, not a secret'

/** By path. Each contains "seabird". The long one is stored outside the journal, in several chunks. */
export const UPLOADS: Readonly<Record<string, string>> = {
  'news/storm.txt': 'The storm petrel is a small seabird.\n',
  'private/café.md': '# Crème brûlée\n\nNo seabird eats it.\n',
  'private/long.txt': `A long seabird report.${' '.repeat(1_100_000)}albatross\n`,
  'private/replaced.txt': 'The second version mentions a seabird: the fulmar.\n',
}
export const WATCHED = { path: 'puffin.txt', text: 'The puffin is a seabird in a watched folder.\n' }

/** The key is derived when it is needed, so that no fixture contains one. */
export function writeTestKey(cluster: string): string {
  const file = join(cluster, 'configuration', 'access.key')
  writeFileSync(file, `${createHash('sha256').update(PUBLIC_TEST_VALUE).digest('base64url')}\n`, { mode: 0o600 })
  return file
}

/** Three DistriSearch nodes with uploads, a deleted file, a watched folder, an account, a public folder and a checkpoint. */
export async function makeSearch(build: Build, release: string): Promise<void> {
  const folder = join(release, 'distrisearch')
  mkdirSync(join(folder, 'watched'), { recursive: true })
  writeFileSync(join(folder, 'watched', WATCHED.path), WATCHED.text)
  mustRun(build, folder, `setup distrisearch --servers 3 --base-port ${SEARCH_PORT} --directory cluster`)
  const keyFile = writeTestKey(join(folder, 'cluster'))
  const cluster = build.start(folder, ['up', 'distrisearch', '--directory', 'cluster', '--folder', 'watched'])
  const client = (request: string, input = ''): string =>
    mustRun(build, folder, `client distrisearch ${request} --directory cluster`, { input })
  const put = (path: string, text: string): void => {
    writeFileSync(join(folder, 'upload'), text)
    client(`put upload ${path}`)
    rmSync(join(folder, 'upload'))
  }
  try {
    await cluster.says(/(?:[^]*?is a member of the ring){3}/)
    await setTimeout(10_000)
    put('private/replaced.txt', 'An obsolete seabird.\n')
    put('private/deleted.txt', 'Another obsolete seabird.\n')
    for (const [path, text] of Object.entries(UPLOADS)) put(path, text)
    client('delete uploads/private/deleted.txt')
    client('add-user reader', `${PUBLIC_TEST_VALUE}\n`)
    client('publish uploads/news')
    // With other voters, the registry moves to a control group with files of its own.
    client(`replace n3 --address 127.0.0.1:${SEARCH_PORT + 3}`)
    await setTimeout(10_000)
    client('search puffin')
    client('checkpoint checkpoint')
  } finally {
    await cluster.interrupt()
  }
  rmSync(keyFile)
  pack(folder)
}
