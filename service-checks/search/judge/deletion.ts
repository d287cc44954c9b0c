import { forEachLeaf, isTree } from '../data/values.ts'
import type { SerialRuns } from './serial-runs.ts'

function hasValues(value: unknown): boolean {
  return isTree(value) ? Object.values(value).some(hasValues) : value !== undefined && value !== null && value !== ''
}

/**
 * Whether an operation only removes rows. Two concurrent calls may then both succeed, because the rows are gone as each
 * caller intended. That does not hold if a caller gets something in exchange, as for a one-time code.
 */
export function isPlainDeletion(operation: string, serial: SerialRuns): boolean {
  const effect = serial.effectOf(operation)
  const onlyRemoves = effect.length > 0 && effect.every(({ column, now }) => column === undefined && now === undefined)
  const [single] = serial.once(operation)
  if (!onlyRemoves || single === undefined) return false

  const { calls, changes, requests, setsCookie } = single
  const { body } = calls[0]!
  const response = serial.comparer.maskedResponse(serial.spec.operations[operation]!.name, body, changes)
  const issuesCredential = setsCookie || response.names.length > 0
  if (issuesCredential) return false
  if (requests.length > 0 && requests.every(({ method }) => method === 'DELETE')) return true

  // Without DELETE, only a call such as a logout counts: it presents nothing to redeem, or gets no answer to act on.
  const removedValues = new Set<unknown>()
  for (const { removed } of Object.values(changes.tables))
    forEachLeaf(removed, '', (leaf) => typeof leaf === 'string' && removedValues.add(leaf))
  let returnsRemovedValue = false
  forEachLeaf(body, '', (leaf) => (returnsRemovedValue ||= removedValues.has(leaf)))
  const presentsArguments = requests.some(({ arguments: { query, body: sent } }) => hasValues([query, sent]))
  return !returnsRemovedValue && !(presentsArguments && hasValues(body))
}
