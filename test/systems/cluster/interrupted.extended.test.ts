import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { writeBackup } from '../../../systems/cluster/backup-file.ts'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { raftKvSystem } from '../../../systems/raft-kv-entry.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { COMMAND } from '../../cli/support/petrel.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { spawnSync } from '../../support/child-process.ts'
import { temporaryFolder, writeFiles } from '../../support/temp-folder.ts'
import { running } from './support/running.ts'
import { readiness, site } from './support/site.ts'

const PLACE = ['--nodes', '1', '--base-port', '7101', '--directory', 'new']

async function folderWithBackup(system: string): Promise<string> {
  const folder = temporaryFolder()
  const header = { system, startedAt: new Date().toISOString(), parameters: {} }
  await writeBackup(join(folder, 'backup'), header, [['large', 'x'.repeat(20_000)]])
  return folder
}

test.each(['raft-kv', 'dht-kv'])('a %s restore that runs out of space leaves nothing behind', async (system) => {
  const folder = await folderWithBackup(system)
  const restore = ['setup', system, '--restore', 'backup', ...PLACE]
  const limited = ['-c', 'ulimit -f 8; exec "$@"', '-', process.execPath, COMMAND, ...restore]
  expect(spawnSync('sh', limited, { cwd: folder, encoding: 'utf8' }).stderr).toContain('EFBIG')
  expect(readdirSync(folder)).toEqual(['backup'])
  expect((await petrelInProcess(folder, restore)).stdout).toContain('restored 1 key')
})

test('a restore that was killed can only be repeated, and never deletes data of another cluster', async () => {
  const folder = await folderWithBackup('raft-kv')
  const run = (command: string, ...flags: string[]) => petrelInProcess(folder, [command, 'raft-kv', ...PLACE, ...flags])
  const { parametersFile, data } = layoutOf(join(folder, 'new'))
  const undoLastStep = (): void => renameSync(parametersFile, `${parametersFile}.restore`)
  const unfinished = { status: 64, stderr: expect.stringContaining('did not finish. Repeat it') }

  writeFiles(folder, { 'new/configuration/cluster.id': `${'c'.repeat(32)}\n`, 'new/data.new/n1/half': '' })
  expect(await run('setup', '--force')).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('A setup or restore'),
  })
  expect(await run('setup', '--restore', 'backup')).toMatchObject({ status: 0 })
  undoLastStep()
  for (const command of ['setup', 'up']) expect(await run(command)).toMatchObject(unfinished)
  expect(await run('setup', '--restore', 'backup')).toMatchObject({ status: 0 })

  undoLastStep()
  cpSync((await site(raftKvSystem, 1)).data('n1'), join(data, 'n2'), { recursive: true })
  expect((await run('setup', '--restore', 'backup')).stderr).toContain('already holds a cluster')
  expect(existsSync(join(data, 'n2'))).toBe(true)
})

/** Undoes everything that release 0.3.0 did after it had staged the disks. */
function leaveAsReleased(directory: string): void {
  const { configuration, data } = layoutOf(directory)
  for (const name of readdirSync(configuration)) if (name !== 'cluster.id') rmSync(join(configuration, name))
  renameSync(data, `${data}.new`)
}

test.each([
  ['raft-kv', [], 64],
  ['dht-kv', [], 64],
  ['distrisearch', [], 0],
  ['raft-kv', ['--restore', 'backup'], 64],
  ['dht-kv', ['--restore', 'backup'], 64],
])('after 0.3.0 failed to set up %s with %j, a plain setup exits with %i', async (system, flags, status) => {
  const folder = await folderWithBackup(system)
  const setup = ['setup', system, '--base-port', '7101', '--directory', 'new']
  expect(await petrelInProcess(folder, [...setup, ...flags])).toMatchObject({ status: 0 })
  leaveAsReleased(join(folder, 'new'))
  expect(await petrelInProcess(folder, setup)).toMatchObject({ status })
})

test('an interrupted backup leaves no file, and the next removes that of a killed one', async () => {
  const { directory } = await site(raftKvSystem, 1)
  const partial = (): string[] => readdirSync(directory).filter((name) => name.endsWith('.partial'))
  for (const signal of ['SIGKILL', 'SIGINT', 'SIGTERM'] as const) {
    const backup = running(['client', 'raft-kv', 'backup', 'next', '--directory', '.', '--timeout', '5m'], directory)
    await until(() => partial().includes(`next.${backup.pid}.partial`))
    backup.signal(signal)
    await backup.closed
    expect(partial()).toHaveLength(signal === 'SIGKILL' ? 1 : 0)
  }
})

test('a restored ring keeps its tokens per node, and a backup without them is pointed out', async () => {
  const old = await site(dhtKvSystem, 1, '--tokens', '8')
  await readiness(await old.start('n1'), 200)
  const file = join(old.directory, 'backup')
  await old.petrel('client', 'backup', file)
  const { directory } = await site(dhtKvSystem, 1, '--restore', file)
  expect(JSON.parse(readFileSync(join(directory, 'configuration/n1.json'), 'utf8'))).toMatchObject({ tokens: 8 })
  const earlier = await petrelInProcess(await folderWithBackup('dht-kv'), [
    'setup',
    'dht-kv',
    '--restore',
    'backup',
    ...PLACE,
  ])
  expect(earlier).toMatchObject({ status: 0, stderr: expect.stringContaining('--tokens') })
})

test('recovering from a removed server warns that it was removed', async () => {
  const cluster = await site(raftKvSystem, 2)
  expect((await cluster.petrel('client', 'recover', 'n1', 'member')).stdout).not.toContain('removed')
  const file = join(cluster.directory, 'configuration/n1.json')
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), state: 'removed' }))
  expect((await cluster.petrel('client', 'recover', 'n1', 'former')).stdout).toContain(
    'n1 was removed from the cluster',
  )
})
