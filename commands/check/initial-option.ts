/** Reads and writes the value of `--initial`. It is JSON, or EDN for the values of Jepsen's histories that JSON lacks. */
import { EdnReader } from '../../checks/formats/edn/reader.ts'
import { FormatError } from '../../checks/formats/lines.ts'
import type { Subject } from '../../checks/formats/subjects/subject.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

/** A collection or a big integer. Other text that is not JSON stands for itself. */
const EDN_VALUE = /^(?:#?\{.*\}|\[.*\]|-?\d+N)$/s

/** Converts `--initial` to a state of the model. */
export function readInitial({ name, stateOf }: Subject, text: string | undefined): unknown {
  if (text === undefined) return undefined
  if (stateOf === undefined) {
    throw new UsageError('bad-initial', `--initial is not supported by the model ${name}.`)
  }
  const found = stateOf(valueIn(text))
  if (typeof found !== 'string') return found.state
  throw new UsageError('bad-initial', `--initial: the model ${name} expects ${found}, but received ${text}.`)
}

/** The text that {@link readInitial} turns into this state. */
export function writeInitial(state: unknown): string {
  return needsEdn(state) ? ednOf(state) : JSON.stringify(state)
}

function valueIn(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return EDN_VALUE.test(text) ? ednValueIn(text) : text
  }
}

function ednValueIn(text: string): unknown {
  const reader = new EdnReader()
  reader.push(text)
  reader.close()
  try {
    const value = reader.read()
    return reader.rest === 0 ? value : text
  } catch (error) {
    if (error instanceof FormatError) return text
    throw error
  }
}

function needsEdn(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(needsEdn)
  return typeof value === 'bigint' || value instanceof Set || value instanceof Map
}

function ednOf(value: unknown): string {
  if (value === null) return 'nil'
  if (typeof value === 'bigint') return `${value}N`
  if (Array.isArray(value)) return `[${value.map(ednOf).join(' ')}]`
  if (value instanceof Set) return `#{${[...value].map(ednOf).join(' ')}}`
  if (value instanceof Map) return `{${[...value].flat().map(ednOf).join(' ')}}`
  return JSON.stringify(value)
}
