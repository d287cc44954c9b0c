import { Parser } from 'htmlparser2'
import { type Leaf, leavesOf, mapLeaves, parseJson, percentDecoded } from './leaves.ts'
import { VALUE_PATH } from './references.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export type HeaderList = readonly (readonly [name: string, value: string])[]

/** A longer response that is not JSON is a page rather than a value. */
const MAX_PLAIN_LENGTH = 2000
const HEADER_WITH_VALUE = /^(?:etag|authorization|x-.*|.*token.*)$/
const LINK_ATTRIBUTE = /^(?:href|action|formaction|hx-\w+)$/
/** A UUID, or an id of MongoDB. */
const GENERATED_ID = /\b[\da-f]{8}(?:(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{16})\b/gi

/** Everything that a client can take from a response, by the path that a reference gives. Header names are in lower case. */
export function responseValues(headers: HeaderList, text: string): Map<string, Leaf> {
  const entries: (readonly [string, Leaf])[] = [...bodyValues(text)]
  for (const [name, value] of headers) {
    if (name === 'set-cookie') entries.push(...cookieValues(value))
    else if (name === 'location') entries.push(...locationValues(value))
    else if (HEADER_WITH_VALUE.test(name)) entries.push([`header.${name}`, value.replace(/^Bearer /, '')])
  }
  return new Map(entries.filter(([path, value]) => VALUE_PATH.test(path) && value !== ''))
}

export function hasGraphqlErrors(text: string): boolean {
  const body = text.includes('"errors"') ? parseJson(text) : undefined
  return isRecord(body) && Array.isArray(body['errors']) && body['errors'][0]?.message !== undefined
}

function bodyValues(text: string): (readonly [string, Leaf])[] {
  const json = parseJson(text)
  if (json !== undefined)
    return leavesOf((map) => mapLeaves(json, 'json', map)).map(([value, { keys }]) => [
      ['body', ...keys].join('.'),
      value,
    ])
  const { fields, targets } = readPage(text)
  const ids = new Set(targets.flatMap((target) => target.match(GENERATED_ID) ?? []))
  const links = Array.from(ids, (id, index) => [`html.link.${index}`, id] as const)
  return [...fields, ...links, ...(text.length <= MAX_PLAIN_LENGTH ? [['body', text.trim()] as const] : [])]
}

/** The named values of a page, the targets of its links and forms, and its text. Entities are decoded. */
export function readPage(html: string): { fields: (readonly [string, string])[]; targets: string[]; text: string } {
  const page: ReturnType<typeof readPage> = { fields: [], targets: [], text: '' }
  let isInStyle = false
  const parser = new Parser({
    onopentag(tag, attributes) {
      isInStyle = tag === 'style'
      page.text += ' '
      const { name, value = attributes['content'] } = attributes
      if ((tag === 'input' || tag === 'meta') && name !== undefined && value !== undefined)
        page.fields.push([`html.${name}`, value])
      for (const [attribute, target] of Object.entries(attributes))
        if (LINK_ATTRIBUTE.test(attribute)) page.targets.push(target)
    },
    ontext(text) {
      if (!isInStyle) page.text += text
    },
    onclosetag() {
      isInStyle = false
      page.text += ' '
    },
  })
  parser.end(html)
  return page
}

function cookieValues(header: string): (readonly [string, Leaf])[] {
  const [, name = '', value = ''] = /^([^=;]*)=([^;]*)/.exec(header) ?? []
  // A page copies a CSRF cookie into a header, decoded.
  return [
    [`cookie.${name.trim()}`, value],
    [`decodedCookie.${name.trim()}`, percentDecoded(value)],
  ]
}

function locationValues(location: string): (readonly [string, Leaf])[] {
  const [path = '', query = ''] = location.split(/[?#]/)
  const parameters = [...new URLSearchParams(query)].map(([key, value]) => [`location.query.${key}`, value] as const)
  const id = path.split('/').filter((segment) => /\d/.test(segment) && !segment.includes(':'))
  return [['location.id', percentDecoded(id.at(-1) ?? path.split('/').at(-1)!)], ...parameters]
}
