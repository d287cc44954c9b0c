import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { blocksOf } from '../../docs/blocks.ts'
import { pack } from './archive.ts'
import { type Build, mustRun } from './petrel.ts'

const FAILURES = {
  register: 'register --bug skips-sync',
  store: 'store',
  'store-unshrunk': 'store --no-shrink',
  'stale-cache': 'stale-cache',
  'stale-cache-unshrunk': 'stale-cache --no-shrink',
}

/** A user's project: the files of `petrel init`, Node.js programs, tokens of their failures, and a lesson. */
export function makeProject(build: Build, release: string): void {
  const folder = join(release, 'project')
  mkdirSync(join(folder, 'tokens'), { recursive: true })
  mustRun(build, folder, 'init')
  for (const { fileName, code } of blocksOf(readFileSync(new URL('project.md', import.meta.url), 'utf8')))
    writeFileSync(join(folder, fileName!), code)
  for (const [name, args] of Object.entries(FAILURES)) {
    const report = mustRun(build, folder, `run ${args} --bail --jobs 1 --json`, { exits: 1 })
    const { failures } = JSON.parse(report) as { failures: { token: string }[] }
    writeFileSync(join(folder, 'tokens', `${name}.token`), `${failures[0]!.token}\n`)
  }
  mustRun(build, folder, 'replay tokens/register.token --save tokens/register.saved.json', { exits: 1 })
  mustRun(build, folder, 'corpus add tokens/store.token')
  const lesson = blocksOf(readFileSync(join(release, 'programs', 'teaching.md'), 'utf8')).find(({ code }) =>
    code.includes('export default lesson'),
  )
  writeFileSync(join(folder, 'lesson.ts'), lesson!.code)
  writeFileSync(join(folder, 'lesson.txt'), mustRun(build, folder, 'learn ./lesson.ts --auto'))
  pack(folder)
}
