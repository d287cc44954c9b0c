import type { Millis, NodeId } from '../machine/machine.ts'
import type { Fault, FaultNow } from '../faults/faults.ts'
import { mix, seedKey } from '../random/mix.ts'
import type { SimulatedNode } from '../node/node.ts'

/** An external change that makes a run diverge from a given event onwards. */
export type Intervention =
  /** Reseeds all later random decisions. `luck` is an integer from 0 to 2^53 − 1. */
  | { readonly kind: 'new-luck'; readonly luck: number }
  /** Drops a message on arrival. A stream cannot lose messages, so its connection breaks. */
  | ({ readonly kind: 'drop' } & ToMessage)
  /** Delivers a datagram a second time after `afterMs`. */
  | ({ readonly kind: 'duplicate'; readonly afterMs: Millis } & ToMessage)
  /** Delays a message. On a stream, later messages wait too. */
  | ({ readonly kind: 'delay'; readonly byMs: Millis } & ToMessage)
  | {
      readonly kind: 'kill' | 'power-loss'
      readonly node: NodeId
      /** The time of event `atEvent`. Its number is not enough, because unnumbered steps can precede it. */
      readonly atMs: Millis
      readonly restartAfterMs: Millis
    }
  | WorldIntervention

/** Selects a message by number. Default: the next one to be delivered. */
interface ToMessage {
  readonly message?: number
}

/** A manual change to a running simulation. */
export type WorldIntervention =
  /** This message arrives next. */
  | { readonly kind: 'deliver'; readonly message: number }
  /** A timer that is armed fires next. */
  | { readonly kind: 'fire-timer'; readonly node: NodeId; readonly timer: string }
  /** A node that is down starts. */
  | { readonly kind: 'start'; readonly node: NodeId }
  | { readonly kind: 'inject'; readonly fault: FaultNow }
  /** All partitions end. */
  | { readonly kind: 'mend-links' }

/**
 * The point at which a run departs from its parent. It applies just before event `atEvent` (counted from 1), or after
 * the enclosing event if that one is nested.
 */
export type Fork = { readonly atEvent: number } & Intervention

type Of<Kind extends Fork['kind']> = Extract<Fork, { readonly kind: Kind }>
type MessageFork = Of<'drop' | 'duplicate' | 'delay'>

/** The parts of the world that forks use. */
export interface ForkHost {
  seed: number
  nowUs: number
  readonly queue: { readonly nextAtUs: number }
  readonly hash: { readonly events: number }
  readonly nodes: readonly SimulatedNode[]
  readonly network: { seed: number }
  inject(fault: Omit<Extract<Fault, { readonly kind: 'kill' | 'power-loss' }>, 'id' | 'atMs'>): void
  intervene(intervention: WorldIntervention): void
}

/** A fork's effect on a message. `laterByUs` is Infinity if the message is dropped. */
export interface MessageFate {
  readonly laterByUs: number
  readonly copyAfterUs: number | undefined
}

/** Applies the forks of a run. Until one is due, this costs one comparison per step. */
export class Forks {
  /** The event counts at which the next world fork and the next message fork are due. */
  nextAfter = Infinity
  nextMessageAfter = Infinity
  private readonly host: ForkHost
  private readonly ofWorld: Exclude<Fork, MessageFork>[] = []
  private readonly ofMessages: MessageFork[] = []

  constructor(host: ForkHost, forks: readonly Fork[]) {
    this.host = host
    for (const fork of [...forks].sort((a, b) => a.atEvent - b.atEvent)) {
      if (fork.kind === 'drop' || fork.kind === 'duplicate' || fork.kind === 'delay') this.ofMessages.push(fork)
      else this.ofWorld.push(fork)
    }
    this.updateDueEvents()
  }

  /**
   * Applies one fork instead of a step, at the time of the next event. Call it once `nextAfter` events have happened.
   * Returns false if the fork's time has not been reached.
   */
  carryOut(): boolean {
    const { nextAtUs } = this.host.queue
    const fork = this.ofWorld[0]!
    if ('atMs' in fork && nextAtUs < Math.round(fork.atMs * 1000)) return false
    // A forced delivery or timer must precede all queued events, so it does not advance the clock.
    if (fork.kind !== 'deliver' && fork.kind !== 'fire-timer') this.host.nowUs = nextAtUs
    this.ofWorld.shift()
    this.updateDueEvents()
    if (fork.kind === 'new-luck') this.reseed(fork.luck)
    else if ('atMs' in fork) {
      this.host.inject({ kind: fork.kind, node: fork.node, restartAfterMs: fork.restartAfterMs })
    } else this.host.intervene(fork)
    return true
  }

  /** Called before each delivery from another node, once `nextMessageAfter` events have happened. */
  fateOf(onStream: boolean, number: number): MessageFate | undefined {
    const { events } = this.host.hash
    const place = this.ofMessages.findIndex(
      ({ atEvent, message = number }) => message === number && events >= atEvent - 1,
    )
    const fork = this.ofMessages[place]
    if (fork === undefined || (onStream && fork.kind === 'duplicate')) return undefined
    this.ofMessages.splice(place, 1)
    this.updateDueEvents()
    return {
      laterByUs: fork.kind === 'drop' ? Infinity : fork.kind === 'delay' ? Math.round(fork.byMs * 1000) : 0,
      copyAfterUs: fork.kind === 'duplicate' ? Math.round(fork.afterMs * 1000) : undefined,
    }
  }

  /** Reseeds later random draws. In-flight messages, active timers and pending syncs keep their times. */
  private reseed(luck: number): void {
    const { host } = this
    host.seed = seedKey(luck)
    host.network.seed = host.seed
    for (const node of host.nodes) node.luck = mix(mix(host.seed, node.key), node.luck)
  }

  private updateDueEvents(): void {
    this.nextAfter = (this.ofWorld[0]?.atEvent ?? Infinity) - 1
    this.nextMessageAfter = (this.ofMessages[0]?.atEvent ?? Infinity) - 1
  }
}

/** The reason shown in traces for a message that a fork dropped. */
export const TAKEN_AWAY = 'taken away'
