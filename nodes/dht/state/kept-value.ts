import { type Siblings, type Value, valueLength } from '../../versions/siblings.ts'

/** A value that lies in a file of its own on the disk of its node. */
export interface FiledValue {
  readonly file: string
  /** Otherwise it is bytes; of a text the file has its UTF-8. */
  readonly isText: boolean
  /** Of the file, in bytes. */
  readonly length: number
  readonly checksum: number
  /** The file is missing or damaged: another replica must give the value once more. */
  readonly isLost?: true
}

/** As a node keeps it: in memory, or where it lies. */
export type KeptValue = Value | FiledValue
export type KeptSiblings = Siblings<KeptValue>

export function isFiled(value: KeptValue | null): value is FiledValue {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array)
}

/** True where a value is not to be had here. */
export function isAnyLost({ versions }: KeptSiblings): boolean {
  return versions.some(({ value }) => isFiled(value) && value.isLost === true)
}

export function filesOf({ versions }: KeptSiblings): readonly string[] {
  return versions
    .map(({ value }) => value)
    .filter(isFiled)
    .map(({ file }) => file)
}

/** Without reading it. */
export function lengthOf(value: KeptValue | null): number {
  if (value === null) return 0
  return isFiled(value) ? value.length : valueLength(value)
}

/** For people, who are shown at most so many characters of a text, and of bytes only how many they are. */
export function shownValue(value: KeptValue, most = Infinity): string {
  if (typeof value !== 'string') return `… (${lengthOf(value)} bytes)`
  return value.length > most ? `${value.slice(0, most)}… (${value.length} characters)` : value
}
