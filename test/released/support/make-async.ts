import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pack } from './archive.ts'
import { createProject } from './make-operations.ts'
import { type Build, mustRun } from './petrel.ts'

export const ASYNC_SCENARIOS = ['repeats', 'acknowledges-early', 'gives-up', 'gossip', 'election', 'drafts']

/** Scenarios of async nodes and tabs, each with a shrunk and an unshrunk token. */
export function makeAsync(build: Build, release: string): void {
  const folder = createProject(build, release, 'async', [])
  mkdirSync(join(folder, 'tokens'))
  for (const name of ASYNC_SCENARIOS)
    for (const [suffix, flag] of [
      ['', ''],
      ['-unshrunk', ' --no-shrink'],
    ]) {
      const printed = mustRun(build, folder, `run ${name} --bail --jobs 1 --json${flag}`, { exits: 1 })
      const [token] = /v\d\.[\w-]+\.[\da-f]+\.[\w-]+/.exec(printed)!
      writeFileSync(join(folder, 'tokens', `${name}${suffix}.token`), `${token}\n`)
    }
  for (const name of ['node_modules', 'petrel-reports']) rmSync(join(folder, name), { recursive: true, force: true })
  pack(folder)
}
