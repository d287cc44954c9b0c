import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** An address for documentation. It is only written to the configuration. */
const OTHER_HOST = '192.0.2.1'

function run(folder: string, line: string): ReturnType<typeof petrel> {
  return petrel(folder, `${line} --directory .`.split(' '))
}

function configurationFile(folder: string): string {
  return join(folder, 'configuration', 'coffee-shop.json')
}

function securityOf(folder: string): { readonly usesTls: boolean; readonly hasKey: boolean } {
  const { tls } = JSON.parse(readFileSync(configurationFile(folder), 'utf8'))
  return { usesTls: tls === true, hasKey: existsSync(layoutOf(folder).keyFile) }
}

/** A configuration as 0.9 wrote it without `--tls`. */
function setUpWithoutTls(options: string): string {
  const folder = temporaryFolder()
  run(folder, `setup coffee-shop ${options}`)
  const { tls: _tls, ...plain } = JSON.parse(readFileSync(configurationFile(folder), 'utf8'))
  writeFileSync(configurationFile(folder), JSON.stringify(plain))
  return folder
}

test.each([
  [`--host ${OTHER_HOST}`, true],
  [`--host 127.0.0.1,${OTHER_HOST}`, true],
  ['--compose', true],
  ['--compose --revive-containers', true],
  ['--host 127.0.0.1', false],
  [`--host ${OTHER_HOST} --insecure`, false],
  ['--compose --insecure', false],
])('setup %s arranges TLS and a key: %s', (options, isSecured) => {
  const folder = temporaryFolder()
  expect(run(folder, `setup coffee-shop ${options}`)).toMatchObject({ status: 0 })
  expect(securityOf(folder)).toEqual({ usesTls: isSecured, hasKey: isSecured })
})

test('no node starts beyond loopback without TLS, and the advised command turns it on', () => {
  const folder = setUpWithoutTls(`--host ${OTHER_HOST}`)
  const starts = ['gateway', 'broker', 'worker-1', 'monitor-1'].map((node) => `node coffee-shop ${node}`)
  for (const line of [...starts, 'up coffee-shop'])
    expect(run(folder, line), `${line}`).toMatchObject({ status: 64, stderr: expect.stringContaining('without TLS') })
  expect(run(folder, 'setup coffee-shop --force')).toMatchObject({ status: 0 })
  expect(securityOf(folder)).toEqual({ usesTls: true, hasKey: true })
})

test('the supervisor of containers cannot be set up without TLS', () => {
  const outcome = run(temporaryFolder(), 'setup coffee-shop --compose --revive-containers --insecure')
  expect(outcome).toMatchObject({ status: 64, stderr: expect.stringContaining('needs TLS') })
})

test.each([
  ['setup coffee-shop --directory . --broker amqp://user:hunter22@127.0.0.1:1', 'PETREL_BROKER_URL'],
  ['up coffee-shop --directory . --broker amqp://user:hunter22@127.0.0.1:1', 'PETREL_BROKER_URL'],
  ['fleet work --redis redis://user:hunter22@127.0.0.1:1', 'PETREL_REDIS_URL'],
])('a password is refused in petrel %s', (line, variable) => {
  const { status, stderr } = petrel(temporaryFolder(), line.split(' '))
  expect({ status, stderr }).toEqual({ status: 64, stderr: expect.stringContaining(variable) })
  expect(stderr).not.toContain('hunter22')
})
