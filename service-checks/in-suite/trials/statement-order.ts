/**
 * Executes the statements that one call has in flight at once in the order in which it has sent them. A write that is
 * not awaited would otherwise make serial runs differ by chance. The trials that delay a write try the other orders.
 */
import type { LoggedExchange } from './log.ts'
import { untilDoneOrBlocked } from './waiting.ts'

interface Turn {
  readonly exchange: LoggedExchange
  readonly began: Promise<void>
  readonly reply: Promise<Buffer>
}

export class StatementOrder {
  private readonly inFlight = new Set<Turn>()

  async execute(exchange: LoggedExchange, work: () => Promise<Buffer>): Promise<Buffer> {
    if (exchange.request.database === undefined || exchange.step.form === 'blocking') return await work()
    const isAhead = ({ exchange: other }: Turn): boolean =>
      other.call === exchange.call && other.request.database === exchange.request.database
    const began = untilOver([...this.inFlight].reverse().find(isAhead))
    const turn = { exchange, began, reply: began.then(work) }
    this.inFlight.add(turn)
    return await turn.reply.finally(() => this.inFlight.delete(turn))
  }
}

/** A statement that waits for a lock gives up its turn, since a later one may release that lock. */
async function untilOver(turn: Turn | undefined): Promise<void> {
  if (turn === undefined) return
  await turn.began
  await untilDoneOrBlocked(turn.reply, turn.exchange.link)
}
