import type { Context, NodeId } from '../../sim/machine/machine.ts'
import { ForwardingContext } from '../forwarding-context.ts'

/**
 * A context that holds back messages to clients during a snapshot. Clients do not relay markers, so a reply from one
 * node could cause a request that reaches another node before its marker. The snapshot would then contain an effect
 * without its cause. A node that has recorded its state uses this context until all its markers have arrived.
 */
export class OutputCommitContext<Message, Timer> extends ForwardingContext<Message, Timer> {
  private readonly keepsBack: (to: NodeId, message: Message) => boolean

  /** @param keepsBack Queues a message for later and returns true, or returns false to send it now. */
  constructor(outer: Context<Message, Timer>, keepsBack: (to: NodeId, message: Message) => boolean) {
    super(outer)
    this.keepsBack = keepsBack
  }

  override send(to: NodeId, message: Message): void {
    if (!this.keepsBack(to, message)) super.send(to, message)
  }
}
