import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openFolder } from '../../../systems/distrisearch/agent/watched-folders.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'

test('a node has one name in status, nodes and its files', { timeout: 120_000 }, async () => {
  const [port] = await reservePorts(1)
  const folder = temporaryFolder({ 'watched/gull.txt': 'gull' })
  const client = async (line: string): Promise<string> => {
    const command = running(['client', 'distrisearch', ...line.split(' ')], folder)
    await command.closed
    return command.text()
  }
  const whileUp = async (more: string, check: () => Promise<void>): Promise<void> => {
    const up = running(`up distrisearch --folder watched${more}`.split(' '), folder)
    await up.says(/has stored/)
    await check()
    up.signal('SIGINT')
    await up.closed
  }
  await whileUp(` --nodes 1 --base-port ${port}`, async () => {
    expect(await client('status')).toMatch(/^n1 {2}https:\S+ .*\ncoordinator: n1\n/)
    expect(JSON.parse(await client('status --json')).members).toMatchObject([{ node: 'n1', name: 'n1' }])
    expect(await client('nodes')).toMatch(/^n1 {2}https:/)
    expect(await client('search gull')).toMatch(/^n1\/gull\.txt/)
  })

  // A node that watched a folder under 0.8 has no such file.
  rmSync(join(folder, 'petrel-data/distrisearch/data/n1/folder-name'))
  await whileUp('', async () => {
    const [, earlierName] = /^(\S+-[0-9a-f]{8}) {2}https:/m.exec(await client('nodes'))!
    expect(await client('status')).toContain(`n1  ${earlierName}  https:`)
  })
})

test('a watched folder gets another name if the cluster has files under that of its node', async () => {
  const deskWith = (answer: object) => ({ ask: async () => ({ status: 200 as const, ...answer }) })
  const taken = deskWith({ isWhole: true, hits: [{ node: 'n1', path: 'restored.txt' }] })
  const free = deskWith({ isWhole: true, hits: [] })
  const folder = temporaryFolder()
  const nameOf = async (desk: typeof free, dataDirectory: string, nodeName: string) =>
    (await openFolder(desk, { dataDirectory, nodeName, folder, hostFolder: folder })).name
  const data = temporaryFolder()
  await expect(nameOf(deskWith({ isWhole: false }), data, 'n1')).rejects.toThrow('too few nodes')
  const name = await nameOf(taken, data, 'n1')
  expect(name).toMatch(/^n1-[0-9a-f]{8}$/)
  expect(await nameOf(free, data, 'n1')).toBe(name)
  expect(await nameOf(free, temporaryFolder(), 'uploads')).toMatch(/^uploads-/)
})
