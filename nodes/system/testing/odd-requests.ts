/**
 * Changes one value of a request into one that few clients send. It knows no schema, so it finds limits that two schemas
 * state differently. The value keeps its type, so that a model can still read the request.
 */
import type { Random } from '../../../sim/machine/machine.ts'
import type { HttpRequest } from '../http/messages.ts'
import { splitTarget } from '../http/router.ts'

/** Lengths just beyond the usual limits. */
const LENGTHS = [17, 33, 65, 101, 129, 256, 257, 513, 1_001, 1_025, 4_097]
/** A real server refuses paths and headers beyond 16 KiB, so only a body gets these. */
const BODY_LENGTHS = [...LENGTHS, 8_193, 16_385, 65_537]
const TEXTS = ['__proto__', 'constructor', 'a b', 'a/b', '"a\\', 'a\nb', 'é🐦', '%', '-1']
const BODY_TEXTS = [...TEXTS, '', '\0', '\ud800']
const NUMBERS = [0, -1, 0.5, 0x8000_0000, Number.MAX_SAFE_INTEGER + 1, Number.MAX_VALUE]

/** A text with a higher limit, or none, is not taken to it, because such values would make every run slow. */
const LONGEST_IN_URL = 4_096
const LONGEST_IN_BODY = 65_536

/** Gives the new value for each kind of place. */
interface Values {
  readonly inUrl: (text: string) => string
  readonly inBody: (text: string) => string
  readonly number: (value: number) => number
}

/** Makes the request with one of its values changed. */
type Change = (values: Values) => HttpRequest

/** @param routePath the pattern of the request's route, such as `/jobs/:job` */
export function makeOdd(request: HttpRequest, random: Random, routePath = ''): HttpRequest {
  const values: Values = {
    inUrl: (text) => oddInUrl(text, random),
    inBody: (text) => oddInBody(text, random),
    number: () => random.pick(NUMBERS),
  }
  return pickChange(request, random, routePath)?.(values) ?? request
}

/**
 * Makes one text of a request as long as its route allows. The limit is found by asking, so it may come from any kind of
 * rule. Undefined if the chosen value has no such limit.
 */
export function makeLongest(
  request: HttpRequest,
  random: Random,
  routePath: string,
  isAccepted: (request: HttpRequest) => boolean,
): HttpRequest | undefined {
  const change = pickChange(request, random, routePath)
  if (change === undefined || !isAccepted(request)) return undefined
  const padded = (length: number): HttpRequest =>
    change({
      inUrl: (text) => text.padEnd(Math.min(length, LONGEST_IN_URL + 1), 'x'),
      inBody: (text) => text.padEnd(length, 'x'),
      number: (value) => value,
    })
  let accepted = 0
  let refused = LONGEST_IN_BODY + 1
  if (isAccepted(padded(refused))) return undefined
  while (refused - accepted > 1) {
    const length = (accepted + refused) >> 1
    if (isAccepted(padded(length))) accepted = length
    else refused = length
  }
  return padded(accepted)
}

function pickChange(request: HttpRequest, random: Random, routePath: string): Change | undefined {
  const places = [
    changesOfPath(request, routePath),
    changesOfQuery(request),
    changesOfHeaders(request),
    changesOfBody(request),
  ]
  const available = places.filter((changes) => changes.length > 0)
  return available.length === 0 ? undefined : random.pick(random.pick(available))
}

function oddInUrl(text: string, random: Random): string {
  return random.chance(0.7) ? text.padEnd(random.pick(LENGTHS), 'x') : encodeURIComponent(random.pick(TEXTS))
}

export function oddInBody(text: string, random: Random): string {
  return random.chance(0.5) ? text.padEnd(random.pick(BODY_LENGTHS), 'x') : random.pick(BODY_TEXTS)
}

/** Only parameters change, so that the request keeps its route. */
function changesOfPath(request: HttpRequest, routePath: string): readonly Change[] {
  const [path] = splitTarget(request.path)
  const segments = path.split('/')
  const places = routePath.split('/').flatMap((part, place) => (part.startsWith(':') ? [place] : []))
  return places.map((place) => (values) => {
    const changed = segments.with(place, values.inUrl(segments[place]!)).join('/')
    return { ...request, path: changed + request.path.slice(path.length) }
  })
}

function changesOfQuery(request: HttpRequest): readonly Change[] {
  const [path, search] = splitTarget(request.path)
  const pairs = search === '' ? [] : search.split('&')
  return pairs.map((pair, place) => (values) => {
    const [name, value = ''] = pair.split(/=(.*)/s)
    return { ...request, path: `${path}?${pairs.with(place, `${name}=${values.inUrl(value)}`).join('&')}` }
  })
}

function changesOfHeaders(request: HttpRequest): readonly Change[] {
  return Object.entries(request.headers ?? {}).map(([name, value]) => (values) => ({
    ...request,
    headers: { ...request.headers, [name]: values.inUrl(value) },
  }))
}

function changesOfBody(request: HttpRequest): readonly Change[] {
  const body = parseOrUndefined(request.body)
  return changesOfValue(body).map((change) => (values) => ({ ...request, body: JSON.stringify(change(values)) }))
}

function parseOrUndefined(text = ''): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // A workload may send bodies that are not JSON on purpose.
    return undefined
  }
}

function changesOfValue(value: unknown): readonly ((values: Values) => unknown)[] {
  if (typeof value === 'number') return [(values) => values.number(value)]
  if (typeof value === 'string') return [(values) => values.inBody(value)]
  if (typeof value !== 'object' || value === null) return []
  const replace = (field: string, inner: unknown): unknown =>
    Array.isArray(value) ? value.with(Number(field), inner) : { ...value, [field]: inner }
  return Object.entries(value).flatMap(([field, inner]) =>
    changesOfValue(inner).map((change) => (values: Values) => replace(field, change(values))),
  )
}
