import { verdictOf } from '../earliest.ts'
import type { Outcome } from '../earliest.ts'
import type { Entry } from '../../calls/entry.ts'
import { growingSet } from './growing-set.ts'
import { membersOf } from './members.ts'
import type { Member } from './members.ts'
import type { Collection } from '../../../model.ts'
import { separateMembers } from './separate-members.ts'
import type { Specialist } from '../../specialist.ts'
import { inOrderOfMoments } from './timeline.ts'

/**
 * Checks a set whose values are each inserted and removed at most once. Without whole-set reads, each value is checked
 * separately. With them, there must be no removals. Takes O(n log n) time plus the size of the results.
 */
export const onceInsertedSet: Specialist = (entries, { collection }) => {
  if (collection?.kind !== 'set') return undefined
  return verdictOf(
    entries,
    (some) => decide(some, collection),
    () => [],
  )
}

function decide<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  collection: Collection<Input, Output>,
): Outcome<Input, Output> {
  const members = membersOf(entries, collection)
  if (members === undefined) return undefined
  const { list, readings } = members
  const removalsOf = ({ removals, triedRemovals }: Member) => removals.length + triedRemovals.length
  if (list.some((member) => member.insertions.length > 1 || removalsOf(member) > 1)) return undefined
  if (readings.length > 0 && list.some((member) => removalsOf(member) > 0)) return undefined
  const finding = readings.length > 0 ? growingSet(members, entries) : separateMembers(members, entries)
  if ('conflict' in finding) {
    const core = [...new Set(finding.conflict)].sort((left, right) => left - right)
    return { core: core.map((operation) => entries[operation]!) }
  }
  return { order: () => inOrderOfMoments(finding.placed).map((operation) => entries[operation]!) }
}
