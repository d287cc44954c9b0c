import type { AlwaysProperty, AnyGate, Property, SometimesProperty } from '../../../checks/property.ts'
import type { Violation } from '../../../checks/verdict.ts'
import { isDecisive, NOTHING_BREAKABLE } from '../../deviations/breakable.ts'
import type { Parts, Row } from '../parts/parts.ts'
import type { Transition } from '../steps/node-stepper.ts'
import { violationOf } from '../steps/violation.ts'
import type { SmallSystem } from '../system.ts'
import { HistoryChecks } from './history-checks.ts'
import { StatefulInvariant } from './stateful-invariant.ts'
import { type BrokenInvariant, StatelessChecks } from './stateless-checks.ts'
import { Views } from './views.ts'

/**
 * Evaluates the properties that model checking supports: `always` (whose memory becomes part of the state),
 * prefix-closed history properties, client-visible ones on finished histories, and `sometimes` without memory. Others,
 * such as `eventually` and `afterwards`, need the end of a run.
 */
export class Watch {
  readonly views: Views
  readonly histories: HistoryChecks
  /** In the order of their columns. */
  readonly stateful: readonly StatefulInvariant[]
  private readonly stateless: StatelessChecks
  private readonly properties: readonly Property[]
  private readonly invariants: readonly AlwaysProperty[]
  private readonly goals: readonly SometimesProperty[]
  private readonly parts: Parts

  constructor({ properties, operations }: SmallSystem, parts: Parts) {
    this.properties = properties
    this.parts = parts
    this.views = new Views(parts)
    this.invariants = properties.filter((one) => one.kind === 'always').filter(({ gate }) => !hasPrecondition(gate))
    this.goals = properties
      .filter((one) => one.kind === 'sometimes')
      .filter((one) => !hasMemory(one) && !hasPrecondition(one.gate))
    const withoutMemory = this.invariants.filter((one) => !hasMemory(one))
    const ofHistories = properties.filter((one) => one.kind === 'history')
    this.stateful = this.invariants
      .filter(hasMemory)
      .map((one, index) => new StatefulInvariant(one, index, parts, this.views))
    this.stateless = new StatelessChecks(withoutMemory, this.goals, parts, this.views)
    this.histories = new HistoryChecks(ofHistories, operations, this.views)
  }

  /** Evaluates the invariants after a step, and updates their memories in `row`. Returns the first that is violated. */
  observe(row: Row, transition: Transition): Violation | undefined {
    const place = transition.node.cell.index
    const stateful = this.checkStateful(row, transition)
    const stateless = this.stateless.check(row, place)
    if (stateful === undefined) return stateless && this.describe(stateless, place)
    const rankOf = ({ property }: BrokenInvariant): number => this.invariants.indexOf(property)
    const isStatelessFirst = stateless !== undefined && rankOf(stateless) < rankOf(stateful)
    return this.describe(isStatelessFirst ? stateless : stateful, place)
  }

  /** True if no property can tell a step that changes nothing from the step before it, which has passed. */
  get acceptsEveryIdleStep(): boolean {
    return this.stateful.length === 0 && !this.stateless.readsChangedNode
  }

  /** Whether a step that changes nothing is known to violate no invariant, and to change no memory. */
  acceptsIdleStep(row: Row, place: number): boolean {
    return this.stateful.length === 0 && this.stateless.check(row, place) === undefined
  }

  /**
   * Evaluates the stateless properties for every node, because partial-order reduction may skip the ordering in which
   * another node takes the last step.
   */
  observeEveryNode(row: Row): Violation | undefined {
    for (let place = 0; place < this.parts.names.length; place++) {
      const broken = this.stateless.check(row, place)
      if (broken !== undefined) return this.describe(broken, place)
    }
    return undefined
  }

  /** The names of the properties that are not supported, were never evaluated, or need `view.truth`. */
  listNotJudged(): readonly string[] {
    return this.properties.filter((property) => !this.isJudged(property)).map(({ name }) => name)
  }

  /** The names of the properties that were evaluated, but accept any result of the workload. */
  listUnbreakable(): readonly string[] {
    return this.findUnbreakable().map(({ name }) => name)
  }

  listNeverSeen(): readonly string[] {
    return this.stateless.unseen.filter((property) => this.isJudged(property)).map(({ name }) => name)
  }

  /** Returns a reason if there are properties, but none was judged. */
  explainEmptyPass(): string | undefined {
    if (this.properties.length === 0 || this.properties.some((property) => this.isJudged(property))) return undefined
    const unbreakable = this.findUnbreakable()
    if (unbreakable.length > 0) return unbreakable.every(isDecisive) ? NOTHING_BREAKABLE : undefined
    const [needsEnd] = this.histories.ofFinished
    if (needsEnd !== undefined)
      return `nothing was checked: "${needsEnd.name}" needs a finished history, but no path within these bounds answers every operation; raise --depth or --timeouts`
    if (this.histories.prefixClosed.length > 0)
      return 'nothing was checked: no operation that a property reads completed within these bounds; raise --depth, --timeouts or --operations'
    return 'nothing was checked: every property needs what only a simulated run has, such as its end or view.truth'
  }

  private findUnbreakable(): readonly Property[] {
    const { evaluated, judged } = this.histories
    return [...evaluated].filter((property) => !judged.has(property) && !this.views.needTruth.has(property))
  }

  private isJudged(property: Property): boolean {
    if (this.views.needTruth.has(property)) return false
    switch (property.kind) {
      case 'always':
        return this.invariants.includes(property)
      case 'sometimes':
        return this.goals.includes(property)
      case 'history':
        return this.histories.judged.has(property)
      case 'eventually':
      case 'bounded':
        return false
    }
  }

  private checkStateful(row: Row, transition: Transition): BrokenInvariant | undefined {
    for (let index = 0; index < this.stateful.length; index++) {
      const invariant = this.stateful[index]!
      const column = this.parts.columns.memories + index
      const result = invariant.check(invariant.memories[row[column]!]!, transition, row)
      if (result.kind === 'violated') return { property: invariant.property, summary: result.summary }
      row[column] = result.id
    }
    return undefined
  }

  private describe({ property, summary }: BrokenInvariant, place: number): Violation {
    return violationOf(property.name, summary, this.parts.names[place]!, property.implementationRule)
  }
}

function hasMemory(property: AlwaysProperty | SometimesProperty): boolean {
  return property.memory() !== undefined
}

function hasPrecondition(gate: AnyGate | undefined): boolean {
  return gate !== undefined && (gate.isPrecondition === true || hasPrecondition(gate.within))
}
