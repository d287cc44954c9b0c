import type { Operation } from '../../../checks/history.ts'
import { afterwards, type HistoryProperty } from '../../../checks/property.ts'
import { utf8Length } from '../../../sim/encoding/utf8.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { DhtInput } from '../client.ts'

/** The time in which a deletion reaches the replicas that have missed it, and the ring learns that they have room. */
const NOTICED_WITHIN_MS = 2_000
/** The smallest disk has room for the usual values, and for a long one of this size with a copy from each retry. */
const MAX_OTHER_BYTES = 2_048
/** The workload's ordinary keys and values together are shorter than this. */
const USUAL_WRITE_BYTES = 64

/** A full ring takes writes again once a client has deleted the key that has filled it, unless other data fills it too. */
export function roomReturns(largeKey: string, calmAtMs: Millis): HistoryProperty {
  const property = afterwards('a deletion makes room again', (history) => {
    const operations = history as readonly Operation<DhtInput>[]
    const deletion = operations.find(({ input, outcome, invokedAtMs }) => {
      const deletesAll = input.action === 'delete' && input.key === largeKey && input.saw === null
      return deletesAll && outcome === 'ok' && invokedAtMs >= calmAtMs
    })
    if (deletion === undefined || countOtherBytes(operations, largeKey, deletion) > MAX_OTHER_BYTES) return undefined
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

/** The size of the unusually long writes that the deletion may have left. */
function countOtherBytes(operations: readonly Operation<DhtInput>[], largeKey: string, deletion: Operation): number {
  let otherBytes = 0
  for (const { input, outcome, invokedAtMs } of operations) {
    if (outcome === 'fail' || (input.action !== 'put' && input.action !== 'delete')) continue
    if (input.key === largeKey && invokedAtMs < deletion.invokedAtMs) continue
    const bytes = utf8Length(input.key) + (input.action === 'put' ? utf8Length(input.value) : 0)
    if (bytes > USUAL_WRITE_BYTES) otherBytes += bytes
  }
  return otherBytes
}
