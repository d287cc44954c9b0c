/** Aims a request of another test at the user and the rows of a request that works in this state. */
import { isSecretName } from '../../../sim/secrets/policy.ts'
import type { JourneyRequest, Message } from '../format/journey.ts'
import { type Leaf, type LeafMapper, leavesOf, mapMessage, type Place } from '../format/leaves.ts'
import { defaultRouteOf, PARAMETER } from '../format/routes.ts'
import { OWN_HEADER } from '../rivals/values.ts'

const ID_NAME = /(?:^|_)id$|[a-z]Id$/

function segmentsOf({ route, path }: JourneyRequest): string[] {
  return (route ?? defaultRouteOf(path)).split('/')
}

/** `anchor` has been filled in. `fill` gives the values that it cannot contribute. */
export function aimAt(
  donor: JourneyRequest,
  anchor: JourneyRequest,
  anchorTemplate: JourneyRequest,
  fill: LeafMapper,
): Message {
  const [donorRoute, anchorRoute] = [segmentsOf(donor), segmentsOf(anchorTemplate)]
  const keyOf = ({ part, keys }: Place): string =>
    JSON.stringify([part === 'header' || part === 'path' || part === 'signature' ? part : 'data', keys])
  const anchorValues = new Map(
    leavesOf((map) => mapMessage(anchor, map)).map(([value, place]) => [keyOf(place), value]),
  )
  const isTaken = (value: Leaf, { part, name, keys }: Place): boolean => {
    if (part === 'signature') return false
    // The page from which a request comes names the rows of its own test.
    if (part === 'header') return !OWN_HEADER.test(name) || name === 'referer'
    if (part !== 'path') return String(value).includes('{{') || isSecretName(name) || ID_NAME.test(name)
    const prefix = donorRoute.slice(0, Number(keys[0]) + 1)
    return prefix.at(-1) === PARAMETER && prefix.every((segment, at) => segment === anchorRoute[at])
  }
  const aimed = mapMessage({ ...donor, cookies: undefined }, (value, place) => {
    const replacement = isTaken(value, place) ? anchorValues.get(keyOf(place)) : undefined
    return replacement ?? fill(value, place)
  })
  const authorization = anchor.headers?.['authorization']
  return {
    ...aimed,
    headers: { ...aimed.headers, ...(authorization !== undefined && { authorization }) },
    cookies: anchor.cookies,
    basicAuth: anchor.basicAuth ?? aimed.basicAuth,
  }
}
