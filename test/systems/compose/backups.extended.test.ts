import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  commandsIn,
  deploy,
  deployBy,
  type Deployed,
  HAS_ENGINE,
  LONG,
  openTerminal,
  PATIENT,
  RUNS_ALL,
} from './deployed.ts'
import { expectKeys, type Store, STORES, underLoad } from './stores.ts'

/** Runs the commands that `setup` has printed, the last of which is the backup, and deletes the cluster's volumes. */
async function backUpAndRemove(site: Deployed, store: Store, report: RegExp): Promise<readonly string[]> {
  const [, firstResult, backup] = commandsIn(site.printed)
  await site.shell(firstResult!)
  const { before } = await underLoad(store, async () => expect(await site.shell(backup!)).toMatch(report))
  await site.compose('down', '--volumes')
  expect(await site.docker('volume', 'ls', '--quiet')).toBe('')
  return before
}

async function expectRestored(system: 'raft-kv' | 'dht-kv'): Promise<void> {
  const site = await deploy(system, '--nodes', '3')
  const keys = await backUpAndRemove(site, STORES[system](site), /is a verified backup/)
  const [setup] = /petrel setup .*NEW/.exec(await site.refusal(`petrel client ${system} restore ${system}.backup`))!
  const restored = await deployBy(site, `${setup.replace('FILE', `${system}.backup`)} --nodes 3`)
  await expectKeys(STORES[system](restored), keys)
  expect(await STORES[system](restored).read('bird')).toBe('petrel')
  expect(await restored.compose('logs', 'init')).toContain('Copying the keys of the backup')

  await restored.compose('down', '--volumes')
  await restored.compose('up', '--wait')
  expect(await restored.compose('logs', 'init')).toContain('starts without keys')
  const emptied = STORES[system](restored)
  await expect.poll(async () => (await emptied.write('gull')).ok, PATIENT).toBe(true)
  expect([(await emptied.read('bird')) ?? null, await emptied.read('gull')]).toEqual([null, 'gull'])
}

test.runIf(HAS_ENGINE)('raft-kv is backed up under load, and restored without its volumes', LONG, () =>
  expectRestored('raft-kv'),
)

test.runIf(RUNS_ALL)('dht-kv is backed up under load, and restored without its volumes', LONG, () =>
  expectRestored('dht-kv'),
)

test.runIf(RUNS_ALL)('distrisearch indexes folders, is backed up under load, and is restored', LONG, async () => {
  const terminal = openTerminal()
  const write = (path: string, text: string) => writeFileSync(join(terminal.folder, path), text)
  for (const name of ['my $notes', 'reports']) {
    mkdirSync(join(terminal.folder, name))
    // Only the mount can keep a node from writing here.
    chmodSync(join(terminal.folder, name), 0o777)
  }
  write('my $notes/gull.txt', 'a herring gull')
  const site = await deployBy(terminal, "petrel setup distrisearch --compose --folder 'my $notes' --folder reports")
  write('reports/tern.txt', 'an arctic tern')
  const search = (word: string, ...flags: string[]) => site.petrel('client', 'search', word, ...flags).catch(String)
  await expect.poll(() => search('herring'), PATIENT).toMatch(/^n1\/gull\.txt/)
  await expect.poll(() => search('arctic'), PATIENT).toMatch(/^n2\/tern\.txt/)
  await expect(site.compose('exec', '-T', 'n1', 'sh', '-c', 'cd /folders/* && : >new')).rejects.toThrow('Read-only')
  await site.shell('echo long enough | petrel client distrisearch add-user ada admin')
  const keys = await backUpAndRemove(site, STORES.distrisearch(site), /saved in distrisearch-backup/)
  await site.petrel('client', 'verify', 'distrisearch-backup')

  const setup = 'petrel setup distrisearch --compose --directory new'
  const [, restore] = commandsIn(await site.refusal(`${setup} --restore distrisearch-backup`))
  const restored = await deployBy(site, setup)
  await site.shell(restore!)
  await expectKeys(STORES.distrisearch(restored), keys)
  expect(await search('herring', 'thorough=true', '--directory', 'new')).toContain('gull.txt')
  await site.shell('echo long enough | petrel client distrisearch login ada --directory new')
})

test.runIf(RUNS_ALL)(
  'raft-kv without TLS is recovered from one volume, and a file in a container is no backup',
  LONG,
  async () => {
    const site = await deploy('raft-kv', '--nodes', '3', '--insecure')
    await STORES['raft-kv'](site).write('gull')
    const inside = (file: string) => site.compose('exec', '-T', 'n1', 'petrel', 'client', 'raft-kv', 'backup', file)
    await expect(inside('kv.backup')).rejects.toThrow(/Run this command on the host.*EACCES/s)
    expect(await inside('/tmp/kv.backup')).not.toContain('verified')
    expect(await site.petrel('client', 'backup', 'early.backup')).toContain('verified backup of 1 key')

    await site.compose('kill', 'n2', 'n3')
    await expect(site.petrel('client', 'backup', 'kv.backup', '--timeout', '8s')).rejects.toMatchObject({
      code: 69,
      stderr: expect.stringContaining('Waiting: n2, n3 do not respond'),
    })
    for (const command of commandsIn(await site.refusal('petrel client raft-kv recover n1 kv.backup')))
      await site.shell(command)
    await site.compose('down', '--volumes')
    const restored = await deployBy(
      site,
      'petrel setup raft-kv --compose --restore kv.backup --nodes 1 --directory new',
    )
    await expectKeys(STORES['raft-kv'](restored), ['gull'])
  },
)

test.runIf(RUNS_ALL)('dht-kv without TLS is backed up from the host', LONG, async () => {
  const site = await deploy('dht-kv', '--insecure')
  await site.petrel('client', 'set', 'bird', 'petrel')
  expect(await site.petrel('client', 'backup', 'kv.backup')).toContain('verified backup of 1 key')
})
