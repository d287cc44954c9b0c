import { MAX_DEPTH } from './encoding-tags.ts'
import { UsageError } from '../validation/usage-error.ts'

/** Returns an error that names the field which is cyclic or nested too deeply, or undefined if there is none. */
export function tooDeep(data: unknown, whose: string): UsageError | undefined {
  const field = deepField(data)
  if (field === undefined) return undefined
  const advice = 'store growing data in a flat array or Map instead of nested objects'
  return new UsageError('nested-too-deep', `${whose} is nested too deeply in "${field}": ${advice}`)
}

/** Replaces an error from traversing `data` with a `tooDeep` error if nesting caused it. */
export function orTooDeep(error: unknown, data: unknown, whose: string): unknown {
  return error instanceof RangeError || error instanceof TypeError ? (tooDeep(data, whose) ?? error) : error
}

/** Finds a top-level field nested beyond `MAX_DEPTH`. The search is breadth-first, so it cannot overflow the stack. */
function deepField(data: unknown): string | undefined {
  if (typeof data !== 'object' || data === null) return undefined
  return Object.entries(data).find(([, value]) => isTooDeep(value))?.[0]
}

function isTooDeep(data: unknown): boolean {
  let level = new Set([data])
  for (let depth = 1; depth <= MAX_DEPTH && level.size > 0; depth++) {
    const inner = new Set<unknown>()
    for (const value of level) for (const item of itemsOf(value)) if (typeof item === 'object') inner.add(item)
    level = inner
  }
  return level.size > 0
}

function itemsOf(value: unknown): Iterable<unknown> {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return []
  if (value instanceof Map) return [...value].flat()
  return value instanceof Set ? value : Object.values(value)
}
