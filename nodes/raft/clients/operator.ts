import type { Context, Machine, Millis } from '../../../sim/machine/machine.ts'
import type { AskedOutcome } from '../messages/asking.ts'
import { type ClientTimer, perform, raftClient, type RaftClientConfiguration, type RaftClientState } from './client.ts'
import type { ClusterChange } from '../messages/cluster-change.ts'
import type { RaftMessage } from '../messages/messages.ts'
import { ToldContext } from './told-context.ts'

export interface RaftOperatorConfiguration extends Omit<RaftClientConfiguration, 'operations'> {
  /** The changes to make, in order. Each starts after the previous one has succeeded. */
  readonly changes: readonly ClusterChange[]
}

export interface OperatorState {
  readonly client: RaftClientState
  /** The index of the current change. */
  place: number
  attempts: number
}

type OperatorTimer = ClientTimer | 'again'

const RETRY_DELAY_MS: Millis = 100
/** Limits the total attempts, since a change may be impossible, such as adding a server that never starts. */
const MAX_ATTEMPTS = 100

/** A simulated administrator that requests membership changes and retries each until it succeeds. */
export function raftOperator(
  configuration: RaftOperatorConfiguration,
): Machine<OperatorState, RaftMessage, OperatorTimer> {
  const { changes, ...rest } = configuration
  const rules: RaftClientConfiguration = { ...rest, operations: [] }
  const client = raftClient(rules)
  const clientContext = (state: OperatorState, ctx: Context<RaftMessage, OperatorTimer>): ToldContext =>
    new ToldContext(ctx, ({ outcome }: AskedOutcome) => {
      if (outcome === 'ok') state.place++
      ctx.setTimer('again', RETRY_DELAY_MS)
    })
  return {
    start: (ctx) => {
      ctx.setTimer('again', 0)
      return { client: client.start(new ToldContext(ctx, () => undefined)), place: 0, attempts: 0 }
    },
    onMessage: (state, ctx, from, message) => client.onMessage(state.client, clientContext(state, ctx), from, message),
    onTimer: (state, ctx, timer) => {
      if (timer !== 'again') {
        client.onTimer(state.client, clientContext(state, ctx), timer)
        return
      }
      const input = changes[state.place]
      if (input === undefined || state.attempts === MAX_ATTEMPTS) return
      perform(rules, state.client, clientContext(state, ctx), { id: state.attempts++, atMs: 0, input })
    },
    onPeer: (state, ctx, peer, status) => client.onPeer!(state.client, clientContext(state, ctx), peer, status),
  }
}
