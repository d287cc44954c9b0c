/** Finds out how a command would change the size of any state machine's data, by running it on a draft. */
import { encodeForNow } from '../../../sim/encoding/encoding.ts'
import type { Millis, PlainData } from '../../../sim/machine/machine.ts'
import type { Command, StateMachine } from '../messages/state-machine.ts'
import { copyOf, DraftMap } from './draft-map.ts'

/** What the heap needs for a key of a Map, beyond the encoded key and value. */
export const KEY_OVERHEAD_BYTES = 64

export interface Growth {
  /** Negative if the data shrinks. */
  readonly bytes: number
  /** How many more keys its Maps have. */
  readonly keys: number
}

type Fields = Record<string, unknown>

/** The data stays unchanged. The work depends on what the command touches, and not on the size of the Maps. */
export function growthOf(stateMachine: StateMachine, data: object, command: Command, logTimeMs: Millis): Growth {
  try {
    const draft = draftOf(data)
    stateMachine.apply(draft.value as object, command, logTimeMs)
    return draft.growth()
  } catch {
    // Only the real execution may fail. A draft can differ, for example under `structuredClone`.
    return { bytes: stateMachine.sizeBytes(command), keys: 1 }
  }
}

export function encodedBytes(value: unknown): number {
  return encodeForNow(value as PlainData).length
}

/** The keys of the data if it is a Map, or else of the Maps in its fields. */
export function countKeys(data: unknown): number {
  if (data instanceof Map) return data.size
  const maps = isRecord(data) ? Object.values(data).filter((field) => field instanceof Map) : []
  return maps.reduce((keys, { size }) => keys + size, 0)
}

interface Draft {
  readonly value: unknown
  readonly growth: () => Growth
}

function draftOf(data: object): Draft {
  return isRecord(data) ? draftOfRecord(data) : draftOfField(data)
}

function draftOfField(original: unknown): Draft {
  if (original instanceof Map) {
    const value = new DraftMap(original)
    return { value, growth: () => growthOfMap(value) }
  }
  const value = copyOf(original)
  return { value, growth: () => difference(original, value) }
}

/** A field is drafted when it is first read, so that a large one costs nothing unless the command uses it. */
function draftOfRecord(record: Fields): Draft {
  const drafts = new Map<string, Draft>()
  const value: Fields = {}
  for (const field of Object.keys(record)) {
    const get = (): unknown => drafts.getOrInsertComputed(field, () => draftOfField(record[field])).value
    const set = (given: unknown): void => {
      if (drafts.has(field) && drafts.get(field)!.value === given) return
      drafts.set(field, { value: given, growth: () => difference(record[field], given) })
    }
    Object.defineProperty(value, field, { get, set, enumerable: true, configurable: true })
  }
  const growthOfField = (field: string): Growth => {
    const isAccessor = Object.getOwnPropertyDescriptor(value, field)?.get !== undefined
    if (isAccessor) return drafts.get(field)?.growth() ?? NONE
    return difference(onlyField(record, field), onlyField(value, field))
  }
  return { value, growth: () => sum([...new Set([...Object.keys(record), ...Object.keys(value)])].map(growthOfField)) }
}

function onlyField(record: Fields, field: string): Fields {
  return Object.hasOwn(record, field) ? { [field]: record[field] } : {}
}

function growthOfMap({ base, touched, removed }: DraftMap<unknown, unknown>): Growth {
  const entryBytes = (key: unknown, value: unknown): number =>
    KEY_OVERHEAD_BYTES + encodedBytes(key) + encodedBytes(value)
  const written = [...touched].map(([key, value]): Growth => {
    return base.has(key)
      ? { ...NONE, bytes: encodedBytes(value) - encodedBytes(base.get(key)) }
      : { bytes: entryBytes(key, value), keys: 1 }
  })
  const deleted = [...removed].map((key): Growth => ({ bytes: -entryBytes(key, base.get(key)), keys: -1 }))
  return sum([...written, ...deleted])
}

const NONE: Growth = { bytes: 0, keys: 0 }

function difference(before: unknown, after: unknown): Growth {
  const keysOf = (value: unknown): number => (value instanceof Map ? value.size : 0)
  const keys = keysOf(after) - keysOf(before)
  return { bytes: encodedBytes(after) - encodedBytes(before) + KEY_OVERHEAD_BYTES * keys, keys }
}

function sum(growths: readonly Growth[]): Growth {
  return growths.reduce((all, { bytes, keys }) => ({ bytes: all.bytes + bytes, keys: all.keys + keys }), NONE)
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}
