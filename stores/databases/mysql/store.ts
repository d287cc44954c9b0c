import type { Inspection, QueryCodec, Store } from '../engine/driver.ts'
import { conversationOf } from '../engine/step-conversation.ts'
import { SqlRequest } from '../sql/requests.ts'
import { catalogQueries, schemaOf } from './catalog.ts'
import { withParameters } from './codec.ts'
import { Knowledge } from './knowledge.ts'
import { MysqlState } from './state.ts'
import { MysqlSteps } from './steps.ts'

export function inspectMysql(server: Inspection, database: string, createCodec: () => QueryCodec): () => Store {
  const results = catalogQueries('server').map((query) => server.query<object[]>(query))
  const initial = results.every((rows) => rows !== undefined) ? schemaOf(results, database) : undefined
  return () => {
    const knowledge = new Knowledge(initial)
    const states: MysqlState[] = []
    const test = { isBusy: false }
    knowledge.clients.add(test)
    return {
      steps: () => new MysqlSteps(knowledge),
      conversation: () => {
        const steps = new MysqlSteps(knowledge, (request) => knowledge.received(request))
        knowledge.clients.add(steps)
        return Object.assign(conversationOf(steps), { close: () => void knowledge.clients.delete(steps) })
      },
      queried: (text, parameters) => {
        const request = new SqlRequest('mysql', withParameters(text, parameters))
        for (const boundary of request.script.boundaries) test.isBusy = boundary === 'begin'
        knowledge.received(request)
      },
      state: (connect) => {
        states.push(new MysqlState(knowledge, connect(createCodec).query, database, 'server'))
        return states.at(-1)!
      },
      restarted: () => {
        test.isBusy = false
        for (const state of states) state.forget()
      },
    }
  }
}
