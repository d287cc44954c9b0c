import { type Context, createContext, Script } from 'node:vm'

/** On input up to this length, even exponential backtracking finishes quickly. */
const MAX_SAFE_LENGTH = 15
/** A normal match takes microseconds. One that takes this long is backtracking exponentially. */
const TIMEOUT_MS = 3000

/** Bounds the memory for finished matches to some megabytes. Templates and SQL statements need far less. */
const MAX_REMEMBERED_CHARACTERS = 8_000_000
/** V8 hashes only the length of a string from 16,384 characters on, so longer ones would collide. */
const MAX_REMEMBERED_LENGTH = 16_000

const SEARCH = new Script('search()')
const scope: { search: () => void } = { search: () => {} }
let context: Context | undefined

/** The matches that have ended in time. A time limit starts a thread, which costs far more than most matches. */
const finished = new Set<string>()
let rememberedCharacters = 0

/** Runs a match under a real-time limit, because its steps cannot be counted. Returns undefined on timeout. */
export function withinTime(
  expression: RegExp,
  method: string,
  text: string,
  work: () => unknown,
): { readonly value: unknown } | undefined {
  if (text.length <= MAX_SAFE_LENGTH) return { value: work() }
  const task = `${method} ${expression.lastIndex} /${expression.source}/${expression.flags}`
  const key = task.length + text.length <= MAX_REMEMBERED_LENGTH ? `${task}\n${text}` : undefined
  if (key !== undefined && finished.has(key)) return { value: work() }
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
  if (key !== undefined) remember(key)
  return { value }
}

function remember(key: string): void {
  rememberedCharacters += key.length
  if (rememberedCharacters > MAX_REMEMBERED_CHARACTERS) {
    finished.clear()
    rememberedCharacters = key.length
  }
  finished.add(key)
}
