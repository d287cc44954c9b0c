import { memoryOf } from '../log/contents.ts'
import type { Broker } from '../state/handling.ts'
import type { BrokerState } from '../state/state.ts'

const REASONS = { memory: 'the broker is low on memory', disk: 'the disk of the broker is full' } as const

/** Runs after each event. Blocks or unblocks publishers when a memory or disk alarm starts or ends. */
export function watchResources(broker: Broker): void {
  const { state, options, ctx } = broker
  const isLow = memoryOf(broker) > options.memoryBytes
  const alarm = state.log.isFull ? 'disk' : isLow ? 'memory' : null
  if (alarm === state.alarm) return
  const wasOn = state.alarm !== null
  state.alarm = alarm
  if (alarm !== null && wasOn) return
  if (alarm !== null) state.tally.alarms++
  ctx.note(alarm === null ? 'publishers go on' : 'publishers wait', { alarm })
  for (const client of publishersOf(state)) warn(broker, client)
}

/** Sends the current alarm state to a publisher. */
export function warn({ state, ctx }: Broker, client: string): void {
  const { connection } = state.connections.get(client)!
  if (state.alarm === null) ctx.send(client, { type: 'connection.unblocked', connection })
  else ctx.send(client, { type: 'connection.blocked', connection, reason: REASONS[state.alarm] })
}

function publishersOf({ connections }: BrokerState): readonly string[] {
  return [...connections].filter(([, { isPublisher }]) => isPublisher).map(([client]) => client)
}
