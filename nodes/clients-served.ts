import type { History, Operation } from '../checks/history.ts'
import { type ClusterView, eventually, type EventuallyProperty } from '../checks/property.ts'
import type { Millis } from '../sim/machine/machine.ts'

export interface ServiceInTheCalm {
  readonly calmAtMs: Millis
  /** The time allowed for the system to recover after the faults end. */
  readonly settlesWithinMs: Millis
  /** The time allowed for a request after that. */
  readonly answersWithinMs: Millis
  /** Selects the operations that must be served, excluding for example membership changes. */
  readonly isAsked: (input: unknown) => boolean
  /** Returns false for an operation that cannot succeed because nodes were permanently lost. */
  readonly isPossible?: (input: unknown, view: ClusterView) => boolean
  /**
   * Classifies operations, such as `reads` and `writes`, so that successes of one kind do not hide failures of another.
   */
  readonly kindOf?: (input: unknown) => string
  readonly word: 'operations' | 'requests'
}

/** A connection whose handshake was delayed by faults can take this long to recover after the last fault. */
export const STREAMS_BACK_WITHIN_MS = 4_000

/** The simulated network also loses messages after the faults end, so fewer failures than this can be chance. */
const MIN_SIMULATED_FAILURES = 3
/** If a kind of operation has succeeded before and other kinds still do, more failures are needed to rule out chance. */
const MIN_FAILURES_PER_KIND = 8
/** Clients that start nothing for this many response times have run out of operations. */
const IDLE_AFTER_ANSWERS = 2

/**
 * Clients are served in the recovery phase (the calm): some operation succeeds, and the run does not end with a streak
 * of failures longer than the allowed recovery or response time. A shorter streak leaves the property undecided
 * for as long as clients keep trying.
 */
export function clientsServedIn(service: ServiceInTheCalm): EventuallyProperty {
  const check: EventuallyProperty['check'] = (view, history) => {
    const { unserved, wasServed } = sinceLastServed(service, history)
    const failed = possible(service, unserved, view)
    if (!wasServed) return neverServed(service, failed, view)
    // A real host can stall at any time, so skip the stricter checks there.
    return isReal(view) ? undefined : (stoppedAgain(service, failed) ?? starvedKind(service, history, view))
  }
  const undecided: EventuallyProperty['undecided'] = (view, history) => describeDoubt(service, history, view)
  return eventually('clients are served in the calm', check, { clientVisible: true, undecided })
}

/** Names a kind of operation whose latest attempts have not succeeded, if a longer run can show more. */
function describeDoubt(service: ServiceInTheCalm, history: History, view: ClusterView): string | undefined {
  const { calmAtMs, answersWithinMs, isAsked, kindOf, isPossible } = service
  const lastInvokedAtMs = history.at(-1)?.invokedAtMs ?? 0
  const areClientsTrying = view.nowMs - lastInvokedAtMs <= IDLE_AFTER_ANSWERS * answersWithinMs
  const servedKinds = new Set<string>()
  const awaitedKinds = new Set<string>()
  for (let index = history.length - 1; index >= 0; index--) {
    const { input, outcome, invokedAtMs, returnedAtEvent, reason } = history[index]!
    const isPending = returnedAtEvent === undefined && reason === undefined
    if ((invokedAtMs < calmAtMs && !isPending) || !isAsked(input)) continue
    const kind = kindOf?.(input) ?? service.word
    if (outcome === 'ok') servedKinds.add(kind)
    if (servedKinds.has(kind) || isPossible?.(input, view) === false) continue
    if (isPending && view.nowMs - invokedAtMs <= answersWithinMs) awaitedKinds.add(kind)
    else if (isPending || areClientsTrying) return `the latest ${kind} have not succeeded`
  }
  const unserved = [...awaitedKinds].find((kind) => !servedKinds.has(kind))
  return unserved === undefined ? undefined : `no ${unserved} have succeeded since the faults ended`
}

/** Returns the recovery phase's operations since the last successful one, newest first. */
function sinceLastServed(
  { calmAtMs, isAsked }: ServiceInTheCalm,
  history: History,
): { readonly unserved: History; readonly wasServed: boolean } {
  const unserved: Operation[] = []
  for (let i = history.length - 1; i >= 0; i--) {
    const operation = history[i]!
    if (operation.invokedAtMs < calmAtMs) break
    if (!isAsked(operation.input)) continue
    if (operation.outcome === 'ok') return { unserved, wasServed: true }
    unserved.push(operation)
  }
  return { unserved, wasServed: false }
}

function neverServed(service: ServiceInTheCalm, failed: History, view: ClusterView): string | undefined {
  const { calmAtMs, settlesWithinMs, answersWithinMs, word } = service
  const isOverdue = failed.some(
    ({ invokedAtMs }) => invokedAtMs >= calmAtMs + settlesWithinMs && invokedAtMs <= view.nowMs - answersWithinMs,
  )
  if (!isOverdue || failed.length < (isReal(view) ? 1 : MIN_SIMULATED_FAILURES)) return undefined
  return `${failed.length} ${word} began in the calm and none has ended ok`
}

function stoppedAgain(service: ServiceInTheCalm, failed: History): string | undefined {
  return isLastingFailure(service, failed, MIN_SIMULATED_FAILURES)
    ? `clients were served in the calm, and then none of ${failed.length} ${service.word} has ended ok`
    : undefined
}

function starvedKind(service: ServiceInTheCalm, history: History, view: ClusterView): string | undefined {
  const { isAsked, kindOf } = service
  if (kindOf === undefined) return undefined
  const duringRecovery = history.filter(({ invokedAtMs, input }) => invokedAtMs >= service.calmAtMs && isAsked(input))
  for (const kind of new Set(duringRecovery.map(({ input }) => kindOf(input)))) {
    const ofKind = duringRecovery.filter(({ input }) => kindOf(input) === kind)
    const { unserved, wasServed } = sinceLastServed(service, ofKind)
    const failed = possible(service, unserved, view)
    const isNeverServed = !wasServed && neverServed(service, failed, view) !== undefined
    if (isLastingFailure(service, failed, isNeverServed ? MIN_SIMULATED_FAILURES : MIN_FAILURES_PER_KIND))
      return `others are served in the calm, but none of the last ${failed.length} ${kind} has ended ok`
  }
  return undefined
}

function possible({ isPossible }: ServiceInTheCalm, unserved: History, view: ClusterView): History {
  return unserved.filter(({ input }) => isPossible?.(input, view) ?? true)
}

function isLastingFailure(
  { settlesWithinMs, answersWithinMs }: ServiceInTheCalm,
  failed: History,
  minFailures: number,
): boolean {
  if (failed.length < minFailures) return false
  return failed[0]!.invokedAtMs - failed.at(-1)!.invokedAtMs >= Math.max(settlesWithinMs, answersWithinMs)
}

/** A run on real processes has a history but no node states. */
function isReal({ nodes }: ClusterView): boolean {
  return nodes.length === 0
}
