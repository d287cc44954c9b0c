import type { NodeId } from '../../../sim/machine/machine.ts'
import { ownersAt } from '../../ring/ring.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import { NOTHING, write } from '../../versions/siblings.ts'
import { byLogicalClock, historyOf, type RingFrom } from '../state/history.ts'
import { positionOf } from '../state/items.ts'
import type { Member } from '../messages/member.ts'
import type { Item, MembershipEvent } from '../messages/messages.ts'
import { formatNode, ringInForce } from '../state/persistence.ts'

/** The keys that a new ring is preloaded with, each on `replicas` members. */
export interface Contents {
  readonly keys: readonly string[]
  readonly replicas: number
  /** How keys are placed. Default: consistent hashing. */
  readonly ringFrom?: RingFrom
}

/** The writer of preloaded keys in their vector clocks. */
const FOUNDER = 'founder'

/**
 * Returns initial disks on which the nodes already form a settled ring. `ring` is a seed from which their ids and
 * tokens are derived.
 */
export function foundedDisks(
  uris: readonly NodeId[],
  tokens: number,
  ring: number,
  { keys, replicas, ringFrom }: Contents = { keys: [], replicas: 0 },
): ReadonlyMap<NodeId, ReadonlyMap<string, Uint8Array>> {
  const members = foundingMembers(uris, tokens, ring)
  const items = keys.map((key) => ({ key, siblings: write(NOTHING, new Map(), FOUNDER, 'any') }))
  return settledDisks(members, items, { replicas, ringFrom })
}

/** The disks of a settled ring of these members, by URL, with each item at its owners. */
export function settledDisks(
  members: readonly Member[],
  items: readonly Item[],
  {
    replicas,
    ringFrom,
    foundedAtMs = 0,
  }: { readonly replicas: number; readonly ringFrom?: RingFrom | undefined; readonly foundedAtMs?: number },
): ReadonlyMap<NodeId, ReadonlyMap<string, Uint8Array>> {
  const events = members.map((member, place): MembershipEvent => ({
    clock: place + 1,
    author: member.id,
    serial: 1,
    timestampMs: foundedAtMs + place,
    type: 'ADD',
    member,
  }))
  const { view, ring: places } = historyOf(events, byLogicalClock, ringFrom)
  const settled = ringInForce(view, members)
  const owners = items.map(({ key }) => ownersAt(places, positionOf(key), replicas))
  const itemsOf = ({ id }: Member): readonly Item[] => items.filter((_, index) => owners[index]!.includes(id))
  return new Map(members.map((member) => [member.uri, formatNode(member, events, settled, itemsOf(member))]))
}

function uuidFrom(digits: string): string {
  const groups = [digits.slice(0, 8), digits.slice(8, 12), `4${digits.slice(13, 16)}`, `8${digits.slice(17, 20)}`]
  return [...groups, digits.slice(20, 32)].join('-')
}

/** The members of the ring that `foundedDisks` creates. */
export function foundingMembers(uris: readonly NodeId[], tokens: number, ring: number): readonly Member[] {
  return uris.map((uri): Member => {
    const digest = (word: string): string => sha1OfText(`${uri} ${word} ${ring}`)
    return {
      id: uuidFrom(digest('id')),
      name: `Founder ${uri}`,
      uri,
      tokens: Array.from({ length: tokens }, (_, token) => digest(`token ${token}`)),
    }
  })
}
