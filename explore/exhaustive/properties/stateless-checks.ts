import type { AlwaysProperty, ClusterView, NodeView, SometimesProperty } from '../../../checks/property.ts'
import { sentenceOf } from '../../run/asked.ts'
import type { Parts, Row } from '../parts/parts.ts'
import { mayReadArgument } from './arguments.ts'
import type { Views } from './views.ts'

/** At 8 bytes each, the cache fits into a processor's second-level cache. */
const CACHE_SLOTS = 1 << 16
/** The index of `changed` among the arguments of a check. */
const CHANGED_ARGUMENT = 2

export interface BrokenInvariant {
  readonly property: AlwaysProperty
  readonly summary: string
}

/**
 * Evaluates the `always` and `sometimes` properties that have no memory. They usually read every node, so a complete
 * cache would be as large as the search. Only the combinations of nodes that have passed recently are remembered.
 */
export class StatelessChecks {
  /** The `sometimes` properties that have not held yet. */
  readonly unseen: SometimesProperty[]
  /** Whether a property may ask which node has changed. If none does, equal states of the nodes get equal verdicts. */
  readonly readsChangedNode: boolean
  private readonly invariants: readonly AlwaysProperty[]
  private readonly passed = new Int32Array(2 * CACHE_SLOTS)
  /** The sum of the identities of the nodes in `summedNodes`. */
  private readonly sum = new Int32Array(2)
  private readonly summedNodes: Int32Array
  private readonly parts: Parts
  private readonly views: Views

  constructor(invariants: readonly AlwaysProperty[], goals: readonly SometimesProperty[], parts: Parts, views: Views) {
    this.invariants = invariants
    this.unseen = [...goals]
    this.readsChangedNode = [...invariants, ...goals].some(({ check }) => mayReadArgument(check, CHANGED_ARGUMENT))
    this.summedNodes = new Int32Array(parts.names.length).fill(-1)
    this.parts = parts
    this.views = views
  }

  /** Checks a state after a step of the node at `changed`. */
  check(row: Row, changed: number): BrokenInvariant | undefined {
    if (this.invariants.length === 0 && this.unseen.length === 0) return undefined
    const { nodes } = this.parts
    this.updateSum(row)
    const a = (this.sum[0]! + (this.readsChangedNode ? changed : 0)) | 0
    const b = this.sum[1]!
    const offset = 2 * (a & (CACHE_SLOTS - 1))
    if (this.passed[offset] === a && this.passed[offset + 1] === b) return undefined
    const broken = this.evaluateAll(this.views.show(row), nodes.all[row[changed]!]!.visible.view)
    if (broken !== undefined) return broken
    this.passed[offset] = a
    this.passed[offset + 1] = b
    return undefined
  }

  private updateSum(row: Row): void {
    const { sum, summedNodes } = this
    const { all } = this.parts.nodes
    for (let place = 0; place < summedNodes.length; place++) {
      const before = summedNodes[place]!
      if (before === row[place]) continue
      const removed = before < 0 ? { a: 0, b: 0 } : all[before]!.visible.identity
      const added = all[row[place]!]!.visible.identity
      sum[0] = (sum[0]! - removed.a + added.a) | 0
      sum[1] = (sum[1]! - removed.b + added.b) | 0
      summedNodes[place] = row[place]!
    }
  }

  private evaluateAll(view: ClusterView, changed: NodeView): BrokenInvariant | undefined {
    for (const property of this.invariants) {
      const answer = this.evaluate(property, view, changed)
      if (answer !== undefined) return { property, summary: sentenceOf(property.name, answer) }
    }
    for (let index = this.unseen.length - 1; index >= 0; index--) {
      if (this.evaluate(this.unseen[index]!, view, changed)) this.unseen.splice(index, 1)
    }
    return undefined
  }

  private evaluate(property: AlwaysProperty | SometimesProperty, view: ClusterView, changed: NodeView): unknown {
    this.views.reader = property
    try {
      return property.check(view, undefined, changed)
    } catch (error) {
      return this.views.excuseMissingTruth(property, error)
    }
  }
}
