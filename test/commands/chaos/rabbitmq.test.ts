import { expect, test } from 'vitest'
import { brokerFor } from '../../../commands/chaos/rabbitmq.ts'
import { parseProgram } from '../../../runner/terminal/arguments.ts'
import { coffeeShop } from '../../../scenarios/pipelines/coffee-shop.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

test.each([
  ['a scenario without a broker', raftKv, { broker: 'amqp://127.0.0.1:1' }, 'raft-kv has no message broker'],
  ['--restart-broker without --broker', coffeeShop, { restartBroker: ['true'] }, 'requires --broker'],
  ['TLS', coffeeShop, { broker: 'amqps://127.0.0.1:1' }, 'needs an address without TLS'],
  ['an invalid URL', coffeeShop, { broker: 'rabbit' }, 'needs an address without TLS'],
  ['a recording', coffeeShop, { broker: 'amqp://127.0.0.1:1', record: 'r' }, 'cannot be used with --broker'],
])('rejects %s', async (_, scenario, options, expectedError) => {
  await expect(brokerFor(scenario, options)).rejects.toThrow(expectedError)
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
