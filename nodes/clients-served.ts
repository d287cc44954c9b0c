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
 * Whoever asks in the calm is served: something ends ok. Nothing is missing where nobody has asked for long enough; so it
 * holds when the calm begins, and is judged at its end.
 */
export function clientsServedIn(service: ServiceInTheCalm): EventuallyProperty {
  const { calmAtMs, settlesWithinMs, answersWithinMs, isAsked, word } = service
  const check: EventuallyProperty['check'] = (view, history) => {
    let asked = 0
    let isOverdue = false
    for (let place = history.length - 1; place >= 0; place--) {
      const { invokedAtMs, outcome, input } = history[place]!
      if (invokedAtMs < calmAtMs) break
      if (!isAsked(input)) continue
      if (outcome === 'ok') return undefined
      asked++
      isOverdue ||= invokedAtMs >= calmAtMs + settlesWithinMs && invokedAtMs <= view.nowMs - answersWithinMs
    }
    // Of real processes only the history is seen, and no node.
    const fewest = view.nodes.length === 0 ? 1 : FEWEST_IN_SIMULATION
    return isOverdue && asked >= fewest ? `${asked} ${word} began in the calm and none has ended ok` : undefined
  }
  return eventually('clients are served in the calm', check, { atEnd: true, clientVisible: true })
}
