import type { Context, Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { Message, RegisterMessage } from './messages.ts'
import {
  enter,
  fencingToken,
  hear,
  isSame,
  leave,
  type Lock,
  lockRules,
  openLock,
  repeatRequest,
  type LockRules,
} from './ricart-agrawala.ts'

export interface ParticipantOptions {
  /** All nodes that share the lock. */
  readonly members: readonly NodeId[]
  /** The node that stores the shared register. */
  readonly register: NodeId
  /** How long to wait for an answer before asking again. */
  readonly retryMs: Millis
  /**
   * Drops requests that have been queued for longer than this, since their clients will have timed out. Otherwise the
   * backlog from an outage would make every new request time out too. Default: never.
   */
  readonly dropAfterMs?: Millis
}

/** A queued client request. */
interface QueuedRequest {
  readonly client: NodeId
  readonly id: number
  readonly sinceMs: Millis
}

export interface ParticipantState {
  readonly lock: Lock
  /** The request queue. The lock is requested or held for the first item. */
  readonly wanted: QueuedRequest[]
  /** The pending request to the register, if any. */
  asked: RegisterMessage | null
}

type ParticipantContext = Context<Message, 'retry'>

/**
 * Adds numbers to a register by read-modify-write. It holds the lock meanwhile, because concurrent updates would
 * overwrite each other.
 */
export function participant(
  options: ParticipantOptions,
  overrides: Partial<LockRules> = {},
): Machine<ParticipantState, Message, 'retry'> {
  const { register, retryMs, dropAfterMs = Infinity } = options
  const rules = { ...lockRules, ...overrides }

  const askRegister = (state: ParticipantState, ctx: ParticipantContext, message: RegisterMessage): void => {
    state.asked = message
    ctx.send(register, message)
  }
  const read = (state: ParticipantState, ctx: ParticipantContext): void =>
    askRegister(state, ctx, { type: 'Read', token: fencingToken(state.lock, ctx) })
  const begin = (state: ParticipantState, ctx: ParticipantContext): void => {
    while (state.wanted.length > 0 && ctx.now - state.wanted[0]!.sinceMs > dropAfterMs) state.wanted.shift()
    if (state.wanted.length === 0) return
    ctx.setTimer('retry', retryMs)
    if (enter(state.lock, ctx, rules)) read(state, ctx)
  }
  const end = (state: ParticipantState, ctx: ParticipantContext): void => {
    ctx.cancelTimer('retry')
    state.asked = null
    state.wanted.shift()
    leave(state.lock, ctx)
    begin(state, ctx)
  }
  const onAnswer = (state: ParticipantState, ctx: ParticipantContext, answer: RegisterMessage): void => {
    if (state.asked === null || !isSame(answer.token, state.asked.token)) return
    const { client, id } = state.wanted[0]!
    if (answer.type === 'Contents' && state.asked.type === 'Read')
      askRegister(state, ctx, { type: 'Write', token: answer.token, items: [...answer.items, id] })
    else if (answer.type === 'Written') {
      ctx.send(client, { type: 'Added', id })
      end(state, ctx)
    }
    // Do not report a failure: an earlier attempt of the write may have succeeded.
    else if (answer.type === 'Refused') end(state, ctx)
  }

  return {
    start: (ctx) => ({ lock: openLock(options.members, ctx), wanted: [], asked: null }),
    onMessage: (state, ctx, from, message) => {
      switch (message.type) {
        case 'Request':
        case 'Reply':
          if (hear(state.lock, ctx, from, message, rules)) read(state, ctx)
          break
        case 'Add':
          state.wanted.push({ client: from, id: message.id, sinceMs: ctx.now })
          if (state.wanted.length === 1) begin(state, ctx)
          break
        case 'Contents':
        case 'Written':
        case 'Refused':
          onAnswer(state, ctx, message)
          break
      }
    },
    onTimer: (state, ctx) => {
      ctx.setTimer('retry', retryMs)
      if (state.asked !== null) ctx.send(register, state.asked)
      else if (repeatRequest(state.lock, ctx, rules)) read(state, ctx)
    },
  }
}
