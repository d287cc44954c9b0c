import type { TrialResult } from '../data/trial.ts'
import { forEachLeaf, isTree } from '../data/values.ts'
import type { SerialRuns } from './serial-runs.ts'

const UNAUTHORIZED = 401
/** With these, a service says that there is nothing left to delete, and not that it denies something. */
const GONE_STATUSES = new Set([404, 410])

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
  const isDenied = listSecondStatuses(operation, serial).some((status) => !GONE_STATUSES.has(status))
  const presentsCode = hasArguments(single) || (namesRowInPath(single) && isDenied)
  return !returnsRemovedValue && !(presentsCode && hasValues(body))
}

/** Whether an operation presents nothing but its credential, and ends the validity of that. */
export function isSignOut(operation: string, serial: SerialRuns): boolean {
  const [single] = serial.once(operation)
  if (single === undefined || hasArguments(single) || namesRowInPath(single)) return false
  // A token that also changes another table, as in a password reset, is exchanged for something.
  const modified = serial.effectOf(operation).filter(({ serial: before }) => before !== undefined)
  const isInOneTable = modified.every(({ table }) => table === modified[0]!.table)
  return isInOneTable && listSecondStatuses(operation, serial).includes(UNAUTHORIZED)
}

/** The statuses with which an operation is refused after another call. */
function listSecondStatuses(operation: string, { all }: SerialRuns): readonly number[] {
  const seconds = all.flatMap(({ calls }) => calls[1] ?? [])
  const refusals = seconds.filter((call) => call.operation === operation && call.outcome === 'refused')
  return refusals.flatMap(({ status }) => status ?? [])
}

function hasArguments({ requests }: TrialResult): boolean {
  return requests.some(({ arguments: { query, body } }) => hasValues([query, body]))
}

function namesRowInPath({ requests, changes }: TrialResult): boolean {
  const segments = new Set(requests.flatMap((request) => request.arguments.path))
  const cells = Object.values(changes.tables).flatMap(({ removed }) => removed.flatMap(Object.values))
  // A Redis key has its id after a prefix.
  const values = cells.flatMap((cell) => (isTree(cell) ? [] : String(cell).split(':')))
  return values.some((value) => value !== '' && (segments.has(value) || segments.has(encodeURIComponent(value))))
}
