import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import { raftKvSystem } from '../../../systems/raft-kv-entry.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { reservePorts } from '../../support/ports.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { readiness, replaceFolder, type Site, site, twinOf } from './support/site.ts'

async function started(cluster: Site): Promise<Site> {
  const nodes = await Promise.all(cluster.ports.map((_, index) => cluster.start(`n${index + 1}`)))
  for (const node of nodes) await readiness(node, 200)
  return cluster
}

/** A client whose default directory has the configuration of this cluster. */
function clientBeside({ system, directory }: Site) {
  const folder = temporaryFolder({ 'note.txt': 'storm' })
  const configuration = join(folder, 'petrel-data', system.name, 'configuration')
  replaceFolder(join(directory, 'configuration'), configuration)
  return {
    run: (words: string) => petrelInProcess(folder, ['client', system.name, ...words.split(' ')]),
    hasNode: (node: string) => existsSync(join(configuration, `${node}.json`)),
  }
}

const addressOf = ({ ports }: Site, index = 0): string => `127.0.0.1:${ports[index]}`

test.each([
  [
    'raft-kv',
    raftKvSystem,
    'get a,set a b,add a b,cas a b c,delete a,leader,status,transfer n1,remove n1,backup file,--http 0',
  ],
  ['dht-kv', dhtKvSystem, 'get a,set a b,delete a,status,remove n1,backup file,certificate'],
  [
    'distrisearch',
    distriSearchSystem,
    'search a,get a/b,put note.txt,delete a/b,nodes,problems,users,login,publish a/b,checkpoint saved,status,remove n1',
  ],
])('no request of %s reaches the default cluster instead of --address', async (_, system, requests) => {
  const { run } = clientBeside(await started(await site(system, 1)))
  const [unusedPort] = await reservePorts(1)
  for (const request of requests.split(',')) {
    const timeout = request === 'certificate' ? '' : ' --timeout 1s'
    const { status, stdout, stderr } = await run(`${request} --address 127.0.0.1:${unusedPort}${timeout}`)
    // The default cluster runs, so a request that reached it would succeed or fail for another reason.
    const explanation = expect.stringMatching(`:${unusedPort}|--address does not apply|pass it with --key`)
    expect({ request, output: stdout + stderr }).toEqual({ request, output: explanation })
    expect([64, 69]).toContain(status)
  }
})

test('raft-kv accepts the address of one of its own servers', async () => {
  const cluster = await started(await site(raftKvSystem, 1))
  const { run } = clientBeside(cluster)
  expect(await run(`set bird petrel --address ${addressOf(cluster)}`)).toMatchObject({ status: 0, stderr: '' })
  expect((await run(`get bird --address localhost:${cluster.ports[0]}`)).stdout).toBe('petrel\n')
})

test('status and remove act on the ring at --address, and change only the files of that ring', async () => {
  const [own, other] = [await started(await site(dhtKvSystem, 2)), await started(await site(dhtKvSystem, 2))]
  const { run, hasNode } = clientBeside(own)
  const membersAt = async (cluster: Site) =>
    (await run(`status --address ${addressOf(cluster)}`)).stdout.match(/127\.0\.0\.1:\d+/g)?.sort()
  await expect.poll(() => membersAt(other)).toEqual([addressOf(other), addressOf(other, 1)].sort())

  const byLocalName = await run(`remove n2 --address ${addressOf(other)}`)
  expect(byLocalName).toMatchObject({ status: 69, stderr: expect.stringContaining('n2 is not a member') })
  const mismatch = await own.petrel('client', 'remove', 'n2', '--address', addressOf(other))
  expect(mismatch).toMatchObject({ status: 69, stderr: expect.stringContaining('another cluster') })
  expect(await run(`remove http://${addressOf(other, 1)} --address ${addressOf(other, 1)}`)).toMatchObject({
    status: 0,
  })
  expect(await membersAt(other)).toEqual([addressOf(other)])
  expect([await membersAt(own), hasNode('n2')]).toEqual([[addressOf(own), addressOf(own, 1)].sort(), true])

  expect(await run(`remove n2 --address ${addressOf(own)}`)).toMatchObject({ status: 0 })
  expect([await membersAt(own), hasNode('n2')]).toEqual([[addressOf(own)], false])
})

test('the names in the default directory mean nothing to another ring at the same ports', async () => {
  const stopped = await site(dhtKvSystem, 2)
  await started(await twinOf(stopped))
  const { run, hasNode } = clientBeside(stopped)
  expect((await run(`status --address ${addressOf(stopped)}`)).stdout).toMatch(/^- /)
  expect(await run(`remove n2 --address ${addressOf(stopped)}`)).toMatchObject({ status: 69 })
  expect(hasNode('n2')).toBe(true)
})

test("the status of another DistriSearch cluster needs that cluster's key", async () => {
  const other = await started(await site(distriSearchSystem, 1))
  const { run } = clientBeside(await site(distriSearchSystem, 1))
  const status = `status --address ${addressOf(other)}`
  expect(await run(status)).toMatchObject({ status: 64, stderr: expect.stringContaining('--key') })
  const shown = await run(`${status} --key ${join(other.directory, 'configuration/access.key')}`)
  expect(shown).toMatchObject({ status: 0, stdout: expect.stringContaining(addressOf(other)) })
})
