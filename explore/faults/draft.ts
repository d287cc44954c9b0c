import type { Delay, Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import type { FaultMenu, Topology } from '../scenario/scenario.ts'

/** The system for which a fault plan is generated. */
export interface PlanSubject {
  readonly nodes: readonly {
    readonly id: NodeId
    readonly role: string
    readonly upgraded?: unknown
    readonly browser?: string | undefined
  }[]
  readonly menu: FaultMenu
  /** Whether the machines would send UDP datagrams if they were deployed. */
  readonly deploysDatagrams?: boolean
  /** The nodes that run Node.js programs. */
  readonly programs?: readonly NodeId[]
  /** The nodes whose machine has `onStop`. */
  readonly stopHandlers?: readonly NodeId[]
  readonly databases?: readonly { readonly id: NodeId; readonly isSpared: boolean }[]
  /** Returns the nodes that a membership change adds. */
  readonly changeMembers?: Topology['changeMembers']
  /** The end of the fault phase. */
  readonly calmAtMs: Millis
  /** Restricts the plan to these kinds (`--nemesis`). */
  readonly nemesis?: readonly FaultKind[] | undefined
}

/** A fault that has no id yet. */
export type Unnumbered = Fault extends infer Each ? (Each extends Fault ? Omit<Each, 'id'> : never) : never

const GATHER_WITHIN_MS = 400

/** Controls how faults are distributed over time and nodes. */
export interface Aim {
  /** The fraction of faults that cluster around a few points in time, since many bugs need several at once. */
  readonly gathered: number
  /** Whether one or two servers may be targeted more often than the others. */
  readonly favourites: boolean
  /** Candidates for the maximum number of faults per kind. */
  readonly intensities: readonly number[]
}

/** A fault plan under construction, with helpers that draw times, durations and targets. */
export class Draft {
  readonly random: Random
  readonly subject: PlanSubject
  private readonly aim: Aim
  readonly servers: readonly NodeId[]
  readonly others: readonly NodeId[]
  /** Servers that may fail permanently. By default at most a minority, which is all that a quorum system tolerates. */
  readonly expendable: readonly NodeId[]
  /** Expendable servers whose disks may lose synced data. They never restart after a crash. */
  readonly untrusted: ReadonlySet<NodeId>
  /** The times and servers on which faults concentrate. In half of the runs, the times include the start. */
  private readonly moments: readonly Millis[]
  private readonly favourites: readonly NodeId[]
  /** The maximum number of faults per kind. */
  readonly intensity: number
  readonly entries: Unnumbered[] = []

  constructor(random: Random, subject: PlanSubject, kinds: ReadonlySet<FaultKind>, aim: Aim) {
    this.random = random
    this.subject = subject
    this.aim = aim
    const role = subject.menu.quorumRole ?? subject.nodes[0]?.role
    this.servers = subject.nodes.filter((node) => node.role === role).map(({ id }) => id)
    this.others = subject.nodes.filter((node) => node.role !== role).map(({ id }) => id)
    const maxLost = subject.menu.lostForGood ?? (this.servers.length - 1) >> 1
    this.expendable = sample(random, this.servers, random.integer(0, maxLost))
    this.untrusted = new Set(kinds.has('lost-sync') || kinds.has('misdirected-write') ? this.expendable : [])
    this.intensity = random.pick(aim.intensities)
    this.moments = [
      ...Array.from({ length: random.integer(1, 3) }, () => this.anyMoment()),
      ...(random.chance(0.5) ? [0] : []),
    ]
    this.favourites =
      aim.favourites && random.chance(0.5) ? sample(random, this.servers, random.integer(1, 2)) : this.servers
  }

  /** Draws a time in the fault phase, often close to other faults. */
  at(): Millis {
    if (!this.random.chance(this.aim.gathered)) return this.anyMoment()
    return this.within(this.random.pick(this.moments) + this.random.float() * GATHER_WITHIN_MS)
  }

  private anyMoment(): Millis {
    return toMicros(this.random.float() * this.subject.calmAtMs)
  }

  /** Clamps a time to the fault phase. */
  within(atMs: Millis): Millis {
    return toMicros(Math.min(atMs, this.subject.calmAtMs))
  }

  /** Draws a duration on a roughly logarithmic scale. */
  lasting(maxMs: Millis = 3000): Millis {
    const limitMs = this.random.pick([0.02, 0.1, 0.3, 1]) * maxMs
    return toMicros(limitMs * (0.3 + 0.7 * this.random.float()))
  }

  server(): NodeId {
    return this.random.pick(this.random.chance(0.7) ? this.favourites : this.servers)
  }

  anyone(): NodeId {
    return this.others.length === 0 || this.random.chance(0.75) ? this.server() : this.random.pick(this.others)
  }

  /** Draws the restart policy for a crash. An untrusted server stays down. */
  restartPolicy(node: NodeId): Partial<Omit<Extract<Fault, { readonly kind: 'kill' }>, 'kind'>> {
    if (this.untrusted.has(node)) return { forGood: true }
    if (this.expendable.includes(node) && this.random.chance(0.15)) return { forGood: true }
    return {
      restartAfterMs: toMicros(this.random.pick([5, 30, 200, 1500]) * (0.2 + this.random.float())),
      ...this.shape(node),
    }
  }

  /** Occasionally restarts the node with an old or empty disk. */
  private shape(node: NodeId): Partial<Extract<Fault, { readonly kind: 'kill' }>> {
    const { menu, nodes } = this.subject
    const { role } = nodes.find(({ id }) => id === node)!
    const roll = this.random.float()
    if (roll < 0.1) return {}
    const expendable = !this.servers.includes(node) || this.expendable.includes(node)
    if (roll < 0.25 && expendable && menu.emptyDiskRoles?.includes(role) === true) return { disk: 'empty' }
    if (roll < 0.4 && menu.oldDiskRoles?.includes(role) === true) return { disk: 'old' }
    return {}
  }

  /** One node, or a burst that hits several at about the same time. */
  victims(): readonly NodeId[] {
    if (this.random.chance(0.7)) return [this.anyone()]
    return sample(this.random, this.servers, this.random.integer(2, Math.max(2, this.servers.length)))
  }

  links(): { readonly from?: readonly NodeId[]; readonly to?: readonly NodeId[] } {
    const everyone = [...this.servers, ...this.others]
    const some = (): readonly NodeId[] => sample(this.random, everyone, this.random.integer(1, 3))
    return this.random.pick([
      () => ({}),
      () => ({ from: some() }),
      () => ({ to: some() }),
      () => ({ from: some(), to: some() }),
    ])()
  }

  /** Splits the servers in two. Each client joins one side, or neither and then reaches both. */
  sides(): [NodeId[], NodeId[]] {
    const cut = this.random.pick([
      1,
      this.servers.length >> 1,
      this.random.integer(1, Math.max(1, this.servers.length - 1)),
    ])
    const left = sample(this.random, this.servers, Math.max(1, cut))
    const right = this.servers.filter((id) => !left.includes(id))
    for (const client of this.others) {
      const side = this.random.integer(0, 2)
      if (side < 2) [left, right][side]!.push(client)
    }
    return [left, right]
  }

  delay(): Delay {
    const ms = this.random.pick([5, 20, 80, 300])
    return this.random.pick<() => Delay>([
      () => ({ shape: 'constant', ms }),
      () => ({ shape: 'uniform', minMs: 0, maxMs: ms * 2 }),
      () => ({ shape: 'exponential', meanMs: ms }),
      () => ({ shape: 'long-tailed', minMs: ms / 4, maxMs: 2000 }),
    ])()
  }
}

/** Draws up to `count` items without replacement. */
export function sample<T>(random: Random, items: readonly T[], count: number): T[] {
  const rest = [...items]
  const chosen: T[] = []
  while (chosen.length < count && rest.length > 0) chosen.push(...rest.splice(random.integer(0, rest.length - 1), 1))
  return chosen
}

export function toMicros(ms: number): Millis {
  return Math.round(ms * 1000) / 1000
}
