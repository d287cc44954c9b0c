import type { Store } from '../engine/driver.ts'
import { mongodbCodec } from './codec.ts'
import { Knowledge } from './knowledge.ts'
import { Oplog } from './oplog.ts'
import { MongodbState } from './state.ts'
import { MongodbSteps } from './steps.ts'

export function mongodbStore(database: string, isReplicated: boolean): Store {
  const knowledge = new Knowledge(database, 'server')
  return {
    steps: () => new MongodbSteps(knowledge),
    state: (connect) => {
      const { query } = connect(() => mongodbCodec(database))
      const state = new MongodbState(knowledge, query, isReplicated ? undefined : new Oplog(query))
      // A secondary cannot be written to, so the data of a replica set is never restored in place.
      return isReplicated ? { snapshot: () => state.snapshot() } : state
    },
  }
}
