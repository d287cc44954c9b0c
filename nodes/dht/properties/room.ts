import type { Operation } from '../../../checks/history.ts'
import { afterwards, type HistoryProperty } from '../../../checks/property.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { DhtInput } from '../client.ts'

/** The time in which a deletion reaches the replicas that have missed it, and the ring learns that they have room. */
const NOTICED_WITHIN_MS = 2_000

/** A full ring takes writes again once a client has deleted the key that has filled it. */
export function roomReturns(largeKey: string, calmAtMs: Millis): HistoryProperty {
  const property = afterwards('a deletion makes room again', (history) => {
    const operations = history as readonly Operation<DhtInput>[]
    const deletion = operations.find(({ input, outcome, invokedAtMs }) => {
      const deletesAll = input.action === 'delete' && input.key === largeKey && input.saw === null
      return deletesAll && outcome === 'ok' && invokedAtMs >= calmAtMs
    })
    if (deletion === undefined) return undefined
    const refused = operations.find(
      ({ invokedAtMs, reason }) =>
        invokedAtMs > deletion.returnedAtMs + NOTICED_WITHIN_MS && reason?.includes(' is full: ') === true,
    )
    if (refused === undefined) return undefined
    return {
      summary: 'T1 deleted the large values, and T2 was refused for lack of room',
      operations: [deletion.id, refused.id],
    }
  })
  return { ...property, clientVisible: true }
}
