/** References such as `{{orders.body.id}}` and `{{secret.API_KEY | base64}}`. */
import type { Message } from './journey.ts'
import { type Leaf, type LeafMapper, leavesOf, mapMessage, percentEncoded } from './leaves.ts'

/** The source of the references to a journey's secrets. */
export const SECRET = 'secret'
/** Stands for two opening braces in the data. */
const BRACES = '{{braces}}'

export const SOURCE_NAME = /^[a-z][\w-]*$/i
export const VALUE_PATH = /^[\w$@:.-]+$/
const REFERENCE = /\{\{(?:braces|([a-z][\w-]*)\.([\w$@:.-]+)(?: \| (text|number|url|base64url|base64|json))?)\}\}/gi

export type Filter = 'text' | 'number' | 'url' | 'base64' | 'base64url' | 'json'

export interface Reference {
  /** The `as` of an earlier request, or `secret`. */
  readonly source: string
  readonly path: string
}

export type Resolver = (reference: Reference) => Leaf

export function referenceText({ source, path }: Reference, filter?: Filter): string {
  return `{{${source}.${path}${filter === undefined ? '' : ` | ${filter}`}}}`
}

export function escapeBraces(text: string): string {
  return text.replaceAll('{{', BRACES)
}

export function referencesIn(value: Leaf): Reference[] {
  return [...String(value).matchAll(REFERENCE)].flatMap(([, source, path]) =>
    source === undefined ? [] : { source, path: path! },
  )
}

export function referencesOf(request: Message): Reference[] {
  return leavesOf((map) => mapMessage(request, map)).flatMap(([value]) => referencesIn(value))
}

/** Whether two opening braces begin something that is not a reference. */
export function hasMalformedReference(value: Leaf): boolean {
  return String(value).replaceAll(REFERENCE, ' ').includes('{{')
}

export function filtered(value: Leaf, filter: string | undefined): Leaf {
  if (filter === 'number') return Number(value)
  if (filter === 'url') return percentEncoded(String(value))
  if (filter === 'base64' || filter === 'base64url') return Buffer.from(String(value)).toString(filter)
  if (filter === 'json') return JSON.stringify(String(value)).slice(1, -1)
  return filter === 'text' ? String(value) : value
}

/** Replaces references by their values. A string that is one reference takes the type of its value. */
export function filling(resolve: Resolver): LeafMapper {
  return (value, { part }) => {
    if (typeof value !== 'string' || !value.includes('{{')) return value
    let whole: Leaf | undefined
    const text = value.replaceAll(REFERENCE, (all, source: string | undefined, path: string, filter?: string) => {
      if (source === undefined) return '{{'
      const result = filtered(resolve({ source, path }), filter ?? (part === 'path' ? 'url' : undefined))
      if (all === value) whole = result
      return String(result)
    })
    return whole ?? text
  }
}
