import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import { abandon, expire, request, settle, type RequestTimer } from '../../sim/machine/request.ts'
import type { ProcessChanged } from '../supervisor/messages.ts'
import type { Ok } from './health/messages.ts'
import type { Tally } from './messages/messages.ts'
import type { Monitor, MonitorOptions, Watch, WatchedNode } from './state/monitor.ts'
import { learn, oneMore, revivalsOf, settledNow, triesOf } from './state/tallies.ts'

/** Starts health checks on a new leader. Recently restarted nodes get their full backoff delay. */
export function beginWatching(monitor: Monitor): void {
  const { options, state, ctx } = monitor
  for (const { node } of options.nodes) {
    if (node === ctx.self) continue
    const tries = triesOf(state.tallies, node)
    const notBeforeMs = ctx.now + backoffMs(options, tries)
    const watch: Watch = { failedAttempts: 0, ending: false, notBeforeMs, givenUp: false }
    // The previous leader may just have revived the node. Any other node may have started together with this monitor.
    beginStartPeriod(options, watch, tries > 0 ? ctx.now : state.health.startedAtMs)
    state.watches.set(node, watch)
  }
  check(monitor)
}

function beginStartPeriod({ startPeriodMs }: MonitorOptions, watch: Watch, startedMs: Millis): void {
  if (startPeriodMs === undefined) return
  watch.startingUntilMs = startedMs + startPeriodMs
  watch.failedAttempts = 0
}

export function endWatching({ state, ctx }: Monitor): void {
  ctx.cancelTimer('check')
  state.watches.clear()
  for (const id of state.pings.pending.keys()) abandon(state.pings, ctx, id)
}

export function check({ options, state, ctx }: Monitor): void {
  for (const node of state.watches.keys()) {
    const ping = (id: number): { type: 'health/Ping'; message: { type: 'Ping'; id: number } } => ({
      type: 'health/Ping',
      message: { type: 'Ping', id },
    })
    request(state.pings, ctx, node, ping, options.pingTimeoutMs, revivalsOf(state.tallies, node))
  }
  ctx.setTimer('check', options.checkIntervalMs)
}

export function onOk(monitor: Monitor, from: NodeId, { id, upMs }: Ok): void {
  const { options, state, ctx } = monitor
  const ping = settle(state.pings, ctx, from, id)
  const watch = state.watches.get(from)
  if (ping === undefined || watch === undefined) return
  watch.failedAttempts = 0
  // The reply may be from a process that has since been replaced.
  if (ping.detail !== revivalsOf(state.tallies, from)) return
  delete watch.startingUntilMs
  if (upMs < options.settledAfterMs || triesOf(state.tallies, from) === 0) return
  // The node is stable, so reset its restart count.
  watch.givenUp = false
  record(monitor, settledNow(state.tallies, from))
}

export function onNoAnswer(monitor: Monitor, timer: RequestTimer): void {
  const { options, rules, state, ctx } = monitor
  const node = expire(state.pings, timer)?.to
  const watch = node === undefined ? undefined : state.watches.get(node)
  if (node === undefined || watch === undefined) return
  const isStarting = ctx.now < (watch.startingUntilMs ?? -Infinity)
  if (isStarting || ++watch.failedAttempts < options.maxFailedAttempts) return
  if (!rules.mayRevive(monitor, triesOf(state.tallies, node))) {
    if (!watch.givenUp) ctx.note('gives a node up', { node })
    watch.givenUp = true
  } else if (ctx.now >= watch.notBeforeMs) {
    rules.endSuspect(
      monitor,
      options.nodes.find((one) => one.node === node)!,
    )
  }
}

export function mayRevive({ options }: Monitor, tries: number): boolean {
  return tries < options.maxRevivals
}

/**
 * A silent node may be hung or partitioned and could resume. Its supervisor must therefore stop it and confirm that
 * before a restart. If the supervisor is unreachable too, nothing happens.
 */
export function endSuspect({ state, ctx }: Monitor, { node, supervisor }: WatchedNode): void {
  const watch = state.watches.get(node)!
  if (!watch.ending) ctx.note('takes a node for dead', { node })
  watch.ending = true
  ctx.send(supervisor, { type: 'StopProcess', name: node })
}

export function onProcessChanged(monitor: Monitor, from: NodeId, { name, status }: ProcessChanged): void {
  const { options, state, ctx } = monitor
  const watched = options.nodes.find(({ node, supervisor }) => node === name && supervisor === from)
  const watch = state.watches.get(name)
  if (watched === undefined || watch === undefined) return
  if (status === 'stopped' && watch.ending) startAgain(monitor, watched)
  // A supervisor also restarts a crashed process by itself.
  else if (status === 'running') beginStartPeriod(options, watch, ctx.now)
  else if (status === 'given up') delete watch.startingUntilMs
}

/** Restarts a node that is confirmed stopped, after persisting the new restart count. */
export function startAgain(monitor: Monitor, { node, supervisor }: WatchedNode): void {
  const { options, state, ctx } = monitor
  const watch = state.watches.get(node)!
  record(monitor, oneMore(monitor, node))
  const tries = triesOf(state.tallies, node)
  watch.ending = false
  watch.failedAttempts = 0
  watch.notBeforeMs = ctx.now + backoffMs(options, tries)
  beginStartPeriod(options, watch, ctx.now)
  ctx.note('revives a node', { node, tries })
  ctx.send(supervisor, { type: 'StartProcess', name: node })
}

/** Persists and broadcasts restart counts before acting on them, so that they survive a leader change. */
function record(monitor: Monitor, tallies: readonly Tally[]): void {
  const { options, rules, ctx } = monitor
  learn(monitor, tallies)
  rules.saveTallies(monitor)
  for (const peer of options.monitors) if (peer !== ctx.self) ctx.send(peer, { type: 'Revivals', tallies })
}

/** The exponential backoff after this many restarts. */
function backoffMs({ backoffMs: [first, longest] }: MonitorOptions, tries: number): Millis {
  let waitMs = tries === 0 ? 0 : first
  for (let doubled = 1; doubled < tries && waitMs < longest; doubled++) waitMs *= 2
  return Math.min(waitMs, longest)
}
