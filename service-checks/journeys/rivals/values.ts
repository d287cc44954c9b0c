/** Changes the values of a request, so that it comes from another user or concerns another row. */
import { otherValue } from '../../search/data/arguments.ts'
import { distinct, unique } from '../../search/data/lists.ts'
import type { JourneyRequest, Message, Row } from '../format/journey.ts'
import {
  type Leaf,
  type LeafMapper,
  leavesOf,
  mapMessage,
  percentDecoded,
  percentEncoded,
  type Place,
} from '../format/leaves.ts'
import { PARAMETER } from '../format/routes.ts'

/** By the text of the value that each replaces. */
export type Replacements = ReadonlyMap<string, Leaf>
export type Field = Pick<Place, 'part' | 'keys'>

/** These belong to one request. Other headers say who is calling. */
export const OWN_HEADER = /^(?:content-|accept|if-|sec-|referer|cache-control|pragma)|idempotency|request-id|method/i
/** Bounds the requests that it takes to find out which fields must be unique. */
const MAX_VARIED_VALUES = 5
const HEXADECIMAL_ID = /^[\da-f-]{24,}$/i

export function isCredential({ part, name }: Place): boolean {
  return part === 'header' ? !OWN_HEADER.test(name) : part === 'cookie' || part === 'key'
}

/** What says who sends a request. */
export function credentialsOf({
  headers = {},
  cookies,
  basicAuth,
}: Message): Pick<Message, 'headers' | 'cookies' | 'basicAuth'> {
  return {
    headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !OWN_HEADER.test(name))),
    cookies,
    basicAuth,
  }
}

export function withCredentials<Request extends Message>(request: Request, sender: Message): Request {
  const own = Object.entries(request.headers ?? {}).filter(([name]) => OWN_HEADER.test(name))
  const credentials = credentialsOf(sender)
  return { ...request, ...credentials, headers: { ...Object.fromEntries(own), ...credentials.headers } }
}

/** The text of a value that the test has chosen. Undefined for a reference, a fixed part of the path and the like. */
function literalAt({ route }: JourneyRequest, value: Leaf, place: Place): string | undefined {
  const text = String(value)
  if (text === '' || text.includes('{{') || (place.part === 'header' && !isCredential(place))) return undefined
  if (place.part !== 'path') return text
  return route?.split('/')[Number(place.keys[0])] === PARAMETER ? percentDecoded(text) : undefined
}

/** The texts that a test has chosen, such as an email address. Equal numbers are mostly a coincidence. */
export function namesIn(request: JourneyRequest, isWanted: (place: Place) => boolean = () => true): string[] {
  const leaves = leavesOf((map) => mapMessage(request, map)).filter(
    ([value, place]) => typeof value === 'string' && isWanted(place),
  )
  return unique(leaves.flatMap(([value, place]) => literalAt(request, value, place) ?? []))
}

export function withReplacements(request: JourneyRequest, replacements: Replacements): JourneyRequest {
  return mapMessage(request, (value, place) => {
    const literal = literalAt(request, value, place)
    const other = literal === undefined ? undefined : replacements.get(literal)
    if (other === undefined) return value
    return place.part === 'path' ? percentEncoded(String(other)) : withTypeOf(value, other)
  })
}

function withTypeOf(original: Leaf, value: Leaf): Leaf {
  return typeof original === 'number' && Number.isFinite(Number(value)) ? Number(value) : String(value)
}

function nextText(text: string): string {
  if (!HEXADECIMAL_ID.test(text)) return String(otherValue(text))
  return text.replace(/[\da-f]$/i, (digit) => ((Number.parseInt(digit, 16) + 1) % 16).toString(16))
}

/** A value of the same form that is not taken. */
export function unusedLike(text: string, taken: ReadonlySet<string>): string {
  let other = nextText(text)
  for (let tries = 0; tries < taken.size && taken.has(other); tries++) other = nextText(other)
  return taken.has(other) ? `x${text}` : other
}

/** With the key of its original, a service would take a copy for a retry. */
export function withOtherIdempotencyKey(message: Message): Message {
  // Tests count their keys up at the end, so the first character changes.
  const rekey: LeafMapper = (value, { name }) =>
    /idempotency|request-id/i.test(name) && typeof value === 'string'
      ? (value.startsWith('a') ? 'b' : 'a') + value.slice(1)
      : value
  return mapMessage(message, rekey)
}

/**
 * Which values to change when a request is repeated, in the order in which to try. `fresh` are those that no earlier
 * request had. Those that later requests use identify what it creates, and the service says which others must be unique.
 */
export function changesToTry(fresh: readonly string[], usedLater: ReadonlySet<string>): (readonly string[])[] {
  const few = fresh.slice(0, MAX_VARIED_VALUES)
  return distinct([
    fresh.filter((text) => usedLater.has(text)),
    [],
    ...few.map((text) => [text]),
    fresh,
    ...few.map((text) => fresh.filter((other) => other !== text)),
  ])
}

/** Exchanges the values that differ between the data of two users, such as their ids and names. */
export function exchangedValues(own: ReadonlyMap<string, Leaf>, other: ReadonlyMap<string, Leaf>): Replacements {
  const pairs = [...own].flatMap(([path, value]): [string, Leaf][] => {
    const counterpart = other.get(path) ?? value
    // The first user's id is also that of the first row of every other table.
    const forward: [string, Leaf][] = /^\d+$/.test(String(value)) ? [] : [[String(value), counterpart]]
    return counterpart === value ? [] : [[String(counterpart), value], ...forward]
  })
  return new Map(pairs)
}

/**
 * The first and the last field that name rows of one table, such as the accounts of a transfer. `rows` are those that the
 * request changes. With these two exchanged, a request that follows its own order begins where the original ends.
 */
export function fieldsNamingRows(
  message: Message,
  rows: readonly Row[],
  key: readonly string[],
): [Field, Field] | undefined {
  const leaves = leavesOf((map) => mapMessage(message, map))
  const textOf = (cell: unknown): string => String((Object(cell) as { $oid?: unknown }).$oid ?? cell)
  const toField = ({ part, keys }: Place): Field => ({ part, keys })
  // The items of a list come first, because an id in the path can equal one of them by chance.
  const inBody = leaves.filter(([, { part }]) => part !== 'path')
  for (const column of unique([...key, ...Object.keys(rows[0] ?? {})]))
    for (const searched of [inBody, leaves]) {
      const unnamed = new Set(rows.map((row) => textOf(row[column])))
      const places = searched.filter(([value]) => unnamed.delete(String(value))).map(([, place]) => place)
      if (places.length >= 2) return [toField(places[0]!), toField(places.at(-1)!)]
    }
  return undefined
}

export function withFieldsExchanged(message: Message, fields: readonly [Field, Field]): Message {
  const positionOf = ({ part, keys }: Place): number =>
    fields.findIndex((field) => field.part === part && JSON.stringify(field.keys) === JSON.stringify(keys))
  const values = new Map(
    leavesOf((map) => mapMessage(message, map)).map(([value, place]) => [positionOf(place), value]),
  )
  return mapMessage(message, (value, place) => {
    const position = positionOf(place)
    return position < 0 ? value : withTypeOf(value, values.get(1 - position) ?? value)
  })
}
