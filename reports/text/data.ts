import type { Operation } from '../../checks/history.ts'

/**
 * Formats plain data on one short line for display, such as `{term: 3, log: [1, 2]}`. The result is not meant to be
 * parsed.
 */
export function dataWords(value: unknown, depth = 3, budget?: Budget): string {
  if (typeof value === 'string') return /^[\w.:@/-]+$/.test(value) ? value : JSON.stringify(value)
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null) return String(value)
  if (depth === 0) return '..'
  if (ArrayBuffer.isView(value)) return `<${value.byteLength} bytes>`
  const words = (item: unknown): string => dataWords(item, depth - 1, budget)
  if (value instanceof Map) return `{${list(value, ([key, item]) => `${words(key)} => ${words(item)}`, ', ', budget)}}`
  if (value instanceof Set) return `{${list(value, words, ', ', budget)}}`
  if (Array.isArray(value)) return `[${list(value, words, ', ', budget)}]`
  return `{${list(Object.entries(value), ([key, item]) => `${key}: ${words(item)}`, ', ', budget)}}`
}

/** How many items may still be written at all levels together. Without one, each list is cut after a few. */
interface Budget {
  items: number
}

/** Like {@link dataWords}, but formats an object without braces: `term=3 votes=2`. */
export function detailWords(detail: unknown): string {
  if (detail === undefined) return ''
  if (typeof detail !== 'object' || detail === null || Symbol.iterator in detail) return dataWords(detail)
  return list(Object.entries(detail), ([key, item]) => `${key}=${dataWords(item, 2)}`, ' ')
}

const MAX_ITEMS = 8

function list<Item>(items: Iterable<Item>, words: (item: Item) => string, separator: string, budget?: Budget): string {
  const shown: string[] = []
  for (const item of items) {
    if (budget === undefined ? shown.length === MAX_ITEMS : budget.items-- <= 0) return [...shown, '..'].join(separator)
    shown.push(words(item))
  }
  return shown.join(separator)
}

/**
 * Formats an input as a call, such as `set x=1` or `cas x 1 2`, if it has an `action`, `operation`, `f` or `type`
 * field. Any other input is shown as data.
 */
export function inputWords(input: unknown): string {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return dataWords(input)
  const fields: { readonly [name: string]: unknown } = { ...input }
  const actionField = actionOf(fields)
  if (actionField === undefined) return dataWords(input)
  const { key, value, [actionField]: action, ...others } = fields
  const target = key === undefined ? '' : ` ${dataWords(key)}`
  const argument = value === undefined || isRead(fields) ? '' : `${target === '' ? ' ' : '='}${dataWords(value)}`
  const rest = detailWords(others)
  return `${action}${target}${argument}${rest === '' ? '' : ` ${rest}`}`
}

/** Workloads often give every operation a `value`, which a read ignores. */
function isRead(input: { readonly [name: string]: unknown }): boolean {
  return ['get', 'read'].includes(input[actionOf(input) ?? ''] as string)
}

/** Formats a timer key, which is a name or a JSON object: `election`, `request timeout id=7`. */
export function timerWords(key: string): string {
  if (!key.startsWith('{"')) return key
  try {
    return inputWords(JSON.parse(key))
  } catch {
    return key
  }
}

/** The name of the field that holds the input's action, if any. */
export function actionOf(input: { readonly [name: string]: unknown }): string | undefined {
  return ['action', 'operation', 'f', 'type'].find((name) => typeof input[name] === 'string')
}

/** Formats an outcome: `-> ok`, `-> 0`, `-> unknown`. */
export function outcomeWords(operation: Operation, arrow = '->'): string {
  if (operation.outcome !== 'ok') {
    const reason = operation.reason === undefined ? '' : ` (${operation.reason})`
    return `${arrow} ${operation.outcome === 'info' ? 'unknown' : 'failed'}${reason}`
  }
  return `${arrow} ${answerWords(operation.output, operation.input)}`
}

/** Formats a result. `{ value }` is unwrapped, and a write without a result is shown as `ok`. */
export function answerWords(output: unknown, input: unknown): string {
  if (output === undefined) return 'ok'
  if (output === null)
    return typeof input === 'object' && input !== null && 'value' in input && !isRead(input) ? 'ok' : 'null'
  if (typeof output === 'object' && 'value' in output && Object.keys(output).length === 1) {
    return dataWords(output.value)
  }
  return dataWords(output)
}
