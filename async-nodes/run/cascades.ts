/**
 * A *cascade* is all that follows from one action, start, fault or timer without a further wait. Polls, animations and
 * more actions only make more cascades, whereas a livelock is one that does not end.
 */
import { Kind } from '../../sim/events/trace.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { EventObserver, World } from '../../sim/world.ts'
import { isBrowserTimer } from '../browser/tab.ts'

/** A timer of up to this length, such as `setTimeout(…, 0)`, only yields. */
export const MAX_YIELD_MS = 1.5

export interface Cascade {
  /** Its events and writes so far, by their weight. */
  work: number
  /** The size of its largest write, and how often that has grown. */
  largestBytes: number
  growths: number
}

export interface CascadeEvent {
  readonly kind: number
  readonly node: SimulatedNode | undefined
  /** Whether it is a timer that has waited, and so begins a cascade. */
  readonly hasWaited: boolean
  readonly isBrowserTask: boolean
}

/** Assigns each event of a run to its cascade. */
export class Cascades implements EventObserver {
  /** The cascade of the latest event. */
  current: Cascade = beginCascade()
  onEvent: ((event: CascadeEvent) => void) | undefined
  private readonly world: World
  /** These two are indexed by the number of each event. */
  private readonly cascades: Cascade[] = [this.current]
  private readonly timesMs: number[] = [0]

  constructor(world: World) {
    this.world = world
    world.eventObserver = this
  }

  recorded(kind: number, node: SimulatedNode | undefined, cause: number, body: unknown): void {
    const { nowMs, hash } = this.world
    const isBrowserTask = kind === Kind.timer && isBrowserTimer(body as { readonly type?: string })
    const hasWaited = kind === Kind.timer && !isBrowserTask && nowMs - this.timesMs[cause]! > MAX_YIELD_MS
    const isBeginning = hasWaited || kind === Kind.invoke || cause === 0
    this.current = (isBeginning ? undefined : this.cascades[cause]) ?? beginCascade()
    this.cascades[hash.events] = this.current
    this.timesMs[hash.events] = nowMs
    this.onEvent?.({ kind, node, hasWaited, isBrowserTask })
  }
}

function beginCascade(): Cascade {
  return { work: 0, largestBytes: 0, growths: 0 }
}
