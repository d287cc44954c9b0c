/** Visits the values in JSON data, requests and fixtures. The name of a field counts as a value only if it has a reference. */
import { type Fixtures, type FormFields, LIMITS, type Message } from './journey.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export type Leaf = string | number

/** Where a value is. */
export interface Place {
  /** `key` is the user of basic authentication without a password, which is how some APIs send their keys. */
  readonly part: 'key' | 'path' | 'query' | 'header' | 'cookie' | 'json' | 'form' | 'text' | 'signature' | 'row'
  /** The nearest field name, or the previous segment of a path. */
  readonly name: string
  /** The field names and indexes that lead to it. */
  readonly keys: readonly string[]
}

export type LeafMapper = (value: Leaf, place: Place) => unknown

export function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  map: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value, key)]))
}

export function isTooDeep(value: unknown, levels: number = LIMITS.depth): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((item) => isTooDeep(item, levels - 1))
}

/** Undefined unless the text is JSON within the depth limit. */
export function parseJson(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text)
    return isTooDeep(value) ? undefined : value
  } catch {
    return undefined
  }
}

export function mapLeaves<Data>(data: Data, part: Place['part'], map: LeafMapper): Data {
  const visit = (value: unknown, name: string, keys: readonly string[]): unknown => {
    if (typeof value === 'string' || typeof value === 'number') return map(value, { part, name, keys })
    if (Array.isArray(value)) return value.map((item: unknown, index) => visit(item, name, [...keys, String(index)]))
    if (!isRecord(value)) return value
    const fields = Object.entries(value).map(([key, item]) => {
      const hasReference = part !== 'row' && key.includes('{{')
      // MongoDB's wrappers and operators, such as $oid, do not name their values.
      const mapped = visit(item, key.startsWith('$') ? name : key, [...keys, key])
      return [hasReference ? String(map(key, { part, name, keys: [...keys, key, 'name'] })) : key, mapped]
    })
    return Object.fromEntries(fields)
  }
  return visit(data, '', []) as Data
}

/** Changes the names of fields, at any depth. `parent` is the name of the field that holds them. */
export function mapNames<Data>(data: Data, map: (name: string, parent: string) => string, parent = ''): Data {
  if (Array.isArray(data)) return data.map((item: unknown) => mapNames(item, map, parent)) as Data
  if (!isRecord(data)) return data
  return Object.fromEntries(
    Object.entries(data).map(([name, item]) => [map(name, parent), mapNames(item, map, name)]),
  ) as Data
}

/** Only the values of a JSON body can become something other than a string. */
export function mapMessage<Request extends Message>(request: Request, map: LeafMapper): Request {
  const asText: LeafMapper = (value, place) => String(map(value, place))
  const segments = request.path.split('/')
  const path = segments.map((segment, index) =>
    segment === '' ? '' : asText(segment, { part: 'path', name: segments[index - 1] ?? '', keys: [String(index)] }),
  )
  const { query, headers, cookies, basicAuth, json, form, multipart, text, signature } = request
  return {
    ...request,
    path: path.join('/'),
    query: mapLeaves(query, 'query', asText),
    headers: mapLeaves(headers, 'header', asText),
    cookies: mapLeaves(cookies, 'cookie', asText),
    basicAuth: mapLeaves(basicAuth, basicAuth?.password === '' ? 'key' : 'form', asText),
    json: mapLeaves(json, 'json', map),
    form: mapLeaves(form, 'form', asText),
    multipart: multipart?.map((part) => ({
      ...part,
      text: part.text && asText(part.text, { part: 'form', name: part.name, keys: [part.name] }),
    })),
    text: mapLeaves(text, 'text', asText),
    signature: signature && { ...signature, key: asText(signature.key, { part: 'signature', name: 'key', keys: [] }) },
  }
}

export function mapFixtures(fixtures: Fixtures, map: LeafMapper): Fixtures {
  return mapValues(fixtures, (fixture) => ({ ...fixture, tables: mapLeaves(fixture.tables, 'row', map) }))
}

/** Lists the values that a mapping function visits. */
export function leavesOf(visit: (map: LeafMapper) => unknown): (readonly [Leaf, Place])[] {
  const leaves: (readonly [Leaf, Place])[] = []
  visit((value, place) => {
    leaves.push([value, place])
    return value
  })
  return leaves
}

/** Text that is not percent-encoded stays as it is. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** A lone surrogate, which JSON allows and `encodeURIComponent` rejects, becomes U+FFFD. */
export function percentEncoded(text: string): string {
  return encodeURIComponent(Buffer.from(text).toString())
}

export function encodedFields(fields: FormFields): string {
  const pairs = Object.entries(fields).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => [name, value]),
  )
  return String(new URLSearchParams(pairs))
}
