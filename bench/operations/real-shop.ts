import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'

/** PostgreSQL refuses to run as root. */
const NOBODY = 65_534
const CONNECT_ATTEMPTS = 600
const CONNECT_PAUSE_MS = 100

/** Runs `work` against the shop and a private PostgreSQL as real processes. It gets the shop's origin. */
export async function withRealShop<Result>(
  { binaries, shopFile, schema }: { readonly binaries: string; readonly shopFile: string; readonly schema: string },
  work: (origin: string) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))
  const isRoot = process.getuid?.() === 0
  if (isRoot) chownSync(folder, NOBODY, NOBODY)
  const options = { cwd: folder, stdio: 'ignore', ...(isRoot && { uid: NOBODY, gid: NOBODY }) } as const
  const children: ChildProcess[] = []
  try {
    execFileSync(join(binaries, 'initdb'), ['-D', 'data', '--username=postgres', '--auth=trust', '--no-sync'], options)
    const settings = ['--listen_addresses=', `--unix_socket_directories=${folder}`, '--fsync=off']
    children.push(spawn(join(binaries, 'postgres'), ['-D', 'data', ...settings], options))
    const url = `postgres://postgres@localhost/postgres?host=${folder}`
    await loadSchema(url, schema)
    const shop = spawn(process.execPath, [shopFile], {
      env: { DATABASE_URL: url, PORT: '0' },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    children.push(shop)
    const [port] = (await once(shop.stdout, 'data')) as [Buffer]
    return await work(`http://127.0.0.1:${String(port).trim()}`)
  } finally {
    for (const child of children.reverse()) if (child.kill('SIGINT')) await once(child, 'exit')
    rmSync(folder, { recursive: true, force: true })
  }
}

async function loadSchema(url: string, schema: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const client = new pg.Client(url)
    try {
      await client.connect()
    } catch (error) {
      if (attempt === CONNECT_ATTEMPTS) throw error
      await sleep(CONNECT_PAUSE_MS)
      continue
    }
    await client.query(schema).finally(() => client.end())
    return
  }
}
