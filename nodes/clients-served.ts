import type { History, Operation } from '../checks/history.ts'
import { type ClusterView, eventually, type EventuallyProperty } from '../checks/property.ts'
import type { Millis } from '../sim/machine/machine.ts'

export interface ServiceInTheCalm {
  readonly calmAtMs: Millis
  /** How long the system may need to come to rest once all is well. */
  readonly settlesWithinMs: Millis
  /** How long a client is given then. */
  readonly answersWithinMs: Millis
  /** True for what clients ask of the system; changes of its members are another matter. */
  readonly isAsked: (input: unknown) => boolean
  /** False for what the system, though it serves others, cannot do without the nodes that are lost for good. */
  readonly isPossible?: (input: unknown, view: ClusterView) => boolean
  /** Such as `reads` and `writes`: each kind is owed its own service, or those that are served would hide the others. */
  readonly kindOf?: (input: unknown) => string
  readonly word: 'operations' | 'requests'
}

/** A connection whose handshake the storm has held up may be back only so long after the last fault. */
export const STREAMS_BACK_WITHIN_MS = 4_000

/** A simulated network loses messages in the calm too: there fewer than these may all fail by chance. */
const FEWEST_IN_SIMULATION = 3
/** Where others are served meanwhile it takes more to tell neglect from bad luck. */
const FEWEST_OF_A_KIND = 8

/**
 * Whoever asks in the calm is served: something ends ok, and clients do not then ask in vain up to the end, for longer
 * than the system may need to come to rest or to answer. Nothing is missing where nobody has asked for long enough; so it
 * holds when the calm begins, and is judged at its end.
 */
export function clientsServedIn(service: ServiceInTheCalm): EventuallyProperty {
  const check: EventuallyProperty['check'] = (view, history) => {
    const { unserved, wasServed } = sinceLastServed(service, history)
    const owed = possible(service, unserved, view)
    if (!wasServed) return neverServed(service, owed, view)
    // A real computer may stall at any time, also in the calm.
    return isReal(view) ? undefined : (stoppedAgain(service, owed) ?? neglected(service, history, view))
  }
  return eventually('clients are served in the calm', check, { atEnd: true, clientVisible: true })
}

/** What clients have asked in the calm since they last did so with success, the latest first. */
function sinceLastServed(
  { calmAtMs, isAsked }: ServiceInTheCalm,
  history: History,
): { readonly unserved: History; readonly wasServed: boolean } {
  const unserved: Operation[] = []
  for (let place = history.length - 1; place >= 0; place--) {
    const operation = history[place]!
    if (operation.invokedAtMs < calmAtMs) break
    if (!isAsked(operation.input)) continue
    if (operation.outcome === 'ok') return { unserved, wasServed: true }
    unserved.push(operation)
  }
  return { unserved, wasServed: false }
}

function neverServed(service: ServiceInTheCalm, owed: History, view: ClusterView): string | undefined {
  const { calmAtMs, settlesWithinMs, answersWithinMs, word } = service
  const isOverdue = owed.some(
    ({ invokedAtMs }) => invokedAtMs >= calmAtMs + settlesWithinMs && invokedAtMs <= view.nowMs - answersWithinMs,
  )
  if (!isOverdue || owed.length < (isReal(view) ? 1 : FEWEST_IN_SIMULATION)) return undefined
  return `${owed.length} ${word} began in the calm and none has ended ok`
}

function stoppedAgain(service: ServiceInTheCalm, owed: History): string | undefined {
  return goesOnInVain(service, owed, FEWEST_IN_SIMULATION)
    ? `clients were served in the calm, and then none of ${owed.length} ${service.word} has ended ok`
    : undefined
}

function neglected(service: ServiceInTheCalm, history: History, view: ClusterView): string | undefined {
  const { isAsked, kindOf } = service
  if (kindOf === undefined) return undefined
  const inTheCalm = history.filter(({ invokedAtMs, input }) => invokedAtMs >= service.calmAtMs && isAsked(input))
  for (const kind of new Set(inTheCalm.map(({ input }) => kindOf(input)))) {
    const ofKind = inTheCalm.filter(({ input }) => kindOf(input) === kind)
    const owed = possible(service, sinceLastServed(service, ofKind).unserved, view)
    if (goesOnInVain(service, owed, FEWEST_OF_A_KIND))
      return `others are served in the calm, but none of the last ${owed.length} ${kind} has ended ok`
  }
  return undefined
}

function possible({ isPossible }: ServiceInTheCalm, unserved: History, view: ClusterView): History {
  return unserved.filter(({ input }) => isPossible?.(input, view) ?? true)
}

function goesOnInVain({ settlesWithinMs, answersWithinMs }: ServiceInTheCalm, owed: History, fewest: number): boolean {
  if (owed.length < fewest) return false
  return owed[0]!.invokedAtMs - owed.at(-1)!.invokedAtMs >= Math.max(settlesWithinMs, answersWithinMs)
}

/** Of real processes only the history is seen, and no node. */
function isReal({ nodes }: ClusterView): boolean {
  return nodes.length === 0
}
