import type { NodeId } from '../../sim/machine/machine.ts'
import type { Monitor, MonitorState } from './state/monitor.ts'
import { beginWatching, endWatching } from './watching.ts'

/**
 * Starts an election with the Bully algorithm (Elections in a Distributed Computing System, Garcia-Molina, 1982). Every
 * message carries an epoch, so that a former leader's delayed messages can be recognized, and every wait has a timeout.
 * A partition can produce a leader on each side, so leaders' actions must be safe even then.
 */
export function callElection(monitor: Monitor): void {
  const { options, state, ctx } = monitor
  endWatching(monitor)
  ctx.cancelTimer('heartbeat')
  state.standing = 'asking'
  state.leader = null
  const higher = options.monitors.slice(options.monitors.indexOf(ctx.self) + 1)
  if (higher.length === 0) {
    win(monitor)
    return
  }
  ctx.note('calls an election', { epoch: state.epoch })
  for (const peer of higher) ctx.send(peer, { type: 'Election', epoch: state.epoch })
  ctx.setTimer('election', options.answerTimeoutMs)
}

/** Wins if no higher monitor replied. Otherwise the current or expected leader is silent, so starts an election. */
export function onElectionTimer(monitor: Monitor): void {
  if (monitor.state.standing === 'asking') win(monitor)
  else callElection(monitor)
}

function win(monitor: Monitor): void {
  const { state, ctx } = monitor
  ctx.cancelTimer('election')
  state.standing = 'leading'
  state.epoch++
  state.leader = ctx.self
  ctx.note('leads', { epoch: state.epoch })
  for (const peer of othersOf(monitor)) ctx.send(peer, { type: 'Coordinator', epoch: state.epoch })
  beat(monitor)
  beginWatching(monitor)
}

export function beat(monitor: Monitor): void {
  const { options, state, ctx } = monitor
  const tallies = [...state.tallies.values()]
  for (const peer of othersOf(monitor)) ctx.send(peer, { type: 'Heartbeat', epoch: state.epoch, tallies })
  ctx.setTimer('heartbeat', options.heartbeatMs)
}

/** Handles an election started by a monitor with lower priority. */
export function onElection(monitor: Monitor, from: NodeId, epoch: number): void {
  const { state, ctx } = monitor
  if (!isLower(monitor, from)) return
  const isNewerEpoch = learnEpoch(state, epoch)
  ctx.send(from, { type: 'Answer', epoch: state.epoch })
  if (state.standing === 'leading' && !isNewerEpoch) ctx.send(from, { type: 'Coordinator', epoch: state.epoch })
  else if (state.standing === 'leading' || state.standing === 'following') callElection(monitor)
}

export function onAnswer(monitor: Monitor, from: NodeId, epoch: number): void {
  const { state } = monitor
  const isNewerEpoch = learnEpoch(state, epoch)
  if (state.standing === 'leading') {
    // A higher monitor is alive after all, or this leader's epoch is outdated.
    if (isNewerEpoch || !isLower(monitor, from)) callElection(monitor)
  } else if (state.standing === 'asking' && !isLower(monitor, from)) {
    state.standing = 'answered'
    monitor.rules.awaitLeader(monitor)
  }
}

/** Waits with a timeout, because the monitor that replied may crash before it becomes leader. */
export function awaitLeader({ options, ctx }: Monitor): void {
  ctx.setTimer('election', options.leaderTimeoutMs)
}

/** Handles another monitor's claim to lead. Returns whether this monitor follows it. */
export function onLeader(monitor: Monitor, from: NodeId, epoch: number): boolean {
  const { options, rules, state, ctx } = monitor
  if (!rules.heedsLeaders(state)) return false
  if (isLower(monitor, from)) {
    // A lower monitor must not lead while this one is alive.
    ctx.send(from, { type: state.standing === 'leading' ? 'Coordinator' : 'Answer', epoch: state.epoch })
    return false
  }
  if (!rules.isCurrent(state, epoch)) {
    rules.tellOutdated(monitor, from)
    return false
  }
  if (state.leader !== from || state.epoch !== epoch) ctx.note('follows', { leader: from, epoch })
  endWatching(monitor)
  ctx.cancelTimer('heartbeat')
  state.standing = 'following'
  state.leader = from
  state.epoch = epoch
  ctx.setTimer('election', options.leaderTimeoutMs)
  return true
}

export function isCurrent(state: MonitorState, epoch: number): boolean {
  return epoch >= state.epoch
}

/** Sends the current epoch to an outdated leader, which makes it start a new election. */
export function tellOutdated({ state, ctx }: Monitor, leader: NodeId): void {
  ctx.send(leader, { type: 'Answer', epoch: state.epoch })
}

export function othersOf({ options, ctx }: Monitor): readonly NodeId[] {
  return options.monitors.filter((peer) => peer !== ctx.self)
}

function learnEpoch(state: MonitorState, epoch: number): boolean {
  if (epoch <= state.epoch) return false
  state.epoch = epoch
  return true
}

function isLower({ options, ctx }: Monitor, peer: NodeId): boolean {
  return options.monitors.indexOf(peer) < options.monitors.indexOf(ctx.self)
}
