import type { Model } from '../model.ts'
import { inWords } from '../plain.ts'

export type KvInput =
  | { readonly action: 'get'; readonly key: string }
  | { readonly action: 'put'; readonly key: string; readonly value: string }
  | { readonly action: 'append'; readonly key: string; readonly value: string }
  | { readonly action: 'delete'; readonly key: string }

/**
 * A map of strings. Missing and deleted keys hold "". `get` returns the string (null counts as ""), and `append` adds
 * to its end. Other results are ignored.
 */
export const kv: Model<string, KvInput, unknown> = {
  name: 'kv',
  actions: ['get', 'put', 'append', 'delete'],
  init: () => '',
  step: (text, input, output) => {
    if (input.action === 'put') return input.value
    if (input.action === 'append') return text + input.value
    if (input.action === 'delete') return ''
    return output === undefined || (output ?? '') === text ? text : undefined
  },
  key: ({ key }) => key,
  readOnly: ({ action }) => action === 'get',
  text: (input, output) => {
    if (input.action === 'delete') return { does: 'put', text: '' }
    if (input.action !== 'get') return { does: input.action, text: input.value }
    if (output === undefined) return { does: 'get', text: undefined }
    const text = output ?? ''
    // A result that is not a string has no text view, so `step` has to reject it.
    return typeof text === 'string' ? { does: 'get', text } : undefined
  },
  /** A read observes a put only if it starts with the value, and an append only if it contains it. */
  observes: ({ input, output }, { input: written }) => {
    if (input.action !== 'get' || output === undefined || written.action === 'get') return false
    if (written.action === 'delete') return true
    const text = output ?? ''
    if (typeof text !== 'string') return true
    return written.action === 'put' ? text.startsWith(written.value) : text.includes(written.value)
  },
  describe: (input, output) => {
    if (input.action === 'delete') return `delete ${input.key}`
    if (input.action !== 'get') return `${input.action} ${input.key} ${inWords(input.value)}`
    return output === undefined ? `get ${input.key}` : `get ${input.key} -> ${inWords(output)}`
  },
}
