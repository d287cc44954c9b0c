import type { BrokerReply, BrokerRequest } from '../../../nodes/broker/messages.ts'
import type { AnyMachine, NodeId } from '../../../sim/machine/machine.ts'

/** A request without the number of its connection, which the client adds. */
export type Request = BrokerRequest extends infer Each
  ? Each extends BrokerRequest
    ? Omit<Each, 'connection'>
    : never
  : never

/** A simulated or real broker with clients that the test controls. */
export interface BrokerStage {
  /** Connects a new client. */
  connect(): Promise<TestClient>
  /** Runs until the condition holds, and fails on timeout. */
  until(condition: () => boolean): Promise<void>
  /** Lets pending activity finish, so that a test can assert that nothing else happens. */
  pass(): Promise<void>
  /** A queue or exchange name that is unique to this test. */
  name(word: string): string
}

export interface TestClient {
  readonly heard: readonly BrokerReply[]
  say(...requests: readonly Request[]): void
  /** Kills the client without closing its connection first. */
  kill(): Promise<void>
}

/** The inbox and outbox shared by a test and its client machine. */
export interface Puppet {
  readonly heard: BrokerReply[]
  readonly toSay: Request[]
}

export const newPuppet = (): Puppet => ({ heard: [], toSay: [] })

const POLL_MS = 1
const CONNECTION = 7

/** Sends the requests that the test queues and stores the replies. */
export function puppetMachine(puppet: Puppet, broker: NodeId): AnyMachine {
  return {
    start: (ctx) => {
      ctx.send(broker, { type: 'connection.open', connection: CONNECTION, heartbeatMs: 60_000 })
      ctx.setTimer('look', POLL_MS)
      return {}
    },
    onMessage: (_state, _ctx, _from, message: BrokerReply) => {
      if (message.type !== 'connection.heartbeat') puppet.heard.push(message)
    },
    onTimer: (_state, ctx) => {
      for (const request of puppet.toSay.splice(0)) ctx.send(broker, { ...request, connection: CONNECTION })
      ctx.setTimer('look', POLL_MS)
    },
  }
}
