import type { History, Operation } from '../../../checks/history.ts'
import { type HistoryProperty, inHistory } from '../../../checks/property.ts'
import { nameOf, type SearchInput } from '../client/operations.ts'
import { isOfSystem } from '../files/version.ts'

/** `isInOutage` marks an operation that runs while two members are down, and nothing else is wrong. */
export type OutageInput = SearchInput & { readonly isInOutage?: boolean }

export const SERVED_IN_OUTAGE = 'users are served while any two nodes are down'

/** Accounts can be read and changed, searches are complete, and every download is answered. */
export const servedInOutage: HistoryProperty = inHistory(SERVED_IN_OUTAGE, (history) => {
  for (const operation of history as History<OutageInput>) {
    const { id, input, outcome, reason } = operation
    const isPending = outcome !== 'fail' && reason === undefined && outcome !== 'ok'
    if (input.isInOutage !== true || isPending || isServed(operation)) continue
    return { summary: `T1 could not ${taskOf(input)} while two nodes were down`, operations: [id] }
  }
  return undefined
})

function isServed({ input, outcome, output }: Operation<OutageInput>): boolean {
  if (outcome !== 'ok') return false
  const isDefaultSearch = input.action === 'search' && input.isThorough
  return !isDefaultSearch || (output as { readonly isWhole: boolean }).isWhole
}

function taskOf(input: SearchInput): string {
  if (!('file' in input)) return 'search all files'
  const { action, file } = input
  if (!isOfSystem(nameOf(file))) return `${action} ${file}`
  return `${action === 'download' ? 'read' : 'change'} ${file}`
}
