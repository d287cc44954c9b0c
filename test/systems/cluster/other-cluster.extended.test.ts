import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import { raftKvSystem } from '../../../systems/raft-kv-entry.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { running } from './support/running.ts'
import { readiness, site, twinOf } from './support/site.ts'

const idOf = (directory: string): string => readFileSync(layoutOf(directory).idFile, 'utf8').trim()
const refusal = (directory: string) => ({
  status: 69,
  stderr: expect.stringContaining(`belongs to another cluster (${idOf(directory)})`),
})

test('the client of a restored Raft cluster cannot change the live one at the same address', async () => {
  const live = await site(raftKvSystem, 1)
  await live.start('n1')
  const file = join(live.directory, 'backup')
  await live.petrel('client', 'set', 'bird', 'petrel')
  await live.petrel('client', 'backup', file)
  const drill = await twinOf(live, '--restore', file)
  for (const request of [
    ['delete', 'bird'],
    ['get', 'bird'],
    ['backup', 'other'],
    ['remove', 'n1'],
  ])
    expect(await drill.petrel('client', ...request)).toMatchObject(refusal(live.directory))
  rmSync(layoutOf(drill.directory).idFile)
  expect(await drill.petrel('client', 'get', 'bird')).toMatchObject({ status: 0, stdout: 'petrel\n' })
})

test('a backup can be verified although the cluster id is damaged', async () => {
  const cluster = await site(raftKvSystem, 1)
  await cluster.start('n1')
  const file = join(cluster.directory, 'backup')
  await cluster.petrel('client', 'backup', file)
  const folder = temporaryFolder()
  await petrelInProcess(folder, ['setup', 'raft-kv'])
  writeFileSync(layoutOf(join(folder, 'petrel-data/raft-kv')).idFile, '')
  expect(await petrelInProcess(folder, ['client', 'raft-kv', 'verify', file])).toMatchObject({ status: 0 })
})

test('status fails and names the other cluster, while the majority still serves requests', async () => {
  const own = await site(raftKvSystem, 3)
  const other = await twinOf(own)
  await Promise.all([own.start('n1'), own.start('n2'), other.start('n3')])
  expect(await own.petrel('client', 'set', 'bird', 'petrel')).toMatchObject({ status: 0 })
  const { status, stdout } = await own.petrel('client', 'status', '--json')
  expect([status, JSON.parse(stdout)]).toMatchObject([
    1,
    { cluster: idOf(own.directory), otherClusters: { n3: idOf(other.directory) } },
  ])
})

test("a ring's client refuses another ring, and status names a node of another", async () => {
  const own = await site(dhtKvSystem, 2)
  const other = await twinOf(own)
  const first = await own.start('n1')
  await readiness(first, 200)
  for (const request of [['remove', 'n2'], ['add'], ['backup', 'file']])
    expect(await other.petrel('client', ...request)).toMatchObject(refusal(own.directory))
  expect(await other.petrel('client', 'remove', 'n1')).toMatchObject({ status: 69 })
  expect(first.node.isRunning).toBe(true)
  const address = `127.0.0.1:${own.ports[0]}`
  const elsewhere = temporaryFolder()
  cpSync(join(other.directory, 'configuration'), join(elsewhere, 'petrel-data/dht-kv/configuration'), {
    recursive: true,
  })
  const byAddress = await petrelInProcess(elsewhere, ['client', 'dht-kv', 'backup', 'file', '--address', address])
  expect(byAddress).toMatchObject({ status: 0 })

  await other.start('n2')
  expect(await own.petrel('client', 'status')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining(`:${own.ports[1]} belongs to another cluster (${idOf(other.directory)})`),
  })
})

test("DistriSearch's client refuses another cluster, even with its key", async () => {
  const own = await site(distriSearchSystem, 1)
  const other = await twinOf(own)
  await own.start('n1')
  expect(await other.petrel('client', 'status')).toMatchObject({
    status: 69,
    stdout: expect.stringContaining('belongs to another cluster (it has another key)'),
  })
  cpSync(layoutOf(own.directory).keyFile, layoutOf(other.directory).keyFile)
  expect(await other.petrel('client', 'delete', 'uploads/a.txt')).toMatchObject(refusal(own.directory))
})

test("a pipeline's client refuses another gateway, unless it has only an address", async () => {
  const folder = temporaryFolder()
  const run = (line: string) => petrelInProcess(folder, line.split(' '))
  const [port] = await reservePorts(7)
  await run('data bike-rides --trips 10 --out rides')
  for (const directory of ['live', 'petrel-data/bike-rides'])
    await run(`setup bike-rides --directory ${directory} --base-port ${port} --workers 1 --monitors 0`)
  await running(['node', 'bike-rides', 'gateway', '--directory', 'live'], folder).says(/started/)
  for (const request of ['status --timeout 60s', '--data rides --results out'])
    expect(await run(`client bike-rides ${request}`)).toMatchObject(refusal(join(folder, 'live')))
  expect((await run(`client bike-rides status --timeout 60s --address 127.0.0.1:${port}`)).stdout).toContain(
    'Sessions: 0',
  )
})
