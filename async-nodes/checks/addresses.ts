/** Compares each poll and standing connection of a client with those that its role has without faults. */
import { seconds } from '../../explore/run/recovery.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import { type Address, countAfter } from '../run/address-log.ts'
import type { Habits } from '../run/connection-log.ts'
import { isLoop, JITTER_FACTOR, MIN_POLLS } from './connections.ts'
import type { Finding } from './finding.ts'

/** A poll has stopped once it has been silent for this many of its periods. */
const MISSED_PERIODS = 2
/** A usual poll stands in for something else if it has become this many times as frequent. */
const FALLBACK_SPEED_UP = 2

/** A poll that every node of a role keeps up without faults. */
export interface UsualPoll {
  /** The client's own use of the address, if it has had any. */
  readonly own: Address | undefined
  readonly usual: Address
  readonly periodMs: Millis
}

export interface LostConnection {
  readonly name: string
  readonly own: Address | undefined
}

/** Compares one client's use of addresses with that of its role's nodes in a run without faults. */
export class AddressComparison {
  private readonly own: Habits
  private readonly usual: readonly Habits[]
  /** The latest period, over which attempts are counted. */
  private readonly windowMs: Millis

  constructor(own: Habits, usual: readonly Habits[], windowMs: Millis) {
    this.own = own
    this.usual = usual
    this.windowMs = windowMs
  }

  /** The routes to which the client has fewer standing connections than usual, unless others have taken their place. */
  listLostConnections(): readonly LostConnection[] {
    const { own, usual } = this
    const names = [...(usual[0]?.standing.keys() ?? [])].filter((name) => !this.isRenewed(name))
    const countMissing = (name: string): number =>
      Math.max(0, Math.min(...usual.map((one) => countStanding(one, name))) - countStanding(own, name))
    const missing = names.reduce((sum, name) => sum + countMissing(name), 0)
    if (missing <= this.countNewConnections()) return []
    return names.filter((name) => countMissing(name) > 0).map((name) => ({ name, own: own.addresses.routes.get(name) }))
  }

  /** The polls that have run at least `minPolls` times on each usual node, and were still going at the end. */
  listUsualPolls(minPolls: number): readonly UsualPoll[] {
    const [first] = this.usual
    if (first === undefined) return []
    return (['routes', 'exact'] as const).flatMap((level) =>
      [...first.addresses[level].values()].flatMap((usual) => {
        const { name } = usual
        const isPolledBy = (one: Habits): boolean => isPolled(one.addresses[level].get(name), one, minPolls)
        if (!this.usual.every(isPolledBy)) return []
        const periodMs = Math.max(...this.usual.map((one) => one.addresses[level].get(name)!.periodMs))
        return [{ own: this.own.addresses[level].get(name), usual, periodMs }]
      }),
    )
  }

  /** For how long the client has not polled, counted from `fromMs` at the earliest. */
  measureSilenceMs({ own }: UsualPoll, fromMs: Millis): Millis {
    const { nowMs, pending, addresses } = this.own
    if (own !== undefined && pending.has(own)) return 0
    return nowMs - Math.max(fromMs, addresses.sinceMs, own?.attemptsMs.at(-1) ?? 0)
  }

  hasStopped(poll: UsualPoll, fromMs: Millis): boolean {
    const silenceMs = this.measureSilenceMs(poll, fromMs)
    return silenceMs >= Math.max(this.windowMs, MISSED_PERIODS * poll.periodMs)
  }

  /** Whether the requests of a poll now go to another address of its route, as after a failover. */
  hasMoved({ usual, periodMs }: UsualPoll, silenceMs: Millis): boolean {
    const { route } = usual
    if (route === undefined) return false
    const lengthMs = Math.min(silenceMs, Math.max(this.windowMs, periodMs))
    const usualFromMs = this.usual[0]!.nowMs - lengthMs
    // Halfway between the route's requests with this poll, and without it.
    const threshold = countAfter(route.attemptsMs, usualFromMs) - countAfter(usual.attemptsMs, usualFromMs) / 2
    const attemptsMs = this.own.addresses.routes.get(route.name)?.attemptsMs ?? []
    return countAfter(attemptsMs, this.own.nowMs - lengthMs) > threshold
  }

  countNewConnections(): number {
    const countNew = ([name, count]: readonly [string, number]): number =>
      Math.max(0, count - Math.max(0, ...this.usual.map((one) => countStanding(one, name))))
    return [...this.own.standing].reduce((sum, entry) => sum + countNew(entry), 0)
  }

  /**
   * Whether the client has a successful poll that it lacks without faults. `slowTimerMs` is its longest pending timer
   * that only faults lead to, which shows that a poll with a long period will be repeated.
   */
  hasFallback(fromMs: Millis, slowTimerMs: Millis): boolean {
    const { nowMs, addresses } = this.own
    return [...addresses.routes.values()].some(({ name, successesMs, pollsMs }) => {
      const count = Math.min(countAfter(successesMs, fromMs), countAfter(pollsMs, fromMs))
      if (count === 0) return false
      const sinceLastMs = nowMs - pollsMs.at(-1)!
      const gapMs = count >= MIN_POLLS ? pollsMs.at(-1)! - pollsMs.at(-2)! : 0
      const periodMs = sinceLastMs <= JITTER_FACTOR * gapMs ? gapMs : slowTimerMs
      const isNewFor = (one: Habits): boolean => {
        const usual = one.addresses.routes.get(name)
        return !isPolled(usual, one, 1) || FALLBACK_SPEED_UP * periodMs <= usual!.periodMs
      }
      return sinceLastMs <= JITTER_FACTOR * periodMs && this.usual.every(isNewFor)
    })
  }

  /** A route whose attempts keep failing, far more often than it is used without faults. */
  findLoop(node: NodeId): Finding | undefined {
    if (this.usual.length === 0) return undefined
    for (const { name, successesMs } of this.own.addresses.routes.values()) {
      const failed = this.countAttempts(this.own, name) - countAfter(successesMs, this.own.nowMs - this.windowMs)
      const usual = Math.max(...this.usual.map((one) => this.countAttempts(one, name)))
      if (!isLoop(failed, usual)) continue
      const summary = `${node} keeps retrying ${name}: ${failed} times in the last ${Math.round(this.windowMs / 1000)} s, and ${usual} without faults`
      return { shape: `loops on ${name}`, summary, nodes: [node] }
    }
    return undefined
  }

  /** A client that renews a connection periodically can be between two of them. */
  private isRenewed(name: string): boolean {
    return this.countAttempts(this.own, name) > 0 && this.usual.some((one) => this.countAttempts(one, name) > 0)
  }

  private countAttempts({ addresses, nowMs }: Habits, route: string): number {
    return countAfter(addresses.routes.get(route)?.attemptsMs ?? [], nowMs - this.windowMs)
  }
}

export function describeLostConnection(node: NodeId, { name }: LostConnection): Finding {
  const summary = `${node} has lost a connection (${name}) and does not reconnect, although it stays connected without faults`
  return { shape: `disconnected from ${name}`, summary, nodes: [node] }
}

export function describeStoppedPoll(node: NodeId, { own, usual, periodMs }: UsualPoll): Finding {
  const lastMs = own?.attemptsMs.at(-1)
  const last = lastMs === undefined ? 'It has sent no such request' : `Its last request was at ${seconds(lastMs)}`
  return {
    shape: `stops polling ${(usual.route ?? usual).name}`,
    summary: `${node} has stopped polling ${usual.name}`,
    nodes: [node],
    because: [`${last}. Without faults, it sends one at least every ${seconds(periodMs)}.`],
  }
}

function countStanding({ standing }: Habits, route: string): number {
  return standing.get(route) ?? 0
}

/** The handshakes of a standing connection are no polls, and they have no successes. */
function isPolled(address: Address | undefined, { nowMs }: Habits, minPolls: number): boolean {
  if (address === undefined || address.pollsMs.length < minPolls || address.successesMs.length === 0) return false
  return nowMs - address.pollsMs.at(-1)! <= JITTER_FACTOR * address.periodMs
}
