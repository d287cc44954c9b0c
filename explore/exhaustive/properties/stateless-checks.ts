import type { AlwaysProperty, ClusterView, NodeView, SometimesProperty } from '../../../checks/property.ts'
import { sentenceOf } from '../../run/asked.ts'
import type { Parts, Row } from '../parts/parts.ts'
import type { Views } from './views.ts'

/** At 8 bytes each, the cache fits into a processor's second-level cache. */
const CACHE_SLOTS = 1 << 16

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
  private readonly invariants: readonly AlwaysProperty[]
  private readonly passed = new Int32Array(2 * CACHE_SLOTS)
  private readonly parts: Parts
  private readonly views: Views

  constructor(invariants: readonly AlwaysProperty[], goals: readonly SometimesProperty[], parts: Parts, views: Views) {
    this.invariants = invariants
    this.unseen = [...goals]
    this.parts = parts
    this.views = views
  }

  /** Checks a state after a step of the node at `changed`. */
  check(row: Row, changed: number): BrokenInvariant | undefined {
    if (this.invariants.length === 0 && this.unseen.length === 0) return undefined
    const { nodes, names } = this.parts
    let a = changed
    let b = 0
    for (let place = 0; place < names.length; place++) {
      const { identity } = nodes.all[row[place]!]!.visible
      a = (a + identity.a) | 0
      b = (b + identity.b) | 0
    }
    const offset = 2 * (a & (CACHE_SLOTS - 1))
    if (this.passed[offset] === a && this.passed[offset + 1] === b) return undefined
    const broken = this.evaluateAll(this.views.show(row), nodes.all[row[changed]!]!.visible.view)
    if (broken !== undefined) return broken
    this.passed[offset] = a
    this.passed[offset + 1] = b
    return undefined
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
