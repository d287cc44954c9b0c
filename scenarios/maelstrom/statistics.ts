import { actionOf, type History, type Operation } from '../../checks/history.ts'
import { counted } from '../../checks/plain.ts'
import { finding, judgementOf } from '../../checks/judges/finding.ts'
import { type ClusterView, eventually, type HistoryProperty, type Property } from '../../checks/property.ts'
import { COORDINATOR, type CoordinatorState } from '../../nodes/maelstrom/coordinator.ts'
import { isFinal } from './workloads/final-reads.ts'
import type { MaelstromSettings, Metrics, Workload } from './workloads/workload.ts'

function coordinatorIn(view: ClusterView): CoordinatorState | undefined {
  return view.node(COORDINATOR)?.state as CoordinatorState | undefined
}

/** Maelstrom's statistics of a run. Undefined if the run was cut short. */
export function metricsOf(
  workload: Workload,
  history: History,
  view: ClusterView,
  settings: MaelstromSettings,
): Metrics | undefined {
  const state = coordinatorIn(view)
  if (state?.phase !== 'finished' || history.length === 0) return undefined
  const notStarted = settings.operations - history.filter((operation) => !isFinal(operation)).length
  return {
    'ok-fraction': history.filter(({ outcome }) => outcome === 'ok').length / history.length,
    'server-msgs-per-op': state.serverMessages / history.length,
    ...workload.metrics?.(history),
    ...(notStarted > 0 && { 'operations-not-started': notStarted }),
  }
}

/** The checks that all workloads share. */
export function commonProperties(workload: Workload, settings: MaelstromSettings): readonly Property[] {
  const { availability, rate } = settings
  const bound = (metric: string, limit: number | undefined, side: 'above' | 'below'): readonly Property[] => {
    if (limit === undefined) return []
    const check = (history: History, view: ClusterView): string | undefined => {
      const value = metricsOf(workload, history, view, settings)?.[metric]
      if (value === undefined || (side === 'above' ? value <= limit : value >= limit)) return undefined
      return `${metric} is ${Number(value.toFixed(4))}, ${side} the limit of ${limit}`
    }
    return [statistic(metric, `${side} the limit`, check)]
  }
  return [
    testFinishes,
    ...(availability === 1 ? [totallyAvailable] : bound('ok-fraction', availability, 'below')),
    ...(rate === undefined ? [] : [everyTypeSucceeds]),
    ...bound('server-msgs-per-op', settings.maxMessagesPerOperation, 'above'),
    ...bound('stable-latency-median-ms', settings.maxMedianLatencyMs, 'above'),
    ...bound('stable-latency-max-ms', settings.maxLatencyMs, 'above'),
  ]
}

/** Extends a run whose set-up or requests were slow, so that its final reads still happen. */
const testFinishes = eventually('the test finishes', (view) => {
  const { phase } = coordinatorIn(view)!
  return phase === 'finished' ? undefined : `the ${phase} phase has not ended`
})

const totallyAvailable: HistoryProperty = {
  kind: 'history',
  name: 'total availability',
  clientVisible: true,
  check: (history) => {
    // Select by `reason` rather than outcome, to leave out operations that are still pending.
    const failed = history.filter(({ reason }) => reason !== undefined)
    const [first] = failed
    const found =
      first &&
      finding([first], () => ({
        shape: 'a request did not succeed',
        summary: `${failed.length} of ${counted(history.length, 'request')} did not succeed`,
        because: [`Every request must succeed, but T1 ended with "${first.reason}"`],
      }))
    return judgementOf('total availability', history.length, [found], [])
  },
}

const everyTypeSucceeds = statistic('every type of operation succeeds', 'never succeeded', (history) => {
  const typeOf = (operation: Operation): string => actionOf(operation) ?? 'txn'
  const succeeded = new Set(history.filter(({ outcome }) => outcome === 'ok').map(typeOf))
  const failed = history.find((operation) => !succeeded.has(typeOf(operation)))
  return failed && `no "${typeOf(failed)}" operation succeeded. The first ended with "${failed.reason}"`
})

function statistic(
  name: string,
  shape: string,
  check: (history: History, view: ClusterView) => string | undefined,
): HistoryProperty {
  return {
    kind: 'history',
    name,
    check: (history, view) => {
      const steps = history.length
      if (steps === 0) return { verdict: 'unknown', steps, reason: 'the clients sent no requests' }
      const summary = coordinatorIn(view)?.phase === 'finished' ? check(history, view) : undefined
      if (summary === undefined) return { verdict: 'ok', steps }
      const violation = { property: name, shape, summary, because: [], operations: [], atMs: view.nowMs }
      return { verdict: 'violated', steps, violations: [{ ...violation, wholeRun: true }] }
    },
  }
}
