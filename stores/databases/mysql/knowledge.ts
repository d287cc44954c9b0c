import type { DataAccess } from '../../contract/data-access.ts'
import { EVERY_ROW, type Filters } from '../data/access.ts'
import type { Reach } from '../sql/reach.ts'
import type { SqlRequest } from '../sql/requests.ts'
import type { Schema } from './catalog.ts'

/** What one run knows about a MySQL server, which cannot report what a statement does. */
export class Knowledge {
  schema: Schema | undefined
  /** True for a database whose clients all go through a relay. */
  seesAllRequests = false
  /** Each gets the requests that reach the server. */
  readonly logs: SqlRequest[][] = []
  /** The connections of clients, as the server sees them. */
  readonly clients = new Set<{ readonly isBusy: boolean }>()

  constructor(schema: Schema | undefined) {
    this.schema = schema
  }

  received(request: SqlRequest): void {
    for (const log of this.logs) log.push(request)
  }

  /** `hasFoundRow` tells whether the reply had a row, or affected one. */
  accessOf(request: SqlRequest, hasFoundRow: boolean): DataAccess {
    const { keywords } = request.script
    const locksRows = ['update', 'delete', 'share'].some((word) => keywords.has(word))
    const isInsert = request.script.relations.every(({ verb }) => verb === 'insert')
    return request.access(this.schema?.catalog, (reach) =>
      locksRows && !isInsert ? this.withGaps(reach, hasFoundRow) : reach.reads,
    )
  }

  /** InnoDB locks the gaps and the rows that it passes, unless it finds one row through a unique index. */
  private withGaps({ reads }: Reach, hasFoundRow: boolean): Filters {
    const relations = [...this.schema!.catalog.relations.values()]
    return new Map(
      Array.from(reads, ([name, filters]) => {
        const keys = relations.find(({ table }) => table === name)!.uniqueKeys.filter(({ isComplete }) => isComplete)
        const isOneRow = filters.every((filter) =>
          keys.some(({ columns }) =>
            columns.every((key) => filter.some(({ column, values }) => column === key && values.length === 1)),
          ),
        )
        return [name, hasFoundRow && isOneRow ? filters : EVERY_ROW]
      }),
    )
  }
}
