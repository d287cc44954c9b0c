import type { ClientContext, Context, HistoryRecorder } from '../../../sim/machine/machine.ts'
import { ForwardingContext } from '../../forwarding-context.ts'
import type { AskedOutcome } from '../messages/asking.ts'
import type { ClientTimer } from './client.ts'
import type { RaftMessage } from '../messages/messages.ts'
import type { Answer } from '../messages/state-machine.ts'

/** The context of a client embedded in another machine. Outcomes go to a callback instead of the history. */
export class ToldContext
  extends ForwardingContext<RaftMessage, any>
  implements ClientContext<RaftMessage, ClientTimer>
{
  readonly history: HistoryRecorder

  constructor(outer: Context<RaftMessage, any>, onOutcome: (result: AskedOutcome) => void) {
    super(outer)
    this.history = {
      begun: () => false,
      invoke: () => undefined,
      ok: (_operation, output) => onOutcome({ outcome: 'ok', answer: output as Answer }),
      fail: (_operation, reason = 'it was not done') => onOutcome({ outcome: 'failed', reason }),
      info: (_operation, reason = 'no answer') => onOutcome({ outcome: 'unknown', reason }),
    }
  }
}
