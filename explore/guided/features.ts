import type { ClusterView, NodeView } from '../../checks/property.ts'
import { mix, mixText } from '../../sim/random/mix.ts'
import type { Scenario } from '../scenario/scenario.ts'

type Abstraction = Scenario['abstraction']

/**
 * The coverage of a run for guided search. At each trace note, it hashes the note with the previous one, and with the
 * scenario's `abstraction` of the cluster state. Notes are rare, so this is cheap.
 */
export class Features {
  private readonly seen = new Set<number>()
  private readonly abstraction: Abstraction
  private lastNote = 0
  private lastNode = ''

  constructor(abstraction: Abstraction) {
    this.abstraction = abstraction
  }

  noted(view: ClusterView, node: NodeView, note: string): void {
    const key = mixText(0, note)
    const pair = mix(mix(key, this.lastNote), node.id === this.lastNode ? 1 : 0)
    this.seen.add(pair)
    for (const aspect of this.abstraction?.(view, node) ?? []) this.seen.add(mix(key, aspect))
    this.lastNote = key
    this.lastNode = node.id
  }

  get all(): readonly number[] {
    return [...this.seen].sort((a, b) => a - b)
  }
}
