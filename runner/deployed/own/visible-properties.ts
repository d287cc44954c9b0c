/** Restricts a scenario's properties to what the outside can see: the history, and the memory of the fakes. */
import {
  always,
  type AlwaysProperty,
  type ClusterView,
  type EventuallyProperty,
  type HistoryProperty,
  type NodeView,
  type Property,
} from '../../../checks/property.ts'
import type { Verdict } from '../../../checks/verdict.ts'
import { OUTSIDE_ROLE } from '../../../explore/scenario/system-scenario.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'

/** What the properties of one run share with its actors. */
export interface Onlooker {
  /** The memory of each fake, by its name. */
  readonly fakes: Map<NodeId, unknown>
  /** Hears of a property that has asked for more. */
  readonly leftOut: (property: string) => void
}

const INSIDE = Symbol('a property has looked inside a node')
const NOT_JUDGED: Verdict = { verdict: 'ok', steps: 0 }

function refuse(): never {
  throw INSIDE
}

/** Calls `check` with what the outside sees. Once it has asked for more, the result is always `ifLeftOut`. */
type Judge = <Result>(view: ClusterView, ifLeftOut: Result, check: (outside: ClusterView) => Result) => Result

/** `onlookerOf` gives the onlooker of the run that a view shows. */
export function visibleProperties(
  properties: readonly Property[],
  onlookerOf: (view: ClusterView) => Onlooker,
): readonly Property[] {
  return properties.flatMap((property): Property | readonly Property[] => {
    const judge = judgeOf(property.name, onlookerOf)
    if (property.kind === 'history') return visibleHistory(property, judge)
    if (property.kind === 'eventually') return visibleLiveness(property, judge)
    // A `sometimes` measures the reach of the machines' sweep, which has far more runs.
    return property.kind === 'always' ? visibleInvariant(property, judge) : []
  })
}

function judgeOf(property: string, onlookerOf: (view: ClusterView) => Onlooker): Judge {
  let isLeftOut = false
  return (view, ifLeftOut, check) => {
    if (isLeftOut) return ifLeftOut
    const onlooker = onlookerOf(view)
    try {
      return check(outsideView(view, onlooker))
    } catch (error) {
      if (error !== INSIDE) throw error
      isLeftOut = true
      onlooker.leftOut(property)
      return ifLeftOut
    }
  }
}

function visibleHistory(property: HistoryProperty, judge: Judge): HistoryProperty {
  return { ...property, check: (history, view) => judge(view, NOT_JUDGED, (seen) => property.check(history, seen)) }
}

function visibleLiveness(property: EventuallyProperty, judge: Judge): EventuallyProperty {
  const { check, undecided } = property
  return {
    ...property,
    check: (view, history, memory) => judge(view, undefined, (seen) => check(seen, history, memory)),
    undecided: (view, history) => judge(view, undefined, (seen) => undecided?.(seen, history)),
  }
}

function visibleInvariant({ name, memory, gate, check }: AlwaysProperty, judge: Judge): AlwaysProperty {
  const checkOutside = (seen: ClusterView, own: unknown, { id }: NodeView): string | undefined =>
    // A gate is a look at the state of the nodes.
    gate === undefined ? check(seen, own, seen.node(id)!) : refuse()
  return always(
    name,
    (view, own, changed) => judge(view, undefined, (seen) => checkOutside(seen, own, changed)),
    memory,
  )
}

/** The list of nodes cannot be read, since it has hosts and actors that the property does not expect. */
function outsideView(view: ClusterView, { fakes }: Onlooker): ClusterView {
  return {
    nowMs: view.nowMs,
    get nodes(): never {
      return refuse()
    },
    node: (id) => {
      const { role, up, incarnation } = view.node(id) ?? refuse()
      return {
        id,
        role,
        up,
        incarnation,
        get state(): unknown {
          return role === OUTSIDE_ROLE ? fakes.get(id) : refuse()
        },
        readBytes: refuse,
      }
    },
  }
}
