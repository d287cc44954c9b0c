import { type Siblings, type Value, valueLength } from '../../versions/siblings.ts'

/** A reference to a value stored in a separate file. */
export interface FiledValue {
  readonly file: string
  /** Whether the file holds UTF-8 text rather than binary data. */
  readonly isText: boolean
  /** The file size in bytes. */
  readonly length: number
  readonly checksum: number
  /** Set if the file is missing or corrupt. The value must then be restored from another replica. */
  readonly isLost?: true
}

/** A stored value, either inline or as a file reference. */
export type KeptValue = Value | FiledValue
export type KeptSiblings = Siblings<KeptValue>

export function isFiled(value: KeptValue | null): value is FiledValue {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array)
}

/** Whether any version's file is missing or corrupt. */
export function isAnyLost({ versions }: KeptSiblings): boolean {
  return versions.some(({ value }) => isFiled(value) && value.isLost === true)
}

export function filesOf({ versions }: KeptSiblings): readonly string[] {
  return versions
    .map(({ value }) => value)
    .filter(isFiled)
    .map(({ file }) => file)
}

/** Returns a value's size without reading its file. */
export function lengthOf(value: KeptValue | null): number {
  if (value === null) return 0
  return isFiled(value) ? value.length : valueLength(value)
}

/** Formats a value for display. Text is truncated, and binary or file-backed values show only their size. */
export function shownValue(value: KeptValue, maxLength = Infinity): string {
  if (typeof value !== 'string') return `… (${lengthOf(value)} bytes)`
  return value.length > maxLength ? `${value.slice(0, maxLength)}… (${value.length} characters)` : value
}
