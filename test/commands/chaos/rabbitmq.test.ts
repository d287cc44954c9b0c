import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { brokerFor } from '../../../commands/chaos/rabbitmq.ts'
import { parseProgram } from '../../../runner/terminal/arguments.ts'
import { coffeeShop } from '../../../scenarios/pipelines/coffee-shop.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

test.each([
  ['a scenario without a broker', raftKv, { broker: 'amqp://127.0.0.1:1' }, 'raft-kv has no message broker'],
  ['--restart-broker without --broker', coffeeShop, { restartBroker: ['true'] }, 'requires --broker'],
  ['TLS', coffeeShop, { broker: 'amqps://127.0.0.1:1' }, 'needs an address without TLS'],
  ['a password', coffeeShop, { broker: 'amqp://me:hunter22@127.0.0.1:1' }, /^(?!.*hunter22).*in --broker-file instead/],
  ['an invalid URL', coffeeShop, { broker: 'rabbit' }, 'needs an address without TLS'],
  ['a recording', coffeeShop, { broker: 'amqp://127.0.0.1:1', record: 'r' }, 'cannot be used with --broker'],
])('rejects %s', async (_, scenario, options, expectedError) => {
  await expect(brokerFor(scenario, options)).rejects.toThrow(expectedError)
})

test('takes a URL with a password from a file', async () => {
  const brokerFile = join(temporaryFolder({ url: 'amqps://me:hunter22@127.0.0.1:1\n' }), 'url')
  await expect(brokerFor(coffeeShop, { brokerFile })).rejects.toThrow('needs an address without TLS')
})

test("leaves a deployment's broker alone", async () => {
  vi.stubEnv('PETREL_BROKER_URL', 'amqp://127.0.0.1:1')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(await brokerFor(coffeeShop, {})).toBeUndefined()
})

test('splits a command into arguments, keeping quoted spaces', () => {
  const parse = parseProgram('--restart-broker')
  expect(parse('docker restart rabbitmq')).toEqual(['docker', 'restart', 'rabbitmq'])
  expect(parse(` "/my tools/again" --name='a b' `)).toEqual(['/my tools/again', '--name=a b'])
})

test.each(['', 'rabbitmqctl stop_app && rabbitmqctl start_app', 'stop; start', 'again > log', 'say "no'])(
  'rejects a command that is empty or needs a shell: %j',
  (text) => {
    expect(() => parseProgram('--restart-broker')(text)).toThrow('without a shell')
  },
)
