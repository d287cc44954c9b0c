import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { blocksOf } from '../../docs/blocks.ts'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

/** Script tests with HTTP, file, PostgreSQL and Redis faults, and a shrunk token for each. */
export function makeServices(build: Build, release: string): void {
  const folder = join(release, 'services')
  const modules = join(folder, 'node_modules')
  mkdirSync(join(folder, 'tokens'), { recursive: true })
  mkdirSync(modules)
  symlinkSync(build.root, join(modules, 'petrel'))
  for (const name of ['pg', 'ioredis']) symlinkSync(join(build.root, 'node_modules', name), join(modules, name))
  writeFileSync(join(folder, 'package.json'), '{ "name": "orders", "type": "module" }\n')
  const page = readFileSync(new URL('services.md', import.meta.url), 'utf8')
  for (const { fileName, code } of blocksOf(page)) writeFileSync(join(folder, fileName!), code)
  for (const [, name] of page.matchAll(/'([\w-]+)': orders\(/g)) {
    const report = mustRun(build, folder, `run ${name} --runs 5000 --bail --jobs 1 --json`, { exits: 1 })
    if (!report.includes('symptom seen')) throw new Error(`${name} failed for another reason: ${report}`)
    const { failures } = JSON.parse(report) as { failures: { token: string }[] }
    writeFileSync(join(folder, 'tokens', `${name}.token`), `${failures[0]!.token}\n`)
  }
  rmSync(modules, { recursive: true })
  pack(folder)
}
