import { refuseIf } from './errors.ts'

export type KeyPath = string | readonly string[]

type Fields = Record<string, unknown>

/** What a key path gives if the value has no such member. */
export const ABSENT = Symbol('absent')

const IDENTIFIER = /^[\p{ID_Start}$_][\p{ID_Continue}$\u200C\u200D]*$/u
const MEMBER_OF_FILES = /^(?:size|type|name|lastModified)$/

export function toKeyPath(given: unknown): KeyPath {
  const isList = typeof given === 'object' && given !== null && Symbol.iterator in given
  return isList ? Array.from(given as Iterable<unknown>, String) : String(given)
}

export function requireValidPath(path: KeyPath): void {
  const isValid = (one: string): boolean => one === '' || one.split('.').every((name) => IDENTIFIER.test(name))
  const paths = [path].flat()
  refuseIf(paths.length === 0 || !paths.every(isValid), 'SyntaxError', 'The keyPath is not a valid key path.')
}

export function evaluate(value: unknown, path: KeyPath): unknown {
  if (typeof path !== 'string') {
    const items = path.map((one) => evaluate(value, one))
    return items.includes(ABSENT) ? ABSENT : items
  }
  let current = value
  for (const name of path === '' ? [] : path.split('.')) {
    const isOfText = name === 'length' && typeof current === 'string'
    const isOfFile = current instanceof Blob && MEMBER_OF_FILES.test(name) && name in current
    if (!isOfText && !isOfFile && !hasOwn(current, name)) return ABSENT
    current = (current as Fields)[name]
  }
  return current
}

/** Whether a generated key can be put at this path. */
export function canInject(value: unknown, path: string): boolean {
  let current = value
  for (const name of path.split('.').slice(0, -1)) {
    if (!hasOwn(current, name)) break
    current = (current as Fields)[name]
  }
  return typeof current === 'object' && current !== null
}

export function inject(value: unknown, path: string, key: number): void {
  const names = path.split('.')
  let current = value as Fields
  for (const [index, name] of names.entries()) {
    const isLast = index === names.length - 1
    const member = { value: isLast ? key : {}, writable: true, enumerable: true, configurable: true }
    if (isLast || !Object.hasOwn(current, name)) Object.defineProperty(current, name, member)
    current = current[name] as Fields
  }
}

function hasOwn(value: unknown, name: string): boolean {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name)
}
