import { NodeContext, type ContextHost } from './context.ts'
import { EventKind, type EventQueue } from '../events/event-queue.ts'
import type { Handler } from './handlers.ts'
import type { AnyMachine, ClientContext, Millis, NodeId, Tagged, TimerName } from '../machine/machine.ts'
import { draw, mix, within } from '../random/mix.ts'
import type { SimulatedNode } from '../node/node.ts'
import type { NodePast, PastOutput, RunningPast } from '../events/past.ts'
import type { Streams } from '../delivery/streams.ts'
import type { Timers } from './timers.ts'
import { Kind } from '../events/trace.ts'

/** The parts of the world needed to resume a node from saved state. */
export interface ResumeHost extends ContextHost {
  readonly seed: number
  readonly queue: EventQueue
  readonly timers: Timers
  readonly streams: Streams
  readonly observe: ((node: SimulatedNode) => void) | undefined
  find(id: NodeId): SimulatedNode | undefined
  record(
    kind: number,
    node: SimulatedNode,
    peer: undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
  ): number
  handle(node: SimulatedNode, handler: Handler, name?: keyof AnyMachine): void
}

/** A node's random key depends on the cause of its start. A node resumed from saved state uses this value instead. */
const PAST = 0x51000000
/** The range of restart delays for a node that was saved while down. */
const RESTART_DELAY_US = [50_000, 2_000_000] as const

/**
 * Resumes a node from saved state, and re-emits its pending output with new randomness. A node that was down is
 * restarted through `startIn`.
 */
export function goOn(
  host: ResumeHost,
  node: SimulatedNode,
  past: NodePast,
  startIn: (afterMs: Millis, cause: number) => void,
): void {
  node.incarnation = past.incarnation
  node.luck = mix(mix(host.seed, node.key), PAST)
  if (past.running !== undefined) resumeRunning(host, node, past.running)
  else if (past.exitReason === undefined) startIn(restartDelayMs(node), PAST)
  else {
    node.ended = true
    node.exitReason = past.exitReason
    // It is unknown whether the disk was intact when the node exited, so assume that it was not.
    node.diskHarmed = true
    host.observe?.(node)
  }
}

function restartDelayMs(node: SimulatedNode): Millis {
  return within(draw(node.luck, PAST), ...RESTART_DELAY_US) / 1000
}

/** Continues a graceful stop as a deploy, so that the node restarts after its exit or its grace period. */
function resumeStop(host: ResumeHost, node: SimulatedNode, graceMs: Millis): void {
  node.deploy = { id: PAST, restartAfterMs: restartDelayMs(node) }
  const graceOverUs = host.nowUs + Math.round(graceMs * 1000)
  host.queue.push(graceOverUs, EventKind.graceOver, node.index, node.incarnation, 0, 0, 0, undefined)
}

function resumeRunning(host: ResumeHost, node: SimulatedNode, past: RunningPast): void {
  node.disk.keepImage()
  node.up = true
  node.machine = node.spec.machine()
  node.protocol = node.spec.protocol
  node.context = new NodeContext(host, node)
  node.state = past.state
  node.clock.goOn(host.nowUs, past.monotonicMs, past.wallClockMs)
  host.record(Kind.start, node, undefined, 'goes on', 0, node.incarnation, 0)
  if (past.graceMs !== undefined) resumeStop(host, node, past.graceMs)
  for (const timer of past.timers) host.timers.goOn(node, timer)
  for (const { peer, isBroken } of past.streams) {
    const other = host.find(peer)
    if (other !== undefined) host.streams.goOn(node, other, isBroken)
  }
  host.handle(node, (_machine, context) => {
    const ctx = context as ClientContext<Tagged, TimerName>
    if (past.role !== undefined) ctx.note(past.role.event, past.role.detail)
    for (const output of past.said) emitAgain(ctx, output)
  })
}

function emitAgain(ctx: ClientContext<Tagged, TimerName>, output: PastOutput): void {
  const { disk } = ctx
  switch (output.kind) {
    case 'send':
      ctx.send(output.to, output.message)
      break
    case 'append':
      disk.append(output.path, output.bytes)
      break
    case 'write':
      disk.write(output.path, output.offset, output.bytes)
      break
    case 'truncate':
      disk.truncate(output.path, output.length)
      break
    case 'rename':
      disk.rename(output.path, output.to)
      break
    case 'remove':
      disk.remove(output.path)
      break
    case 'sync':
      disk.sync()
      break
    case 'exit':
      ctx.exit(output.reason)
      break
  }
}
