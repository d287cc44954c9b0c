import type { Scope } from '../data/mirrored-state.ts'
import type { Channel, Inspection, Store } from '../engine/driver.ts'
import { CommandTable } from './command-table.ts'
import { redisCodec } from './commands.ts'
import { Knowledge } from './knowledge.ts'
import { type CommandListener, monitorCodec } from './monitor.ts'
import { RedisState } from './state.ts'
import { redisSteps } from './steps.ts'

export function inspectRedis(server: Inspection, password: string | undefined, scope: Scope): () => Store {
  const commands = new CommandTable(server.query<unknown[][]>('COMMAND') ?? [])
  return () => {
    const knowledge = new Knowledge(commands)
    const states: RedisState[] = []
    return {
      steps: () => redisSteps(knowledge),
      state: (connect) => {
        const channel = connect(() => redisCodec(password, 'latin1'))
        const monitor = (listener: CommandListener): Channel => connect(() => monitorCodec(password, listener))
        states.push(new RedisState(knowledge, channel, scope, scope === 'server' ? monitor : undefined))
        return states.at(-1)!
      },
      restarted: () => {
        for (const state of states) state.forget()
      },
    }
  }
}
