import type { BrokerMessage } from '../../nodes/broker/messages.ts'
import type { BrokerState } from '../../nodes/broker/state/state.ts'
import { ForwardingContext } from '../../nodes/forwarding-context.ts'
import type { Context, Disk } from '../../sim/machine/machine.ts'
import type { ReportedBug } from './reported-bug.ts'

interface BuggyState extends BrokerState {
  isAtEndOfFile?: boolean
}

class KeepingTornTail extends ForwardingContext<BrokerMessage, never> {
  override get disk(): Disk {
    return Object.create(super.disk, { truncate: { value: () => undefined } }) as Disk
  }
}

/** The reported log takes its length from the file, so it can read its new records until the next restart. */
function seekToEndOfFile(state: BuggyState, disk: Disk): void {
  const { journal } = state.log
  const tornBytes = (disk.read(journal.path)?.length ?? journal.length) - journal.length
  journal.length += tornBytes
  journal.syncedLength += tornBytes
  state.isAtEndOfFile = true
}

/** This context skips one sync: the one after compaction has emptied the oldest segment, and before it deletes it. */
class DeletingBeforeSync extends ForwardingContext<BrokerMessage, never> {
  readonly #state: BrokerState
  readonly #movedBefore: number
  #hasSkipped = false

  constructor(outer: Context<BrokerMessage, never>, state: BrokerState) {
    super(outer)
    this.#state = state
    this.#movedBefore = state.tally.moved
  }

  override get disk(): Disk {
    const { log, tally } = this.#state
    const hasEmptiedOldest = tally.moved > this.#movedBefore && log.segments.values().next().value!.live.size === 0
    if (!hasEmptiedOldest || this.#hasSkipped) return super.disk
    const skip = (): void => {
      this.#hasSkipped = true
    }
    return Object.create(super.disk, { sync: { value: skip } }) as Disk
  }
}

export const reportedLogBugs: readonly ReportedBug<BuggyState, BrokerMessage>[] = [
  {
    id: 'cqlite-1390',
    source: 'https://github.com/pmcfadin/cqlite/issues/1390',
    about: 'Recovery leaves a torn record in the log and appends after it, so the next recovery cannot read the rest',
    violates: 'no confirmed message is lost',
    rarity: 'rare',
    startContext: (ctx) => new KeepingTornTail(ctx),
    intercept: ({ state, ctx, handle }) => {
      if (state.isAtEndOfFile !== true) seekToEndOfFile(state, ctx.disk)
      handle()
    },
  },
  {
    id: 'bookkeeper-1534',
    source: 'https://github.com/apache/bookkeeper/issues/1534',
    about: 'Compaction deletes a segment before the new places of its messages are durable',
    violates: 'no confirmed message is lost',
    rarity: 'rare',
    intercept: ({ state, ctx, handle }) => handle({ ctx: new DeletingBeforeSync(ctx, state) }),
  },
]
