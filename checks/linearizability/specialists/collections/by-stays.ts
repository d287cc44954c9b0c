import type { Entry } from '../../calls/entry.ts'
import type { Specialist } from '../../specialist.ts'
import { partsOf } from './collection-core.ts'
import { type Outcome, verdictOf } from '../earliest.ts'
import { type Stays, staysOf } from './stays.ts'

/** Builds a queue or stack checker that works on the period that each value spent in the collection. */
export function byStays(
  kind: 'queue' | 'stack',
  decide: <Input, Output>(stays: Stays, entries: readonly Entry<Input, Output>[]) => Outcome<Input, Output>,
): Specialist {
  return (entries, { collection }) => {
    if (collection?.kind !== kind) return undefined
    return verdictOf(
      entries,
      (some) => {
        const stays = staysOf(some, collection)
        if (stays === undefined) return undefined
        if ('contradiction' in stays) return { core: stays.contradiction.map((operation) => some[operation]!) }
        return decide(stays, some)
      },
      (core) => partsOf(core, collection),
    )
  }
}
