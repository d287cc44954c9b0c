import type { Inspection, Store } from '../engine/driver.ts'
import { CommandTable } from './command-table.ts'
import { Knowledge } from './knowledge.ts'
import { RedisState } from './state.ts'
import { redisSteps } from './steps.ts'

export function inspectRedis(server: Inspection, password: string | undefined): () => Store {
  const commands = new CommandTable(server.query<unknown[][]>('COMMAND') ?? [])
  return () => {
    const knowledge = new Knowledge(commands)
    const states: RedisState[] = []
    return {
      steps: () => redisSteps(knowledge),
      state: (connect) => {
        states.push(new RedisState(knowledge, connect, password))
        return states.at(-1)!
      },
      restarted: () => {
        for (const state of states) state.forget()
      },
    }
  }
}
