import { embed, embedProtocol, type Embedded, type EmbeddedMessage } from '../../../sim/machine/embed.ts'
import type { Machine, Millis } from '../../../sim/machine/machine.ts'
import { protocol, type Protocol } from '../../../sim/machine/protocol.ts'
import { type HealthMessage, okSchema, pingSchema } from './messages.ts'

export interface HealthState {
  readonly startedAtMs: Millis
}

/**
 * Replies to pings from the node's own event queue, after its pending disk syncs. A node that hangs, or whose disk
 * hangs, therefore fails its health check.
 */
function health(): Machine<HealthState, HealthMessage> {
  return {
    start: (ctx) => ({ startedAtMs: ctx.now }),
    onMessage: (state, ctx, from, message) => {
      if (message.type !== 'Ping') return
      ctx.send(from, { type: 'Ok', id: message.id, upMs: ctx.now - state.startedAtMs })
    },
  }
}

/** Answers health checks. Embed it in every watched node, and add {@link healthProtocol} to the node's protocol. */
export function healthPart(): Embedded<'health', Machine<HealthState, HealthMessage>> {
  return embed('health', health())
}

export const healthProtocol: Protocol<EmbeddedMessage<'health', HealthMessage>> = embedProtocol(
  'health',
  protocol<HealthMessage>({
    Ping: { transport: 'datagram', schema: pingSchema, identity: ({ id }) => id, sizeBytes: () => 40 },
    Ok: { transport: 'datagram', schema: okSchema, identity: ({ id }) => id, sizeBytes: () => 50 },
  }),
)
