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

/** Makes the request with one of its values changed. */
type Change = (random: Random) => HttpRequest

/** @param routePath the pattern of the request's route, such as `/jobs/:job` */
export function makeOdd(request: HttpRequest, random: Random, routePath = ''): HttpRequest {
  const places = [
    changesOfPath(request, routePath),
    changesOfQuery(request),
    changesOfHeaders(request),
    changesOfBody(request),
  ]
  const available = places.filter((changes) => changes.length > 0)
  return available.length === 0 ? request : random.pick(random.pick(available))(random)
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
  return places.map((place) => (random) => {
    const changed = segments.with(place, oddInUrl(segments[place]!, random)).join('/')
    return { ...request, path: changed + request.path.slice(path.length) }
  })
}

function changesOfQuery(request: HttpRequest): readonly Change[] {
  const [path, search] = splitTarget(request.path)
  const pairs = search === '' ? [] : search.split('&')
  return pairs.map((pair, place) => (random) => {
    const [name, value = ''] = pair.split(/=(.*)/s)
    return { ...request, path: `${path}?${pairs.with(place, `${name}=${oddInUrl(value, random)}`).join('&')}` }
  })
}

function changesOfHeaders(request: HttpRequest): readonly Change[] {
  return Object.entries(request.headers ?? {}).map(([name, value]) => (random) => ({
    ...request,
    headers: { ...request.headers, [name]: oddInUrl(value, random) },
  }))
}

function changesOfBody(request: HttpRequest): readonly Change[] {
  const body = parseOrUndefined(request.body)
  return changesOfValue(body).map((change) => (random) => ({ ...request, body: JSON.stringify(change(random)) }))
}

function parseOrUndefined(text = ''): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // A workload may send bodies that are not JSON on purpose.
    return undefined
  }
}

function changesOfValue(value: unknown): readonly ((random: Random) => unknown)[] {
  if (typeof value === 'number') return [(random) => random.pick(NUMBERS)]
  if (typeof value === 'string') return [(random) => oddInBody(value, random)]
  if (typeof value !== 'object' || value === null) return []
  const replace = (field: string, inner: unknown): unknown =>
    Array.isArray(value) ? value.with(Number(field), inner) : { ...value, [field]: inner }
  return Object.entries(value).flatMap(([field, inner]) =>
    changesOfValue(inner).map((change) => (random: Random) => replace(field, change(random))),
  )
}
