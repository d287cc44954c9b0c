import { canonical } from '../../plain.ts'
import type { Dialect, Fields, ActionSpec } from './dialect.ts'
import type { RecordedOperation } from '../recording.ts'

/** Uses the recorded value unchanged. */
export const asFound = (value: unknown) => value

/** The success flag of an operation. Only a boolean counts, and not if it merely repeats the argument. */
const asSuccessFlag = (value: unknown, call: { readonly value: unknown }) =>
  typeof value === 'boolean' && value !== call.value ? value : undefined

/** Converts a Set or null to an array. */
export const asList = (value: unknown) => (value instanceof Set ? [...value] : value === null ? [] : value)

export const READ: ActionSpec = { action: 'read', alias: ['r', 'get'], answer: asFound }
const WRITE: ActionSpec = { action: 'write', alias: ['w', 'set', 'put'], fields: ['value'], isCompleted: true }

const MISMATCH = /mismatch|did-not-succeed|precondition|not-equal|cas-failed/i

/** A compare-and-set can fail for many reasons, but only a mismatch reveals anything about the value. */
function mismatch({ observed, reason = '' }: RecordedOperation): false | undefined {
  return observed === true || (observed === undefined && MISMATCH.test(reason)) ? false : undefined
}

const COMPARE_AND_SET: ActionSpec = {
  action: 'cas',
  alias: ['compare-and-set', 'compare-and-swap', 'compareAndSet'],
  fields: ['expected', 'next'],
  isCompleted: true,
  answer: (value) => value !== false,
  failure: mismatch,
}

export function amountOf(fields: Fields): Fields | string {
  const { amount } = fields
  return Number.isSafeInteger(amount) ? fields : `a whole number, not ${canonical(amount)}`
}

function textValue(fields: Fields): Fields {
  return { value: textOf(fields['value']) }
}

/** The `kv` model holds strings, so other values are converted to text. */
function textOf(value: unknown): string {
  if (value === null || value === undefined) return ''
  return typeof value === 'string' ? value : canonical(value)
}

const EMPTY = /empty|exhausted/i
/** Jepsen's marker for an empty queue. */
const isExhausted = (value: unknown) => value === ':exhausted' || value === 'exhausted'

/**
 * A dequeue or pop. Its output is null if the collection was empty, as it is for an observed failure without a value.
 */
function take(action: string, alias: readonly string[]): ActionSpec {
  return {
    action,
    alias,
    answer: (value) => (isExhausted(value) ? null : value),
    failure: ({ observed, reason = '', output }) => {
      if (isExhausted(output)) return null
      if (observed === true) return output ?? null
      return observed === undefined && EMPTY.test(reason) ? null : undefined
    },
  }
}

/** Null cannot be inserted, because it is the result for an empty collection. */
const notNull = (fields: Fields) => (fields['value'] === null ? 'a value that is not null' : fields)

export const ENQUEUE: ActionSpec = {
  action: 'enqueue',
  alias: ['push', 'send', 'add', 'offer'],
  fields: ['value'],
  refine: notNull,
}
export const DEQUEUE = take('dequeue', ['pop', 'receive', 'poll', 'take'])

/** Removes all remaining values. If each dequeue was recorded separately, the result is just the "exhausted" marker. */
export const DRAIN: ActionSpec = { action: 'drain', answer: (value) => (isExhausted(value) ? [] : asList(value)) }

const refused = ({ observed }: RecordedOperation) => (observed === true ? false : undefined)
export const ACQUIRE: ActionSpec = { action: 'acquire', alias: ['lock'], answer: asSuccessFlag, failure: refused }
export const RELEASE: ActionSpec = { action: 'release', alias: ['unlock'], answer: asSuccessFlag, failure: refused }

export const registerDialect: Dialect = { words: [READ, WRITE] }
export const casRegisterDialect: Dialect = { words: [READ, WRITE, COMPARE_AND_SET] }

export const kvDialect: Dialect = {
  needsKey: true,
  words: [
    { action: 'get', alias: ['read', 'r'], answer: textOf },
    { action: 'put', alias: ['write', 'w', 'set'], fields: ['value'], refine: textValue, isCompleted: true },
    { action: 'append', fields: ['value'], refine: textValue },
    { action: 'delete', alias: ['remove', 'del'] },
  ],
}

export const dictionaryDialect: Dialect = {
  needsKey: true,
  words: [
    { action: 'get', alias: ['read', 'r'], answer: asFound },
    { action: 'set', alias: ['write', 'w', 'put'], fields: ['value'], isCompleted: true },
  ],
}

/** Every operation, including a write, returns the previous value. */
export const foundDictionaryDialect: Dialect = {
  needsKey: true,
  words: [
    { action: 'get', alias: ['read', 'r'], answer: asFound },
    { action: 'set', alias: ['write', 'w', 'put'], fields: ['value'], answer: asFound },
    { action: 'delete', alias: ['remove'], answer: asFound },
    { action: 'cas', fields: ['expected', 'value'], answer: asFound },
  ],
}

export const setDialect: Dialect = {
  words: [
    { action: 'add', alias: ['insert'], fields: ['value'], answer: asSuccessFlag },
    { action: 'remove', alias: ['delete'], fields: ['value'], answer: asSuccessFlag },
    { action: 'contains', alias: ['member', 'has'], fields: ['value'], answer: asSuccessFlag, isPredicate: true },
    { action: 'read', alias: ['r'], answer: asList },
  ],
}

export const counterDialect: Dialect = {
  words: [
    READ,
    { action: 'add', fields: ['amount'], refine: amountOf },
    { action: 'increment', alias: ['inc', 'incr'] },
    { action: 'add-and-get', fields: ['amount'], refine: amountOf, answer: asFound },
  ],
}

export const queueDialect: Dialect = { words: [ENQUEUE, DEQUEUE] }

export const stackDialect: Dialect = {
  words: [{ action: 'push', alias: ['add'], fields: ['value'], refine: notNull }, take('pop', ['remove', 'take'])],
}

export const lockDialect: Dialect = { words: [ACQUIRE, RELEASE], more: ({ process }) => ({ owner: process }) }
