import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import { MAX_STREAM_DELAY_US } from '../../sim/network/link-limits.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import type { FaultMenu, NetworkOptions } from '../scenario/scenario.ts'

/** The most faults of each kind in one run. Without a limit, the fault model decides whether there are any. */
export interface FaultLimits {
  readonly drops?: number | undefined
  readonly duplicates?: number | undefined
  readonly kills?: number | undefined
  readonly powerLosses?: number | undefined
}

/** A kind of deviation from the natural schedule. */
export type DeviationKind =
  | 'early operation'
  | 'slow message'
  | 'late message'
  | 'lost message'
  | 'duplicate'
  | 'partition'
  | 'pause'
  | 'kill'
  | 'power loss'

type Carrier = 'datagram' | 'stream'

const COUNTED_KINDS = {
  drops: 'lost-message',
  duplicates: 'doubled-message',
  kills: 'kill',
  powerLosses: 'power-loss',
} as const satisfies Record<keyof FaultLimits, FaultKind>

/** The deviations that stay within a scenario's fault model, so that each violation is one that a sweep could find. */
export class AllowedDeviations {
  /** The longest time for which a partition, a pause or a late message may last. */
  readonly maxOutageUs: number
  /** How much longer than in the natural schedule a message can take without any fault. */
  readonly latencySpanUs: number
  private readonly menu: FaultMenu
  private readonly kinds: ReadonlySet<FaultKind>
  private readonly limits: Readonly<Record<keyof FaultLimits, number>>

  constructor(menu: FaultMenu, network: NetworkOptions, given: FaultLimits) {
    const kinds = new Set(offeredKinds({ menu }))
    const limitOf = (isAllowed: boolean): number => (isAllowed ? Infinity : 0)
    const spansMs = listLatencies(network).map(([minMs, maxMs]) => maxMs - minMs)
    this.menu = menu
    this.kinds = kinds
    this.maxOutageUs = Math.floor(1000 * (menu.bounds?.outageMs ?? Infinity))
    this.latencySpanUs = Math.floor(1000 * Math.min(...spansMs))
    this.limits = {
      drops: given.drops ?? limitOf(kinds.has('loss') || network.loss > 0),
      duplicates: given.duplicates ?? limitOf(kinds.has('duplication') || network.duplication > 0),
      kills: given.kills ?? limitOf(kinds.has('kill')),
      powerLosses: given.powerLosses ?? limitOf(kinds.has('power-loss')),
    }
  }

  list(): readonly DeviationKind[] {
    const { drops, duplicates, kills, powerLosses } = this.limits
    const isLate = this.maxDelayUs('datagram') > 0
    const allowed: Record<DeviationKind, boolean> = {
      'early operation': true,
      'slow message': !isLate && this.latencySpanUs > 0,
      'late message': isLate,
      'lost message': drops > 0,
      duplicate: duplicates > 0,
      partition: this.mayPartition,
      pause: this.kinds.has('pause'),
      kill: kills > 0,
      'power loss': powerLosses > 0,
    }
    return (Object.keys(allowed) as DeviationKind[]).filter((kind) => allowed[kind])
  }

  get mayPartition(): boolean {
    return this.kinds.has('partition')
  }

  /** 0 if no fault may delay a message. */
  maxDelayUs(carrier: Carrier): number {
    if (!this.kinds.has('delay') && !this.kinds.has('clog')) return 0
    return carrier === 'stream' ? Math.min(this.maxOutageUs, MAX_STREAM_DELAY_US) : this.maxOutageUs
  }

  /** Whether a run with these faults may have one more of this kind. */
  hasRoom(limit: keyof FaultLimits, faults: readonly Fault[]): boolean {
    const spent = faults.filter(({ kind }) => kind === COUNTED_KINDS[limit]).length
    return spent < this.limits[limit]
  }

  isSpared(role: string): boolean {
    return this.menu.sparedRoles?.includes(role) === true
  }

  mayPause(role: string): boolean {
    return this.kinds.has('pause') && this.mayHit('pause', role)
  }

  mayHit(kind: 'pause' | 'kill' | 'power-loss', role: string): boolean {
    return !this.isSpared(role) && (this.menu.roles?.[kind]?.includes(role) ?? true)
  }
}

/** The latency ranges of all links. */
export function listLatencies({ latencyMs, zones }: NetworkOptions): readonly NetworkOptions['latencyMs'][] {
  return [latencyMs, ...(zones?.latencyMs.flat() ?? [])]
}
