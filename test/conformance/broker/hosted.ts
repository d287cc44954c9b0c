import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { messageBroker } from '../../../nodes/broker/broker.ts'
import { brokerProtocol } from '../../../nodes/broker/protocol.ts'
import { rabbitMq } from '../../../runtime/broker/rabbitmq.ts'
import { hostMachine, type HostedMachine, type HostOptions } from '../../../runtime/host/host-machine.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { type BrokerStage, newPuppet, puppetMachine, type Puppet } from './stage.ts'

/** A generous timeout. No test depends on actual durations. */
const LONGEST_MS = 20_000

/** The built-in broker and its clients on real sockets and disks. */
export async function hostedBroker(): Promise<BrokerStage> {
  const folder = temporaryFolder()
  const node = await hostMachine({
    self: 'broker',
    machine: () => messageBroker(),
    protocol: brokerProtocol,
    dataDirectory: join(folder, 'broker'),
  })
  onTestFinished(async () => void (await node.kill()))
  const [address] = node.listening.streams
  return stageOf(folder, async () => ({ peers: { broker: address! } }))
}

/** Clients whose broker is a RabbitMQ. */
export async function rabbitMqBroker(url: string): Promise<BrokerStage> {
  return stageOf(temporaryFolder(), async () => ({ services: { broker: await rabbitMq(url) } }))
}

function stageOf(folder: string, reach: () => Promise<Pick<HostOptions, 'peers' | 'services'>>): BrokerStage {
  const own = randomUUID().slice(0, 8)
  let clients = 0
  let markerId = 1_000_000
  const live = new Set<Puppet>()
  const until = async (condition: () => boolean): Promise<void> => {
    const startedMs = performance.now()
    while (!condition()) {
      if (performance.now() - startedMs > LONGEST_MS) throw new Error('it did not come about')
      await new Promise((resolve) => setTimeout(resolve, 2))
    }
  }
  return {
    connect: async () => {
      const puppet = newPuppet()
      const id = `c${++clients}`
      const node: HostedMachine = await hostMachine({
        self: id,
        machine: () => puppetMachine(puppet, 'broker'),
        protocol: brokerProtocol,
        dataDirectory: join(folder, id),
        ...(await reach()),
      })
      onTestFinished(async () => void (await node.kill()))
      await until(() => puppet.heard.length > 0)
      live.add(puppet)
      return {
        heard: puppet.heard,
        say: (...requests) => void puppet.toSay.push(...requests),
        kill: async () => {
          live.delete(puppet)
          await node.kill()
        },
      }
    },
    until,
    // The first round trips flush what the clients sent, the second what the broker sent in response.
    pass: async () => {
      for (const { toSay, heard } of [...live, ...live]) {
        const id = ++markerId
        toSay.push({ type: 'topology.delete', id, queues: [`petrel.test.${own}.marker`] })
        await until(() =>
          heard.some((reply) => reply.type === 'connection.closed' || ('id' in reply && reply.id === id)),
        )
      }
    },
    name: (word) => `petrel.test.${own}.${word}`,
  }
}
