import { expect, test } from 'vitest'
import { commandsIn, deployBy, LONG, openTerminal, PACKAGE, RUNS_ALL } from './deployed.ts'
import { expectKeys, STORES, underLoad } from './stores.ts'

/** A build of release 0.7. */
const RELEASED = process.env['PETREL_TEST_RELEASED_PACKAGE'] ?? ''
const CAN_UPGRADE = RUNS_ALL && RELEASED !== ''

test.runIf(CAN_UPGRADE).each([
  ['raft-kv', 'backup', /Upgrade the containers/],
  ['dht-kv', 'backup', /is a verified backup/],
  ['distrisearch', 'checkpoint', /Upgrade older containers/],
] as const)('%s keeps the volumes of 0.7, before and after an upgrade', LONG, async (system, backup, earlyReport) => {
  const setup = `petrel setup ${system} --compose --nodes 3`
  const old = await deployBy(openTerminal(RELEASED), setup)
  // The writes end before any container does. The kernel would remember an unanswered connection with the old container's
  // address, and send a later one from the same port there.
  const { all } = await underLoad(STORES[system](old), async () => undefined)
  await old.recreate()
  const current = openTerminal(PACKAGE, old.folder)
  expect(await current.shell(`petrel client ${system} ${backup} early 2>&1 || true`)).toMatch(earlyReport)

  await old.compose('down')
  const upgraded = await deployBy(current, `${setup} --force --monitoring`)
  expect(upgraded.address).toBe(old.address)
  await expectKeys(STORES[system](upgraded), all)
  await upgraded.petrel('client', backup, 'late')
})

test.runIf(CAN_UPGRADE)(
  'a pipeline of 0.7 keeps its volumes, and the image that its RabbitMQ volume needs',
  LONG,
  async () => {
    const setup = 'petrel setup bike-rides --compose --rabbitmq --workers 1'
    const old = await deployBy(openTerminal(RELEASED), setup)
    const current = openTerminal(PACKAGE, old.folder)
    const [, makeData, runSession] = commandsIn(old.printed)
    await current.shell(`${makeData} && ${runSession}`)
    const volumes = await old.shell('docker volume ls --quiet | sort')

    await old.compose('down')
    const upgraded = await deployBy(current, `${setup} --force`)
    await current.shell(runSession!)
    await current.shell('diff -r answers/*')
    expect(await old.shell('docker volume ls --quiet | sort')).toBe(volumes)
    expect(await current.run('cat', `${upgraded.directory}/compose.yaml`)).toContain('rabbitmq:4}')
  },
)
