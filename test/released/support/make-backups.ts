import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

/** A ring must agree on its members again before it can be read key by key. */
const SETTLE_MS = 8_000

/** Backups of the stored `raft-kv` and `dht-kv` clusters. They run on copies, which leaves the stored disks as they were. */
export async function makeBackups(build: Build, release: string): Promise<void> {
  const folder = join(release, 'backups')
  mkdirSync(folder)
  for (const system of ['raft-kv', 'dht-kv']) {
    cpSync(join(release, system), join(folder, system), { recursive: true })
    const cluster = build.start(folder, ['up', system, '--directory', system])
    try {
      await cluster.says(/(?:[^]*? is up at ){3}/)
      await setTimeout(SETTLE_MS)
      mustRun(build, folder, `client ${system} backup ${system}.backup --directory ${system}`)
    } finally {
      await cluster.interrupt()
    }
    rmSync(join(folder, system), { recursive: true })
  }
  pack(folder)
}
