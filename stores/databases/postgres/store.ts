import type { Inspection, Store } from '../engine/driver.ts'
import type { Account } from '../engine/migration.ts'
import { catalogQuery, type CatalogRow, schemaOf } from './catalog.ts'
import { postgresCodec } from './codec.ts'
import { Knowledge } from './knowledge.ts'
import { accessesIn, passesSelfTest } from './reports.ts'
import { PostgresState, WHOLE_SERVER } from './state.ts'
import { postgresSteps } from './steps.ts'

export function inspectPostgres(
  server: Inspection,
  account: Account,
  scope = WHOLE_SERVER,
  reportsWrites = passesSelfTest,
): () => Store {
  const [row] = server.query<CatalogRow[]>(catalogQuery(scope.version)) ?? []
  const isObserved = reportsWrites(server)
  const initial = row === undefined ? [] : [[account.database, schemaOf(row, '', isObserved)] as const]
  return () => {
    const knowledge = new Knowledge(isObserved, initial)
    return {
      steps: (socket) => postgresSteps(knowledge, socket),
      state: (connect) =>
        new PostgresState(
          knowledge,
          account.database,
          (database) => connect(() => postgresCodec(false, { ...account, database })),
          scope,
        ),
      accessed: (connection, report) => {
        const accesses = accessesIn(report)
        knowledge.listeners.get(connection)?.(accesses)
        for (const log of knowledge.logs)
          for (const access of accesses) if (access.kind !== 'read table') log.push(access)
      },
    }
  }
}
