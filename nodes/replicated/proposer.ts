/** The part through which a node's machine and its routes reach the replicated role. */
import type { AnyMachine, Context, NodeId, Tagged, TimerName } from '../../sim/machine/machine.ts'
import { ForwardingContext } from '../forwarding-context.ts'
import type { Answered, Ask } from '../raft/messages/asking.ts'
import { MACHINE, type Part } from '../system/parts.ts'
import type { Proposing } from './definition.ts'
import type { CheckedCommand } from './state-machine.ts'

type AnyContext = Context<Tagged, TimerName>
type Proposal = Extract<Proposing<unknown, unknown, unknown>, { readonly type: 'propose' }>

interface State {
  pool: unknown
  nextId: number
  readonly proposals: Map<number, Omit<Proposal, 'type'>>
}

/** Puts tags and the check of commands in front of a session pool. Routes check their commands, and ask the pool directly. */
export function proposer(pool: AnyMachine, check: (command: unknown) => CheckedCommand): Part {
  const propose = (state: State, ctx: AnyContext, { command, tag }: Proposal): void => {
    const checked = check(command)
    if ('refusal' in checked) {
      ctx.send(MACHINE, { type: 'proposed', command, tag, outcome: 'refused', reason: checked.refusal } as Tagged)
      return
    }
    const ask: Ask = { type: 'Ask', id: state.nextId++, command: checked.command }
    state.proposals.set(ask.id, { command, tag })
    pool.onMessage(state.pool, new AnsweringContext(ctx, state), MACHINE, ask)
  }
  return {
    takes: (_from, { type }) => type === 'ClientReply' || type === 'StatusReply',
    start: (ctx): State => ({ pool: pool.start(ctx), nextId: 0, proposals: new Map() }),
    onMessage: (state: State, ctx, from, message) => {
      if (from !== MACHINE) pool.onMessage(state.pool, new AnsweringContext(ctx, state), from, message)
      else if (message.type === 'propose') propose(state, ctx, message)
      else throw new TypeError(`a replicated role takes messages of the type "propose", not "${message.type}"`)
    },
    onTimer: (state: State, ctx, timer) => pool.onTimer!(state.pool, new AnsweringContext(ctx, state), timer),
    onPeer: (state: State, ctx, peer, status) =>
      pool.onPeer!(state.pool, new AnsweringContext(ctx, state), peer, status),
  }
}

/** Turns the pool's answers to the machine into `proposed`. */
class AnsweringContext extends ForwardingContext<Tagged, TimerName> {
  private readonly state: State

  constructor(outer: AnyContext, state: State) {
    super(outer)
    this.state = state
  }

  override send(to: NodeId, message: Tagged): void {
    if (to !== MACHINE) return this.outer.send(to, message)
    const { id, result } = message as Answered
    const proposal = this.state.proposals.get(id)
    this.state.proposals.delete(id)
    this.outer.send(to, { type: 'proposed', ...proposal, ...result })
  }
}
