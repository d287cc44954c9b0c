import type { BoundedProperty } from './bounded.ts'
import type { History } from './history.ts'
import type { Repair, Verdict, Violation } from './verdict.ts'
import type { FollowUp } from './follow-up.ts'

/** A read-only view of the cluster at one point in time. */
export interface ClusterView {
  readonly nowMs: number
  readonly nodes: readonly NodeView[]
  node(id: string): NodeView | undefined
  /** Present in simulated runs; absent in model checking and on real clusters. */
  readonly truth?: GroundTruth | undefined
}

/** What only the simulator knows. Use it to check what nodes believe, such as the output of a failure detector. */
export interface GroundTruth {
  /** Time since the recovery phase began; negative during the fault phase. */
  recoveryMs(): number
  /** Whether messages can pass from one node to the other now. Either node may be down. */
  isLinkOpen(from: string, to: string): boolean
  /** The longest that a request, one disk sync and the reply take without faults. Ignores zones and bandwidth. */
  maxRoundTripMs(): number
  /** The node's monotonic clock, which its machine reads as `ctx.now`. */
  clockMs(node: string): number
  /** In an `always` property: what the changed node has just received. Undefined after a timer or a start. */
  received(): Received | undefined
}

/** A message from a peer, or a change in the status of the connection to it. */
export interface Received {
  readonly from: string
  readonly message?: { readonly type: string }
  readonly connection?: 'up' | 'down'
}

export interface NodeView {
  readonly id: string
  /** The node's role in the scenario, such as `server` or `client`. */
  readonly role: string
  readonly up: boolean
  /** How many times the node has started. */
  readonly incarnation: number
  /** The node's state, or undefined while it is down. */
  readonly state: unknown
  /** The reason that the node gave, if it exited gracefully. */
  readonly exitReason?: string | undefined
  /** In a simulated run: the exit code of a Node.js program that has exited and is still down. */
  readonly exitCode?: number | undefined
  /** True if a disk fault lost, corrupted or rolled back synced data. */
  readonly diskHarmed?: boolean
  /** In a simulated run: the lines that a Node.js program has printed, across restarts. */
  readonly output?: readonly string[]
  /** In a simulated run: the contents of a file on the node's disk, or undefined if there is none. */
  readBytes?(path: string): Uint8Array | undefined
}

/**
 * A cheap test of whether an event changed anything that a group of properties depends on, so that they can be skipped
 * for most events.
 */
export interface Gate<Memory = any, Opened extends boolean | number = boolean> {
  /** An outer gate. This gate is evaluated only when the outer one opens. */
  readonly within?: AnyGate
  /** True if the properties may not hold while the gate is closed. Model checking has no gates, so it leaves them out. */
  readonly isPrecondition?: boolean
  /** Creates the gate's state for a run. It must be plain data. */
  readonly memory: () => Memory
  /**
   * Return false only if every gated property would give the same result as last time for this node. To say which
   * aspects changed, return a bit mask; true means all.
   */
  readonly opens: (memory: Memory, changed: NodeView, view: ClusterView) => Opened
}

/** A gate that returns a boolean or a bit mask. */
export type AnyGate = Gate<any, boolean | number>

/** Every bit is set. */
export const ALL_ASPECTS = -1

/**
 * An invariant, checked after every event that a node handles. `check` returns an error message, or undefined if it
 * holds.
 */
export interface AlwaysProperty<Memory = any> {
  readonly kind: 'always'
  readonly name: string
  readonly gate?: AnyGate
  /** The bits of the gate's mask that this property depends on. Default: all. */
  readonly aspects?: number
  /** Creates the state that the property keeps between checks in one run. It must be plain data. */
  readonly memory: () => Memory
  /**
   * Set this if the check reads only the changed node and keeps separate state for each node. Model checking can then
   * apply partial-order reduction.
   */
  readonly nodeByNode?: boolean
  /**
   * Marks the invariant as a rule of this implementation rather than a safety property: another correct implementation
   * might break it. A violation still fails the run and has the same fingerprint, but reports show the label.
   */
  readonly implementationRule?: boolean
  readonly check: (view: ClusterView, memory: Memory, changed: NodeView) => string | undefined
}

/** A liveness property. It is checked repeatedly during the recovery phase until it holds. */
export interface EventuallyProperty<Memory = any> {
  readonly kind: 'eventually'
  readonly name: string
  /** Creates the state that the property keeps between checks in one run. It must be plain data. */
  readonly memory?: () => Memory
  /** True if clients can observe a violation without inspecting the nodes. */
  readonly clientVisible?: boolean
  /**
   * Whether the property must still hold at the end of the run. Work in flight then may finish within the scenario's
   * `maxRecoveryMs`. With `false`, one moment during the recovery is enough. Default: true.
   */
  readonly atEnd?: boolean
  /**
   * Returns a message while `check` holds only for lack of evidence, such as too few failures to rule out chance. The
   * recovery is then extended. A run that is still undecided after `maxRecoveryMs` is UNKNOWN.
   */
  readonly undecided?: (view: ClusterView, history: History) => string | undefined
  /** Returns undefined if the property holds, or a message that says what is still missing. */
  readonly check: (view: ClusterView, history: History, memory: Memory) => string | undefined
}

/**
 * A coverage property: a condition that at least one run of a sweep should reach. It is evaluated after every event.
 */
export interface SometimesProperty<Memory = any> {
  readonly kind: 'sometimes'
  readonly name: string
  readonly gate?: AnyGate
  /** The bits of the gate's mask that this property depends on. Default: all. */
  readonly aspects?: number
  readonly memory: () => Memory
  readonly check: (view: ClusterView, memory: Memory, changed: NodeView) => boolean
}

/** A property that checks the history when the run ends. */
export interface HistoryProperty {
  readonly kind: 'history'
  readonly name: string
  /** True if every prefix of a valid history is valid, so that incomplete histories can be checked. */
  readonly prefixClosed?: boolean
  /** True if the check reads only the history and no node state. */
  readonly clientVisible?: boolean
  /** Selects the operations that the check depends on. A sweep that has none of them is UNKNOWN. */
  readonly concerns?: ((input: unknown) => boolean) | undefined
  /** A sentence for reports on how to read the results of operations. */
  readonly legend?: string | undefined
  /** Lists the single changes that would remove a violation, for reports. */
  readonly findRepairs?: (history: History, violation: Violation) => readonly Repair[]
  /** Lets the simulator add the final reads that the check needs. */
  readonly followUp?: FollowUp | undefined
  readonly check: (history: History, view: ClusterView) => Verdict
}

export type Property = AlwaysProperty | EventuallyProperty | SometimesProperty | HistoryProperty | BoundedProperty

/** Creates an invariant. `check` runs after every event and returns an error message, or undefined if it holds. */
export function always<Memory = undefined>(
  name: string,
  check: (view: ClusterView, memory: Memory, changed: NodeView) => string | undefined,
  memory?: () => Memory,
  options: Pick<AlwaysProperty, 'nodeByNode' | 'implementationRule'> = {},
): AlwaysProperty<Memory> {
  return { kind: 'always', name, check, memory: memory ?? (() => undefined as Memory), ...options }
}

/** Creates a liveness property. After the faults end, `check` returns what is still missing, or undefined once it holds. */
export function eventually<Memory = undefined>(
  name: string,
  check: (view: ClusterView, history: History, memory: Memory) => string | undefined,
  options: Pick<EventuallyProperty<Memory>, 'atEnd' | 'clientVisible' | 'memory' | 'undecided'> = {},
): EventuallyProperty<Memory> {
  return { kind: 'eventually', name, check, ...options }
}

/** Creates a coverage property. `check` should return true at least once in a sweep. */
export function sometimes<Memory = undefined>(
  name: string,
  check: (view: ClusterView, memory: Memory, changed: NodeView) => boolean,
  memory?: () => Memory,
): SometimesProperty<Memory> {
  return { kind: 'sometimes', name, check, memory: memory ?? (() => undefined as Memory) }
}

/**
 * Returns copies of the properties that are evaluated only when the gate opens, optionally only for the bits in
 * `aspects`.
 */
export function behind<Asked extends AlwaysProperty | SometimesProperty>(
  gate: AnyGate,
  properties: readonly Asked[],
  aspects = ALL_ASPECTS,
): readonly Asked[] {
  return properties.map((property) => ({ ...property, gate, aspects }))
}

/** A violation found in a history. */
export interface Breach {
  /** A one-sentence description. */
  readonly summary: string
  /** The ids of the conflicting operations. Messages can refer to them as T1, T2 and so on, in this order. */
  readonly operations?: readonly number[]
  /** The explanation, one sentence per step. */
  readonly because?: readonly string[]
  /** What should have been found and what was found. Reports show them side by side. */
  readonly expected?: string
  readonly actual?: string
}

/** Creates a property that checks the history and the final state of the nodes when the run ends. */
export function afterwards(
  name: string,
  check: (history: History, view: ClusterView) => Breach | undefined,
): HistoryProperty {
  return checkedAtEnd(name, check, {})
}

function checkedAtEnd(
  name: string,
  check: (history: History, view: ClusterView) => Breach | undefined,
  marks: { readonly isInHistory?: boolean },
): HistoryProperty {
  return {
    kind: 'history',
    name,
    check: (history, view) => {
      const breach = check(history, view)
      if (breach === undefined) return { verdict: 'ok', steps: history.length }
      // Pass on an invalid result, such as a promise, so that the caller rejects it with a proper error.
      if (typeof breach?.summary !== 'string') return breach as unknown as Verdict
      const { summary, operations = [], because = [], expected, actual } = breach
      const comparison =
        expected === undefined && actual === undefined ? {} : { expected: String(expected), actual: String(actual) }
      const violation = { property: name, shape: 'in the end', summary, because, operations, atMs: view.nowMs }
      return { verdict: 'violated', steps: history.length, violations: [{ ...violation, ...comparison, ...marks }] }
    },
  }
}

/** Creates a property that checks only the history when the run ends. It also works on real clusters. */
export function inHistory(name: string, check: (history: History) => Breach | undefined): HistoryProperty {
  return { ...checkedAtEnd(name, (history) => check(history), { isInHistory: true }), clientVisible: true }
}
