import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { spawnSync } from '../support/child-process.ts'
import { ROOT } from '../support/compiler.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrel } from './support/petrel.ts'

test('the demo prints what the README shows, replays, and passes with the fix that it offers', () => {
  const folder = temporaryFolder()
  const bug = petrel(folder, ['demo'])
  expect(bug.status).toBe(1)
  const shown = /```text\n([^`]*)```/.exec(readFileSync(join(ROOT, 'README.md'), 'utf8'))![1]!
  for (const line of shown.split('\n')) expect(bug.stdout).toContain(line.replace('…', '').trim())

  expect(bug.stdout.match(/Fix: Send an idempotency key/g)).toHaveLength(2)
  expect(readFileSync(join(folder, /Timeline: (.*)/.exec(bug.stdout)![1]!), 'utf8')).toContain('POST /charges')

  const replay = /Replay: npx petrel (.*)/.exec(bug.stdout)![1]!
  expect(petrel(folder, replay.split(' '))).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('more than once'),
  })

  const shop = join(folder, 'petrel-demo')
  const [, before, after] = /^-(.*)\n\+(.*)$/m.exec(readFileSync(join(shop, 'README.md'), 'utf8'))!
  const server = readFileSync(join(shop, 'server.mjs'), 'utf8')
  writeFileSync(
    join(shop, 'server.mjs'),
    server.replace(before!, () => after!),
  )
  expect(petrel(folder, ['demo']).status).toBe(0)
  expect(spawnSync(process.execPath, ['shop.test.mjs'], { cwd: shop, encoding: 'utf8' }).status).toBe(0)
})

test('the demo does not write into a folder with other files', () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'server.mjs'), 'mine')
  expect(petrel(folder, ['demo', '.'])).toMatchObject({ status: 64, stderr: expect.stringContaining('is not empty') })
})

test.for(['petrel.js', 'entries/testing.js', 'entries/testing.cjs', 'entries/index.cjs'])(
  '%s says that a package without dist has not been built',
  (entry) => {
    const folder = join(temporaryFolder(), 'petrel')
    mkdirSync(folder)
    for (const name of ['bin', 'package.json']) cpSync(join(ROOT, name), join(folder, name), { recursive: true })
    const { status, stderr } = spawnSync(process.execPath, [join(folder, 'bin', entry)], { encoding: 'utf8' })
    expect(status).not.toBe(0)
    expect(stderr).toContain('installed without being built')
  },
)

test('on an older Node.js, the command names the version that it needs', () => {
  const pretend = 'data:text/javascript,Object.defineProperty(process.versions,"node",{value:"24.11.1"})'
  const command = ['--import', pretend, join(ROOT, 'bin/petrel.js'), '--version']
  const { status, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' })
  expect([status, stderr]).toEqual([70, expect.stringContaining('Petrel needs Node.js 26')])
})
