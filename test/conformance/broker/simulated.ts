import { messageBroker } from '../../../nodes/broker/broker.ts'
import { brokerProtocol } from '../../../nodes/broker/protocol.ts'
import { World } from '../../../sim/world.ts'
import { type BrokerStage, newPuppet, puppetMachine } from './stage.ts'

const MAX_TURNS = 1_000
const TURN_MS = 10
const WHILE_MS = 500

/** The built-in broker in simulation, with wire encoding for every message. */
export function simulatedBroker(): BrokerStage {
  const world = new World({
    seed: 7,
    protocol: brokerProtocol,
    wire: true,
    network: { latencyMs: [1, 5], loss: 0, duplication: 0 },
    nodes: [{ id: 'broker', role: 'broker', machine: () => messageBroker() }],
  })
  let clients = 0
  const until = async (condition: () => boolean): Promise<void> => {
    for (let turn = 0; !condition(); turn++) {
      if (turn === MAX_TURNS) throw new Error(`it did not come about ${JSON.stringify(world.findings)}`)
      world.run(world.nowMs + TURN_MS, condition)
    }
  }
  return {
    connect: async () => {
      const puppet = newPuppet()
      const id = `c${++clients}`
      world.spawn({ id, role: 'client', machine: () => puppetMachine(puppet, 'broker') })
      await until(() => puppet.heard.length > 0)
      return {
        heard: puppet.heard,
        say: (...requests) => void puppet.toSay.push(...requests),
        kill: async () => world.inject({ kind: 'kill', node: id, restartAfterMs: Infinity }),
      }
    },
    until,
    pass: async () => world.run(world.nowMs + WHILE_MS),
    name: (word) => word,
  }
}
