import { type Context, createContext, Script } from 'node:vm'

/** On input up to this length, even exponential backtracking finishes quickly. */
const MAX_SAFE_LENGTH = 15
/** A normal match takes microseconds. One that takes this long is backtracking exponentially. */
const TIMEOUT_MS = 3000

const SEARCH = new Script('search()')
const scope: { search: () => void } = { search: () => {} }
let context: Context | undefined

/** Runs a match under a real-time limit, because its steps cannot be counted. Returns undefined on timeout. */
export function withinTime(length: number, work: () => unknown): { readonly value: unknown } | undefined {
  if (length <= MAX_SAFE_LENGTH) return { value: work() }
  let value: unknown
  scope.search = () => {
    value = work()
  }
  context ??= createContext(scope)
  try {
    SEARCH.runInContext(context, { timeout: TIMEOUT_MS })
  } catch (error) {
    if ((error as Partial<NodeJS.ErrnoException>).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    return undefined
  }
  return { value }
}
