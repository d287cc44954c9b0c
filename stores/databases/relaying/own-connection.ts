import type { StoreQuery } from '../../contract/service-provider.ts'
import type { Connection } from '../definition.ts'
import { Turns } from './turns.ts'

/** Petrel's own connection to a suite's database. It opens on demand, and again after a failure. */
export class OwnConnection {
  private readonly connect: () => Promise<Connection>
  private readonly turns = new Turns()
  private connection: Promise<Connection> | undefined

  constructor(connect: () => Promise<Connection>) {
    this.connect = connect
  }

  /** For the tasks of `inTurn`. */
  readonly query: StoreQuery = async (text, parameters) =>
    await (await (this.connection ??= this.connect())).query(text, parameters)

  inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.turns.take(() =>
      task().catch(async (error: unknown) => {
        await this.closeNow()
        throw error
      }),
    )
  }

  close(): Promise<void> {
    return this.turns.take(() => this.closeNow())
  }

  private async closeNow(): Promise<void> {
    const { connection } = this
    this.connection = undefined
    // Whoever used it has seen its failure.
    await Promise.allSettled([connection?.then((open) => open.close())])
  }
}

export async function withConnection<Result>(
  opening: Promise<Connection>,
  work: (query: StoreQuery) => Promise<Result>,
): Promise<Result> {
  const connection = await opening
  return await work(connection.query).finally(() => connection.close())
}
