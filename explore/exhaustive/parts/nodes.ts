import type { NodeView } from '../../../checks/property.ts'
import { type Fingerprint, FingerprintSum, Hasher, join } from '../fingerprints/fingerprint.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import type { Renaming } from '../fingerprints/symmetry.ts'
import type { ObjectStore } from '../objects/object-store.ts'
import { diskFingerprint } from '../state/disk.ts'
import type { Cell } from '../state/state.ts'
import type { PartKeys } from './part-keys.ts'

/** What properties can see of a node. Nodes that differ only in timers, disks or pending outputs share it. */
export interface VisibleNode {
  readonly id: number
  readonly view: NodeView
  /** A fingerprint that no other `VisibleNode` has. */
  readonly identity: Fingerprint
  /** The fingerprint of its contents under each renaming. */
  readonly prints: readonly Fingerprint[]
}

export interface NodePart {
  readonly id: number
  readonly cell: Cell
  readonly visible: VisibleNode
  /** These two are handles of `PartKeys`. */
  readonly key: number
  readonly keyWithoutDisk: number
}

/** Interns the states of nodes. */
export class Nodes {
  private readonly parts = new PairMap<NodePart>()
  /** By id. */
  readonly all: readonly NodePart[] = this.parts.values
  private readonly visibles = new PairMap<VisibleNode>()
  private readonly store: ObjectStore
  private readonly keys: PartKeys
  private readonly renamings: readonly Renaming[]
  private readonly hashers: readonly Hasher[]

  constructor(store: ObjectStore, keys: PartKeys, renamings: readonly Renaming[]) {
    this.store = store
    this.keys = keys
    this.renamings = renamings
    this.hashers = renamings.map(({ reading }) => new Hasher(reading))
  }

  /** The cell's `state` must be in the store. */
  intern(cell: Cell): NodePart {
    const visible = this.internVisible(cell)
    const disk = join(diskFingerprint(cell.disk))
    const timers = cell.timers.map(({ key }) => key)
    const backlog = cell.backlog.map((output) => (output.kind === 'send' ? output.envelope.id : JSON.stringify(output)))
    const counters = [visible.id, cell.ended, cell.fired, cell.drawn, timers.length]
    const { a, b } = this.store.identify([...counters, disk.a, disk.b, ...timers, ...backlog])
    const known = this.parts.get(a, b)
    if (known !== undefined) return known

    const prints = visible.prints.map((print, renaming) => join([print, this.hashHidden(cell, renaming)]))
    const key = this.keys.add(prints.map((print) => join([print, disk])))
    return this.parts.add(a, b, { id: this.parts.size, cell, visible, key, keyWithoutDisk: this.keys.add(prints) })
  }

  private internVisible({ id, role, up, incarnation, exitReason, state }: Cell): VisibleNode {
    const identity = this.store.identify([id, up, incarnation, exitReason, state])
    const known = this.visibles.get(identity.a, identity.b)
    if (known !== undefined) return known
    return this.visibles.add(identity.a, identity.b, {
      id: this.visibles.size,
      view: { id, role, up, incarnation, exitReason, state },
      identity,
      prints: this.hashers.map((hasher) => hasher.of(up, incarnation, exitReason, state)),
    })
  }

  /** Hashes what properties cannot see, except for the disk. */
  private hashHidden({ index, fired, drawn, timers, backlog }: Cell, renaming: number): Fingerprint {
    const hasher = this.hashers[renaming]!
    const armed = new FingerprintSum()
    for (const { timer } of timers) armed.add(hasher.of(timer))
    const waiting = backlog.map((output) =>
      output.kind === 'send' ? output.envelope.prints[renaming]! : hasher.of(output.kind),
    )
    const place = this.renamings[renaming]!.places[index]
    return join([hasher.of(place, fired, drawn), armed.value, ...waiting])
  }
}
