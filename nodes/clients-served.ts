import type { History } from '../checks/history.ts'
import { eventually, type EventuallyProperty } from '../checks/property.ts'
import type { Millis } from '../sim/machine/machine.ts'

export interface ServiceInTheCalm {
  readonly calmAtMs: Millis
  /** How long the system may need to come to rest once all is well. */
  readonly settlesWithinMs: Millis
  /** How long a client is given then. */
  readonly answersWithinMs: Millis
  /** True for what clients ask of the system; changes of its members are another matter. */
  readonly isAsked: (input: unknown) => boolean
  readonly word: 'operations' | 'requests'
}

/** A connection whose handshake the storm has held up may be back only so long after the last fault. */
export const STREAMS_BACK_WITHIN_MS = 4_000

/** A simulated network loses messages in the calm too: there fewer than these may all fail by chance. */
const FEWEST_IN_SIMULATION = 3

/**
 * Whoever asks in the calm is served: something ends ok, and clients do not then ask in vain up to the end, for longer
 * than the system may need to come to rest or to answer. Nothing is missing where nobody has asked for long enough; so it
 * holds when the calm begins, and is judged at its end.
 */
export function clientsServedIn(service: ServiceInTheCalm): EventuallyProperty {
  const { calmAtMs, settlesWithinMs, answersWithinMs, word } = service
  const check: EventuallyProperty['check'] = (view, history) => {
    const { askedAtMs, wasServed } = sinceLastServed(service, history)
    const asked = askedAtMs.length
    // Of real processes only the history is seen, and no node.
    const isReal = view.nodes.length === 0
    if (asked < (isReal ? 1 : FEWEST_IN_SIMULATION)) return undefined
    if (wasServed) {
      // A real computer may stall at any time, also in the calm.
      const hasStopped = !isReal && askedAtMs[0]! - askedAtMs.at(-1)! >= Math.max(settlesWithinMs, answersWithinMs)
      return hasStopped ? `clients were served in the calm, and then none of ${asked} ${word} has ended ok` : undefined
    }
    const isOverdue = (atMs: Millis): boolean =>
      atMs >= calmAtMs + settlesWithinMs && atMs <= view.nowMs - answersWithinMs
    return askedAtMs.some(isOverdue) ? `${asked} ${word} began in the calm and none has ended ok` : undefined
  }
  return eventually('clients are served in the calm', check, { atEnd: true, clientVisible: true })
}

/** When clients have asked in the calm since they last did so with success, the latest first. */
function sinceLastServed(
  { calmAtMs, isAsked }: ServiceInTheCalm,
  history: History,
): { readonly askedAtMs: readonly Millis[]; readonly wasServed: boolean } {
  const askedAtMs: Millis[] = []
  for (let place = history.length - 1; place >= 0; place--) {
    const { invokedAtMs, outcome, input } = history[place]!
    if (invokedAtMs < calmAtMs) break
    if (!isAsked(input)) continue
    if (outcome === 'ok') return { askedAtMs, wasServed: true }
    askedAtMs.push(invokedAtMs)
  }
  return { askedAtMs, wasServed: false }
}
