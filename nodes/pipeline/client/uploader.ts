import type { Context, Machine, Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type Journal, openJournal } from '../../storage/journal.ts'
import type { ClientMessage, GatewayMessage, PipelineMessage } from '../gateway/messages.ts'
import {
  ask,
  give,
  goOnFrom,
  hear,
  leave,
  newSession,
  reconnected,
  replaySession,
  type Session,
  type SessionMeans,
  type SessionOptions,
  type SessionRecord,
} from './session.ts'

export interface UploaderOptions extends Omit<SessionOptions, 'askEveryMs'> {
  /** The peer that reads the input files and writes the results. */
  readonly source: NodeId
  /** A UUID. */
  readonly session: string
  /** The keep-alive interval. Default: 5 s. */
  readonly askEveryMs?: Millis
}

export interface UploaderState {
  readonly journal: Journal
  readonly session: Session
  /** Whether the source has been told to start sending. */
  hasBegun: boolean
  /** Names the batch whose rows have changed since it was first sent, which ends the session. */
  other: string | null
  /** Why the machine ended. */
  ending: { readonly kind: 'over' | 'refused'; readonly reason: string } | null
}

type Ctx = Context<PipelineMessage, 'ask'>

const ASK_EVERY_MS = 5_000

/**
 * A single-session client that relays between the gateway and a source peer, which streams files and results of any
 * size. It makes delivery reliable across crashes. The source uses the normal client protocol, and on every start sends
 * all batches and receives all results from the beginning.
 */
export function pipelineUploader({
  source,
  session: name,
  askEveryMs = ASK_EVERY_MS,
  ...rest
}: UploaderOptions): Machine<UploaderState, PipelineMessage, 'ask'> {
  const options = { ...rest, askEveryMs }
  const meansOf = ({ journal }: UploaderState, ctx: Ctx): SessionMeans => ({ options, journal, ctx })

  const onSourceMessage = (state: UploaderState, ctx: Ctx, message: ClientMessage): void => {
    const { session } = state
    const means = meansOf(state, ctx)
    if (session.leaving !== null) return
    if (message.type === 'session.open') goOnFrom(session, means, message.part)
    else if (message.type === 'session.leave') leave(session, means, message.hasAnswers)
    else {
      const { source: table, batch, rows } = message
      const given = give(session, means, { source: table, batch, rows })
      if (given === 'taken') ctx.send(source, { type: 'session.taken', session: name, source: table, batch })
      if (given !== 'other') return
      state.other = `batch ${batch} of ${table}`
      leave(session, means, false)
    }
  }

  const onGatewayMessage = (state: UploaderState, ctx: Ctx, message: GatewayMessage): void => {
    const update = hear(state.session, meansOf(state, ctx), message)
    if (update === undefined) return
    if (update.type === 'session.over' || update.type === 'session.refused') {
      state.ending = { kind: update.type === 'session.over' ? 'over' : 'refused', reason: update.reason }
      ctx.exit(update.reason)
    } else if (update.type !== 'session.opened') ctx.send(source, update)
    else if (!state.hasBegun) {
      state.hasBegun = true
      ctx.send(source, update)
    }
  }

  return {
    start: (ctx) => {
      const { journal, records } = openJournal(ctx.disk, 'upload')
      const state = { journal, session: newSession(name), hasBegun: false, other: null, ending: null }
      for (const record of records as unknown as readonly SessionRecord[]) replaySession(state.session, record)
      ask(state.session, meansOf(state, ctx))
      return state
    },
    onMessage: (state, ctx, from, message) => {
      if (!('session' in message) || message.session !== name) return
      if (from === source) onSourceMessage(state, ctx, message as ClientMessage)
      else if (from === options.gateway) onGatewayMessage(state, ctx, message as GatewayMessage)
    },
    onTimer: (state, ctx) => ask(state.session, meansOf(state, ctx)),
    onPeer: (state, ctx, peer, status) => {
      if (peer !== options.gateway) return
      ctx.note(status === 'up' ? 'connected' : 'disconnected')
      reconnected(state.session, meansOf(state, ctx), status)
    },
  }
}
