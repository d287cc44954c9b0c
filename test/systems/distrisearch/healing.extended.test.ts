import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { ListedNode } from '../../../systems/distrisearch/http/shown.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from '../cluster/support/running.ts'

const POLL = { timeout: 90_000, interval: 500 }

async function setUp(count: number, parameters: object) {
  const ports = await reservePorts(count)
  const addresses = ports.map((port, index) => `n${index + 1} 127.0.0.1:${port}`).join('\n')
  const folder = temporaryFolder({ addresses, 'bird.txt': 'a petrel' })
  await petrelInProcess(folder, ['setup', 'distrisearch', '--addresses', 'addresses'])
  const file = join(folder, 'petrel-data/distrisearch/configuration/params.json')
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...parameters }))
  return {
    urls: ports.map((port) => `https://127.0.0.1:${port}`),
    start: (index: number) => running(['node', 'distrisearch', `n${index + 1}`], folder),
    client: (line: string) => petrelInProcess(folder, ['client', 'distrisearch', ...line.split(' ')]),
  }
}

test('status fails and nodes warns without a coordinator, although every node is up', async () => {
  const { start, client } = await setUp(1, { ELECTION_INTERVAL: ['50m', '60m'], REPLACE_AFTER: 'never' })
  await start(0).says(/is member/)
  expect(await client('status --timeout 5s')).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/ up .*\nno coordinator/),
  })
  expect((await client('nodes')).stderr).toContain('no coordinator')
})

test('a killed coordinator is succeeded, has its copies replaced, and returns', { timeout: 280_000 }, async () => {
  const quick = { GOSSIP_INTERVAL: '300ms', SUSPECT_AFTER: '2s', REPLACE_AFTER: '2s', COLLECT_AFTER: '1s' }
  const { urls, start, client } = await setUp(4, quick)
  const processes = urls.map((_, index) => start(index))
  const nodes = async (): Promise<readonly ListedNode[]> =>
    JSON.parse((await client('nodes --json')).stdout).nodes ?? []
  const files = async (): Promise<number[]> => (await nodes()).map((node) => node.files)
  const copies = async (): Promise<number> => (await files()).reduce((sum, count) => sum + count, 0)
  const succeeds = async (line: string): Promise<void> => {
    await expect.poll(() => client(line), POLL).toMatchObject({ status: 0 })
  }
  await expect.poll(files, POLL).toEqual([0, 0, 0, 0])
  for (const name of 'abcdefgh') await succeeds(`put bird.txt ${name}.txt`)
  await expect.poll(copies, POLL).toBe(24)

  const victim = urls.indexOf(JSON.parse((await client('status --json')).stdout).coordinator)
  processes[victim]!.signal('SIGKILL')
  await expect.poll(files, POLL).toEqual([8, 8, 8])
  await succeeds('status')
  for (const name of 'bcdefgh') await succeeds(`delete uploads/${name}.txt`)

  await start(victim).says(/returns after its copies were replaced[^]*ring settled/)
  await expect.poll(async () => (await files()).sort(), POLL).toEqual([0, 1, 1, 1])
  await succeeds('status')
  expect((await client('get uploads/a.txt -')).stdout).toBe('a petrel')
})
