import type { Address } from '../../../sim/machine/machine.ts'
import type { Shown } from '../../cluster/system/shown.ts'
import type { Operator } from './operator.ts'

/** Help lines for the membership commands. */
export const MEMBER_HELP: readonly string[] = [
  'add SERVER       add a server to the cluster',
  'remove SERVER    remove a server from the cluster',
  'replace SERVER   replace a server, for example after losing its disk',
]

/** Parses a membership command. Returns the operation, a usage message, or undefined for any other command. */
export function memberWork(
  [action = '', ...names]: readonly string[],
  address?: Address,
): ((operator: Operator) => Promise<Shown>) | string | undefined {
  const [name = ''] = names
  switch (action) {
    case 'add':
      // `add KEY VALUE` is a write, not a membership change.
      return names.length === 1 ? (operator) => operator.add(name, address) : undefined
    case 'remove':
      return names.length === 1 ? (operator) => operator.remove(name) : 'Usage: remove SERVER'
    case 'replace':
      return names.length === 1 ? (operator) => operator.replace(name, address) : 'Usage: replace SERVER'
    default:
      return undefined
  }
}
