import { countReads, urgencyRank, VersionOrdering } from '../../version-ordering.ts'
import type { Access, Register, Version } from '../../version-ordering.ts'
import { INITIAL } from '../history/observed.ts'
import type { Observed } from '../history/observed.ts'

/**
 * `serial`: transactions run one at a time. `snapshot`: each reads at one point and commits later, and writers of the
 * same key do not overlap.
 */
export type Kind = 'serial' | 'snapshot'

/**
 * Searches for a serial or snapshot order that respects real time. Finding one proves all weaker levels too. A correct
 * history of any length takes a few steps per transaction.
 *
 * @returns undefined if the budget ran out.
 */
export function hasOrderInTime(observed: Observed, kind: Kind, budgetSteps: number): boolean | undefined {
  const transactions = accessesOf(observed)
  const verdict = new VersionOrdering(kind === 'serial' ? transactions : inTwoSteps(transactions)).run(budgetSteps)
  return verdict === 'unknown' ? undefined : verdict === 'ok'
}

function accessesOf(observed: Observed): readonly Access[] {
  const accesses = observed.members.map((_, member) => ({
    invoked: observed.invoked(member),
    returned: observed.returned(member),
    reads: [] as Version[],
    writes: [] as Version[],
  }))
  const readsByKey = Map.groupBy(observed.reads, ({ key }) => key)
  for (const key of new Set([...readsByKey.keys(), ...observed.writes.keys()])) {
    const register = createRegister()
    const byWriter = new Map([[INITIAL, register.current]])
    const versionOf = (writer: number): Version => byWriter.getOrInsertComputed(writer, () => createVersion(register))
    for (const { writer } of observed.writes.get(key) ?? []) accesses[writer]!.writes.push(versionOf(writer))
    for (const { reader, source } of readsByKey.get(key) ?? []) {
      const { reads } = accesses[reader]!
      if (!reads.includes(versionOf(source))) reads.push(versionOf(source))
    }
  }
  for (const access of accesses) countReads(access)
  return accesses
}

/**
 * Divides each writer into a start that reads and a commit that writes. The start locks each key by writing a token to
 * a register of its own, and no other start can overwrite that until the commit has read it.
 */
function inTwoSteps(transactions: readonly Access[]): readonly Access[] {
  const locks = new Map<Register, Register>()
  return transactions.flatMap((transaction): readonly Access[] => {
    const { invoked, returned, reads, writes } = transaction
    if (writes.length === 0) return [transaction]
    const tokens = writes.map(({ register }) => createVersion(locks.getOrInsertComputed(register, createRegister)))
    countReads({ reads: tokens, returned: urgencyRank(transaction) })
    return [
      { invoked, returned, reads, writes: tokens },
      { invoked, returned, reads: tokens, writes, isExclusive: true },
    ]
  })
}

function createRegister(): Register {
  const register = {} as Register
  register.current = createVersion(register)
  return register
}

function createVersion(register: Register): Version {
  return { register, readersLeft: 0, firstRead: Infinity }
}
