import type { History, Operation } from '../../../checks/history.ts'
import { type HistoryProperty, inHistory } from '../../../checks/property.ts'
import { nameOf, type SearchInput } from '../client/operations.ts'
import { isOfSystem } from '../files/version.ts'

/** `isInOutage` marks an operation that runs while two members are down, and nothing else is wrong. */
export type OutageInput = SearchInput & { readonly isInOutage?: boolean }

export const SERVED_IN_OUTAGE = 'users are served while any two nodes are down'

/** Accounts can be read and changed, searches are answered, and stored files can be downloaded. */
export const servedInOutage: HistoryProperty = inHistory(SERVED_IN_OUTAGE, (history) => {
  const operations = history as History<OutageInput>
  for (const { id, input, outcome, reason } of operations) {
    const isPending = outcome !== 'fail' && reason === undefined
    if (input.isInOutage !== true || outcome === 'ok' || isPending) continue
    const task = taskOf(input, operations)
    if (task !== undefined) return { summary: `T1 could not ${task} while two nodes were down`, operations: [id] }
  }
  return undefined
})

/** Describes an operation that must succeed. */
function taskOf(input: SearchInput, history: History<SearchInput>): string | undefined {
  if (!('file' in input)) return input.action
  const { action, file } = input
  if (isOfSystem(nameOf(file))) return `${action === 'download' ? 'read' : 'change'} ${file}`
  return action === 'download' && isStored(file, history) ? `download ${file}` : undefined
}

/** Only a stored file has to be served, because no node can tell without a quorum that a file is absent. */
function isStored(file: string, history: History<SearchInput>): boolean {
  const isWrite = ({ input }: Operation<SearchInput>): boolean => 'isNumbered' in input && input.file === file
  const last = [...history].reverse().find(isWrite)
  return last?.input.action === 'upload' && last.outcome === 'ok'
}
