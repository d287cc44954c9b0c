import { cpSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { type Outcome, petrel } from '../../cli/support/petrel.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { processesIn, type Running, running, setUpFolder } from './support/running.ts'
import { EXTENDED } from '../../support/extended.ts'

const up = (folder: string): Running => running(['up', 'raft-kv', '--directory', folder])

function clientOf(folder: string): (...words: readonly string[]) => Promise<Outcome> {
  return (...words) => petrelInProcess(folder, ['client', 'raft-kv', '--directory', folder, ...words])
}

const fileOf = (folder: string, id: string): { readonly servers: object; readonly state?: string } =>
  JSON.parse(readFileSync(join(folder, 'configuration', `${id}.json`), 'utf8'))

async function end(cluster: Running): Promise<void> {
  cluster.signal('SIGINT')
  await cluster.closed
}

describe('membership of a running cluster', () => {
  test('add, transfer and remove update the configuration files and survive a full restart', async () => {
    const folder = await setUpFolder()
    const client = clientOf(folder)
    const cluster = up(folder)
    await cluster.says(/leads in term/)
    expect((await client('set', 'bird', 'petrel')).status).toBe(0)
    expect(await client('add', 'n4', '--json')).toMatchObject({ status: 0, stdout: expect.stringContaining('"n4"') })
    // Repeating the command is safe, for example after an interruption.
    expect((await client('add', 'n4')).stdout).toBe('n4 is a member: n1, n2, n3, n4\n')
    expect(await client('transfer', 'n4')).toMatchObject({ status: 0, stdout: 'n4 leads\n' })
    expect((await client('remove', 'n4')).stdout).toBe('n4 is no longer a member: n1, n2, n3\n')
    await cluster.says(/^n4 +was removed from the cluster$/m)
    expect((await client('remove', 'n1')).stdout).toBe('n1 is no longer a member: n2, n3\n')
    await end(cluster)
    for (const id of ['n2', 'c1']) expect(Object.keys(fileOf(folder, id).servers)).toEqual(['n2', 'n3'])
    expect(fileOf(folder, 'n1').state).toBe('removed')
    const again = up(folder)
    await again.says(/leads in term/)
    expect((await client('get', 'bird')).stdout).toBe('petrel\n')
    expect([...processesIn(again.text()).keys()].sort()).toEqual(['n2', 'n3'])
    const gone = petrel(folder, ['node', 'raft-kv', 'n1', '--directory', folder])
    expect(gone).toMatchObject({ status: 64, stderr: expect.stringContaining('n1 was removed from the cluster') })
  })

  test.runIf(EXTENDED)('a server that has lost its disk can be replaced under a new name', async () => {
    const folder = await setUpFolder()
    const client = clientOf(folder)
    const before = up(folder)
    await before.says(/leads in term/)
    expect((await client('set', 'bird', 'petrel')).status).toBe(0)
    await end(before)
    rmSync(join(folder, 'data/n2'), { recursive: true })
    const cluster = up(folder)
    await cluster.says(
      /^n2 +has lost its disk and stays down. To replace it, run petrel client raft-kv replace n2 --directory \S+/m,
    )
    await cluster.says(/leads in term/)
    const [, other] = /^(n[13])  follower/m.exec((await client('status')).stdout)!
    expect(await client('remove', other!)).toMatchObject({
      status: 69,
      stderr: expect.stringContaining(`without ${other} there would be no majority, as n2 does not answer`),
    })
    expect((await client('replace', 'n2')).stdout).toBe('n4 has replaced n2: n1, n3, n4\n')
    expect((await client('replace', 'n2')).stdout).toBe('n4 has replaced n2: n1, n3, n4\n')
    expect((await client('get', 'bird')).stdout).toBe('petrel\n')
    expect(await client('add', 'n2')).toMatchObject({
      status: 69,
      stderr: expect.stringContaining('disk of n2 is lost'),
    })
    expect(await client('remove', 'n9')).toMatchObject({
      status: 69,
      stderr: expect.stringContaining('n9 is not a member'),
    })
    // `add KEY` without a value must not add a server.
    expect(await client('add', 'bird')).toMatchObject({ status: 69, stderr: expect.stringContaining('add KEY VALUE') })
  })

  test.runIf(EXTENDED)('a restarted server with outdated files learns of a new member and updates them', async () => {
    const folder = await setUpFolder()
    const elsewhere = `${folder}-elsewhere`
    cpSync(folder, elsewhere, { recursive: true })
    const node = (id: string, directory: string): Running => running(['node', 'raft-kv', id, '--directory', directory])
    const client = clientOf(folder)
    node('n1', folder)
    node('n2', folder)
    await expect.poll(async () => (await client('leader')).status).toBe(0)
    const adding = running(['client', 'raft-kv', 'add', 'n4', '--directory', folder])
    await until(() => existsSync(join(folder, 'configuration/n4.json')))
    node('n4', folder)
    expect(await adding.closed).toBe(0)
    expect((await client('transfer', 'n4')).status).toBe(0)
    const away = node('n3', elsewhere)
    await away.says(/"note":"configuration committed"/)
    await until(() => Object.hasOwn(fileOf(elsewhere, 'n3').servers, 'n4'))
    expect((await clientOf(elsewhere)('set', 'bird', 'petrel')).status).toBe(0)
  })
})

describe('setup over the data of another cluster', () => {
  test('is refused with any flags and changes nothing', async () => {
    const folder = await setUpFolder(5)
    const file = readFileSync(join(folder, 'configuration/n1.json'), 'utf8')
    const setUp = (...more: readonly string[]): Promise<Outcome> =>
      petrelInProcess(folder, ['setup', 'raft-kv', '--directory', folder, ...more])
    const refused = {
      status: 64,
      stderr: expect.stringMatching(/n1, n2, n3, n4, n5; changing the servers.*petrel client/),
    }
    expect(await setUp('--servers', '3', '--force')).toMatchObject(refused)
    expect(await setUp('--servers', '3')).toMatchObject(refused)
    expect(readFileSync(join(folder, 'configuration/n1.json'), 'utf8')).toBe(file)
    rmSync(join(folder, 'configuration'), { recursive: true })
    rmSync(join(folder, 'data/n5'), { recursive: true })
    expect(await setUp('--servers', '4', '--force')).toMatchObject(refused)
    expect((await setUp('--servers', '5', '--force')).stdout).toContain('n5 has no disk here')
    // Configuration without data is not a fresh setup either, because the data may be on other hosts.
    rmSync(join(folder, 'data'), { recursive: true })
    expect((await setUp('--servers', '5', '--force')).stdout).toContain('n1 has no disk here')
    expect(existsSync(join(folder, 'data/n1'))).toBe(false)
  })

  test('is detected at startup if an earlier release left configuration files of both clusters', async () => {
    const folder = await setUpFolder(5)
    const three = await setUpFolder(3)
    for (const id of ['n1', 'n2', 'n3']) {
      cpSync(join(three, 'configuration', `${id}.json`), join(folder, 'configuration', `${id}.json`))
    }
    expect(petrel(folder, ['up', 'raft-kv', '--directory', folder])).toMatchObject({
      status: 64,
      stderr: expect.stringMatching(/mixes two clusters: n1 belongs to one created with n1, n2, n3, and n4 to one/),
    })
    expect(petrel(folder, ['node', 'raft-kv', 'n1', '--directory', folder])).toMatchObject({
      status: 64,
      stderr: expect.stringMatching(/The data of n1 belongs to a cluster created with n1, n2, n3, n4, n5/),
    })
  })
})
