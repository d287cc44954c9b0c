import { expect, test } from 'vitest'
import { commandsIn, deploy, type Deployed, HAS_ENGINE, LONG, PATIENT, RUNS_ALL } from './deployed.ts'
import { expectKeys, STORES } from './stores.ts'

const KEYS = ['gull', 'petrel', 'skua', 'tern']

async function deployWithKeys(...flags: string[]): Promise<Deployed> {
  const site = await deploy('dht-kv', ...flags)
  for (const key of KEYS)
    await expect.poll(() => site.petrel('client', 'set', key, key).catch(String), PATIENT).toBe('ok')
  return site
}

/** Runs a command, and then the commands that it prints. */
async function follow(site: Deployed, command: string): Promise<void> {
  const next = commandsIn(await site.shell(command))
  expect(next[0]).toContain('--wait')
  for (const line of next) await site.shell(line)
}

async function expectMembers(site: Deployed, members: readonly string[]): Promise<void> {
  const listed = async () => (await site.petrel('client', 'status').catch(String)).match(/^n\d+(?= .* up )/gm)?.sort()
  await expect.poll(listed, PATIENT).toEqual(members)
}

test.runIf(HAS_ENGINE)('a dead DHT node is removed with the command that a failed backup prints', LONG, async () => {
  const site = await deployWithKeys('--nodes', '3')
  await site.compose('kill', 'n3')
  const failure = await site.shell('petrel client dht-kv backup kv.backup --timeout 5s 2>&1 || true')
  await follow(site, /remove it with (.*)/.exec(failure)![1]!)
  expect(await site.compose('ps', '--services')).toBe('n1\nn2')
  await expectKeys(STORES['dht-kv'](site), KEYS)
  expect(await site.petrel('client', 'backup', 'kv.backup')).toContain('verified backup of 4 keys')
  await site.compose('down', '--volumes')
  expect(await site.docker('volume', 'ls', '--quiet')).toBe('')
})

test.runIf(RUNS_ALL)('the first DHT node is replaced, and stays so after an upgrade and a reset', LONG, async () => {
  const site = await deployWithKeys('--nodes', '3', '--tls')
  await site.compose('kill', 'n1')
  await follow(site, 'petrel client dht-kv replace n1')
  await expectMembers(site, ['n2', 'n3', 'n4'])

  await site.compose('down')
  await site.petrel('setup', '--compose', '--nodes', '3', '--force')
  await site.compose('up', '--build', '--wait')
  await expectMembers(site, ['n2', 'n3', 'n4'])
  expect(await site.petrel('client', 'get', 'gull')).toBe('gull')

  await site.compose('down', '--volumes')
  await site.compose('up', '--wait')
  await expectMembers(site, ['n2', 'n3', 'n4'])
  await expect(site.petrel('client', 'get', 'gull')).rejects.toMatchObject({ code: 1 })
})

test.runIf(RUNS_ALL)('a DHT node that was removed inside a container does not fail the next start', LONG, async () => {
  const site = await deployWithKeys('--nodes', '3')
  await site.compose('kill', 'n3')
  await site.compose('exec', '-T', 'n1', 'petrel', 'client', 'dht-kv', 'remove', 'n3')
  await site.compose('up', '--wait')
  await expect.poll(() => site.compose('logs', 'n3'), PATIENT).toContain('is no longer a member')
  await site.recreate()
  await expect.poll(() => site.compose('logs', 'n3'), PATIENT).toContain('is no longer a member')
  await expectMembers(site, ['n1', 'n2'])

  await follow(site, 'petrel client dht-kv remove n3')
  await follow(site, 'petrel client dht-kv remove n2')
  expect(await site.compose('ps', '--services')).toBe('n1')
  await expectKeys(STORES['dht-kv'](site), KEYS)
})
