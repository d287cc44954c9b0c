import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'
import { failing } from './support/failing.ts'
import { running, setUpFolder } from './support/running.ts'
import { reservePorts } from '../../support/ports.ts'

test('a server whose lock could not be read serves again without an operator', async () => {
  const folder = await setUpFolder(1)
  const errors = failing('n1/lock')
  const up = running(['up', 'raft-kv', '--directory', folder], undefined, errors.environment)
  await up.says(/leads in term/)
  errors.begin()
  await until(errors.hasFailed)
  errors.end()
  const write = await petrelInProcess(folder, ['client', 'raft-kv', 'set', 'bird', 'petrel', '--directory', folder])
  expect(write.status).toBe(0)
  expect(up.text()).not.toMatch(/another process|stays down/)
})

test.each(['n1/founders.json', 'n1/cluster.id', 'n1/disk', 'n1/lock', 'params.json'])(
  'an I/O error on %s at the start gives the exit code that is retried, and blames neither the data nor Petrel',
  async (path) => {
    const folder = await setUpFolder(1)
    const errors = failing(path)
    if (path.endsWith('lock')) writeFileSync(join(folder, 'data', path), '')
    errors.begin()
    const node = running(['node', 'raft-kv', 'n1', '--directory', folder], undefined, errors.environment)
    expect(await node.closed).toBe(70)
    expect(node.text()).toContain('could not use its disk, and can be started again')
    expect(node.text()).not.toMatch(/damaged|bug in Petrel/)
  },
)

test.each([
  ['raft-kv', 'params.json', ['up', 'raft-kv']],
  ['raft-kv', 'c1.json', ['client', 'raft-kv', '--http', '0']],
  ['coffee-shop', 'coffee-shop.json', ['node', 'coffee-shop', 'worker-1']],
])('in %s, an I/O error on %s gives %j the exit code that is retried', async (system, path, words) => {
  const folder = temporaryFolder()
  expect(await petrelInProcess(folder, ['setup', system, '--directory', folder])).toMatchObject({ status: 0 })
  const errors = failing(path)
  errors.begin()
  const command = running([...words, '--directory', folder], undefined, errors.environment)
  expect(await command.closed).toBe(70)
  expect(command.text()).toContain('could not use its disk, and can be started again')
})

test('a setup that is killed as it begins can be repeated', async () => {
  const folder = temporaryFolder()
  const setup = ['setup', 'raft-kv', '--directory', folder]
  const preload = `--require ${join(import.meta.dirname, 'support', 'killed-at-rename.cjs')}`
  await running(setup, undefined, { NODE_OPTIONS: preload }).closed
  expect(existsSync(join(folder, 'configuration/params.json'))).toBe(false)
  expect(await petrelInProcess(folder, setup)).toMatchObject({ status: 0 })
})

test('a pipeline whose supervisor meets an I/O error ends with the exit code that is retried', async () => {
  const [port] = await reservePorts(1)
  const errors = failing('supervisor/lock')
  const sizes = ['--workers', '1', '--monitors', '1', '--base-port', `${port}`]
  const up = running(['up', 'coffee-shop', ...sizes], temporaryFolder(), errors.environment)
  await up.says(/Next, in another terminal/)
  errors.begin()
  expect(await up.closed).toBe(70)
})

test("an I/O error while a user's module loads gives a node the exit code that is retried", async () => {
  const read = "(await import('node:fs')).statSync('settings.json')"
  const project = temporaryFolder({ 'petrel.config.ts': `${read}\nexport default {}\n`, 'settings.json': '{}' })
  const errors = failing('settings.json')
  errors.begin()
  expect(await running(['node', 'shop', 'n1'], project, errors.environment).closed).toBe(70)
})

test.each(['raft-kv', 'coffee-shop'])('SIGTERM ends petrel up %s while it waits for a stale lock', async (system) => {
  const folder = temporaryFolder()
  const [port] = await reservePorts(1)
  await petrelInProcess(folder, ['setup', system, '--directory', folder, '--base-port', `${port}`])
  writeFiles(folder, { 'up/lock': '' })
  const up = running(['up', system, '--directory', folder])
  await up.says(/waiting to see whether that process is alive/)
  up.signal('SIGTERM')
  expect(await up.closed).toBe(143)
})
