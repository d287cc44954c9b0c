/** Follows the changelog's upgrade steps for containers that the latest release has set up. */
import { expect, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { readDeployment } from '../../../systems/pipeline/deployment.ts'
import { RELEASED_PACKAGE } from '../../support/released-package.ts'
import { commandsIn, deployBy, type Deployed, LONG, openTerminal, PACKAGE, RUNS_ALL } from './deployed.ts'
import { expectKeys, STORES, underLoad } from './stores.ts'

const CAN_UPGRADE = RUNS_ALL && RELEASED_PACKAGE !== ''

const setupOf = (system: string): string => `petrel setup ${system} --compose --nodes 3`

async function deployReleased(system: keyof typeof STORES): Promise<{ old: Deployed; keys: readonly string[] }> {
  const old = await deployBy(openTerminal(RELEASED_PACKAGE), setupOf(system))
  // The writes end before any container does. The kernel would remember an unanswered connection with the old container's
  // address, and send a later one from the same port there.
  const { all } = await underLoad(STORES[system](old), async () => undefined)
  return { old, keys: all }
}

test.runIf(CAN_UPGRADE).each([
  ['raft-kv', 'backup', /is a verified backup/],
  ['distrisearch', 'checkpoint', /saved in/],
] as const)('%s keeps the volumes of 0.9 through an upgrade', LONG, async (system, backup, report) => {
  const { old, keys } = await deployReleased(system)
  const current = openTerminal(PACKAGE, old.folder)
  expect(await current.shell(`petrel client ${system} ${backup} early`)).toMatch(report)

  await old.compose('down')
  const upgraded = await deployBy(current, `${setupOf(system)} --force --monitoring`)
  expect(upgraded.address).toBe(old.address)
  await expectKeys(STORES[system](upgraded), keys)
  expect(await upgraded.petrel('client', backup, 'late')).toMatch(report)
})

test.runIf(CAN_UPGRADE)(
  'dht-kv of 0.9 keeps its volumes with --insecure, and gets TLS by a restore',
  LONG,
  async () => {
    const { old, keys } = await deployReleased('dht-kv')
    const current = openTerminal(PACKAGE, old.folder)
    const setup = setupOf('dht-kv')
    await old.petrel('client', 'backup', 'early')

    await old.compose('down')
    expect(await current.refusal(`${setup} --force`)).toMatch(/Restore a backup.*--insecure/)
    const upgraded = await deployBy(current, `${setup} --force --insecure`)
    expect(upgraded.address).toBe(old.address)
    await expectKeys(STORES['dht-kv'](upgraded), keys)
    await upgraded.petrel('client', 'backup', 'late')

    await upgraded.compose('down')
    const restored = await deployBy(current, `${setup} --restore early --directory new`)
    expect(restored.printed).toContain('use TLS')
    await expectKeys(STORES['dht-kv'](restored), keys)
  },
)

test.runIf(CAN_UPGRADE)('a pipeline of 0.9 on RabbitMQ keeps its volumes, and gets TLS', LONG, async () => {
  const setup = 'petrel setup bike-rides --compose --rabbitmq --workers 1'
  const old = await deployBy(openTerminal(RELEASED_PACKAGE), setup)
  const current = openTerminal(PACKAGE, old.folder)
  const [, makeData, runSession] = commandsIn(old.printed)
  await current.shell(makeData!)
  await old.shell(runSession!)
  const volumes = await old.shell('docker volume ls --quiet | sort')

  await old.compose('down')
  const upgraded = await deployBy(current, `${setup} --force`)
  expect(readDeployment(layoutOf(upgraded.directory), 'bike-rides')?.tls).toBe(true)
  await current.shell(runSession!)
  await current.shell('diff -r answers/*')
  expect(await old.shell('docker volume ls --quiet | sort')).toBe(volumes)
})
