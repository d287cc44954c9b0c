import type { Model } from '../model.ts'
import { inWords } from '../plain.ts'

/** An operation on a dictionary that always returns the previous value. */
export type FoundDictionaryInput =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'set'; readonly key: string; readonly value: string }
  | { readonly action: 'delete'; readonly key: string }
  | { readonly action: 'cas'; readonly key: string; readonly expected: string | null; readonly value: string }

type Value = string | null
type Input = FoundDictionaryInput

/**
 * A dictionary whose keys are independent registers, initially null. Every operation, including a write, returns the
 * previous value, which exposes commands that were executed twice.
 */
export const foundDictionary: Model<Value, FoundDictionaryInput, unknown> = {
  name: 'found-dictionary',
  legend: 'A write returns the value that it replaced.',
  init: () => null,
  step: (value, input, output) => {
    if (output !== undefined && output !== value) return undefined
    if (input.action === 'cas') return input.expected === value ? input.value : value
    return input.action === 'get' ? value : written(input)
  },
  key: ({ key }) => key,
  readOnly: (input, output) => input.action === 'get' || (output !== undefined && setsNothing(input, output)),
  register: (input, output) => {
    // Always return the same object shape, because this is called for every operation of every run.
    if (input.action === 'get' || (output !== undefined && setsNothing(input, output)))
      return { found: output, wrote: undefined }
    // A compare-and-set that succeeded or has an unknown result is conditional on its expected value.
    if (input.action === 'cas') return { found: input.expected, wrote: input.value }
    return { found: output, wrote: written(input) }
  },
  describe: (input, output) => `${inCommandWords(input)}${output === undefined ? '' : ` -> ${inWords(output)}`}`,
}

function written(input: Exclude<Input, { readonly action: 'get' }>): Value {
  return input.action === 'delete' ? null : input.value
}

/** Whether this is a compare-and-set that failed on a mismatch. */
function setsNothing(input: Input, output: unknown): boolean {
  return input.action === 'cas' && output !== input.expected
}

function inCommandWords(input: Input): string {
  switch (input.action) {
    case 'get':
      return `read ${input.key}`
    case 'set':
      return `write ${input.key}=${inWords(input.value)}`
    case 'delete':
      return `delete ${input.key}`
    case 'cas':
      return `compare and set ${input.key} from ${inWords(input.expected)} to ${inWords(input.value)}`
  }
}
