import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pack } from './archive.ts'
import { createProject, reportBugs } from './make-operations.ts'
import type { Build } from './petrel.ts'

/** A service with bookkeeping and a cache, and the token of its finding. */
export function makeExcuses(build: Build, release: string): void {
  const folder = createProject(build, release, 'excuses', ['pg', 'ioredis'])
  const { shop } = reportBugs(folder, ['shop'])
  writeFileSync(join(folder, 'reported.json'), `${JSON.stringify(shop, null, 1)}\n`)
  for (const name of ['node_modules', 'petrel-reports']) rmSync(join(folder, name), { recursive: true, force: true })
  pack(folder)
}
