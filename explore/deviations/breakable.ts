/** Finds the properties that a workload cannot violate, by showing them histories with wrong results. */
import type { History, Operation } from '../../checks/history.ts'
import type { ClusterView, EventuallyProperty, HistoryProperty, Property } from '../../checks/property.ts'

/** Each operation gets at most this many wrong results, since a large result has very many. */
const MAX_WRONG_OUTPUTS = 24
const WRONG_TEXT = 'a wrong value'

export const NOTHING_BREAKABLE =
  'nothing was checked: no result of these operations can violate a property; give a workload with a read'

/**
 * Whether a property that accepts all wrong results is known to accept any. That holds for the checkers of a model. A
 * check that is written by hand may look for one particular value, which Petrel has not tried.
 */
export function isDecisive(property: Property): boolean {
  return property.kind === 'history' && property.prefixClosed === true
}

/** A view of a run whose nodes cannot be inspected. */
export const NO_NODES: ClusterView = { nowMs: 0, nodes: [], node: () => undefined }

/** The names of the properties that a run with these operations could violate. */
export function listBreakable(properties: readonly Property[], history: History, view: ClusterView): readonly string[] {
  const canFail = (property: Property): boolean =>
    property.kind === 'always' ||
    ((property.kind === 'history' || property.kind === 'eventually') && isBreakable(property, history, view))
  return properties.filter(canFail).map(({ name }) => name)
}

/** False if the property reads no node, and accepts the history whatever its results are. */
export function isBreakable(
  property: HistoryProperty | EventuallyProperty,
  history: History,
  view: ClusterView,
): boolean {
  let hasReadNodes = false
  const observed = new Proxy(view, {
    get: (target, field: keyof ClusterView) => {
      hasReadNodes ||= field === 'nodes' || field === 'node'
      return target[field]
    },
  })
  if (rejects(property, history, observed) || hasReadNodes) return true
  return listWrongHistories(history).some((wrong) => rejects(property, wrong, view))
}

/** Whether a property finds a violation in a history that Petrel has made up. */
export function rejects(property: HistoryProperty | EventuallyProperty, history: History, view: ClusterView): boolean {
  try {
    if (property.kind === 'history') return property.check(history, view).verdict === 'violated'
    return property.check(view, history, property.memory?.()) !== undefined
  } catch {
    // No run has had this history. One that had it would fail, since an error in a property is a violation.
    return true
  }
}

function listWrongHistories(history: History): readonly History[] {
  const replacing = (operation: Operation, change: Partial<Operation>): History =>
    history.map((one) => (one === operation ? { ...one, ...change } : one))
  const unanswered = { outcome: 'info', output: undefined, returnedAtMs: Infinity, returnedAtEvent: undefined } as const
  const outputs = history.map(({ output }) => output)
  return history.flatMap((operation) => {
    const wrongOutputs = [...outputs, ...listChanges(operation.output)].slice(0, MAX_WRONG_OUTPUTS)
    const otherEnds = [unanswered, { outcome: operation.outcome === 'ok' ? 'fail' : 'ok' } as const]
    return [...wrongOutputs.map((output) => ({ output })), ...otherEnds].map((change) => replacing(operation, change))
  })
}

/** Values of the same shape that differ in one place. */
function listChanges(value: unknown): readonly unknown[] {
  if (typeof value === 'number') return [value + 1, value - 1, Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER]
  if (typeof value === 'boolean') return [!value]
  if (typeof value !== 'object' || value === null) return [WRONG_TEXT]
  if (Array.isArray(value)) {
    const changed = value.flatMap((item, index) =>
      listChanges(item).map((other) => value.map((one, place) => (place === index ? other : one))),
    )
    return [value.slice(1), [...value, value[0] ?? WRONG_TEXT], ...changed]
  }
  if (value instanceof Set) return [new Set(), new Set([...value, WRONG_TEXT])]
  if (value instanceof Map) return [new Map()]
  if (value instanceof Uint8Array) return [Uint8Array.of(...value, 0)]
  return Object.entries(value).flatMap(([field, item]) =>
    listChanges(item).map((other) => ({ ...value, [field]: other })),
  )
}
