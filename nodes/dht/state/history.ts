import type { NodeId } from '../../../sim/machine/machine.ts'
import { extended } from '../../../sim/machine/records.ts'
import { sha1OfText } from '../../ring/sha1.ts'
import { type Ring, ringOf } from '../../ring/ring.ts'
import type { Member } from '../messages/member.ts'
import type { EventDigest, MembershipEvent } from '../messages/messages.ts'
import type { WideKeys } from '../messages/wide-keys.ts'

/**
 * All membership events that a node knows. Events are only ever added, and those of one author in their order, so two
 * nodes with the same digest have the same history, and so the same ring.
 */
export interface History {
  /** In the order in which they are applied. */
  readonly events: readonly MembershipEvent[]
  /** The number of known events per author. */
  readonly counts: ReadonlyMap<string, number>
  /** The view: a hash that identifies this set of events. */
  readonly view: string
  /** `members`, `leavers` and `gone` hold the members whose last event is ADD, LEAVE and REMOVE respectively. */
  readonly members: ReadonlyMap<string, Member>
  readonly leavers: ReadonlyMap<string, Member>
  readonly gone: ReadonlyMap<string, Member>
  readonly ring: Ring
  /** The wide keys of all WIDEN events. Absent if there is no such event. */
  readonly wideKeys?: readonly WideKeys[]
}

/** A comparator for membership events. */
export type EventOrder = (one: MembershipEvent, other: MembershipEvent) => number

/** Orders by logical clock, then by author. An event always comes after the events that its author had seen. */
export function byLogicalClock(one: MembershipEvent, other: MembershipEvent): number {
  return one.clock - other.clock || (one.author < other.author ? -1 : one.author > other.author ? 1 : 0)
}

/** Builds the ring that assigns keys to members. */
export type RingFrom = (members: Iterable<Member>) => Ring

export function historyOf(events: readonly MembershipEvent[], order: EventOrder, ringFrom: RingFrom = ringOf): History {
  const ordered = [...events].sort(order)
  const counts = new Map<string, number>()
  for (const { author, serial } of ordered) counts.set(author, Math.max(serial, counts.get(author) ?? 0))
  const last = new Map<string, MembershipEvent>()
  for (const event of ordered) if (event.type !== 'WIDEN') last.set(event.member.id, event)
  const wideKeys = ordered.flatMap((event) => event.wideKeys ?? [])
  const names = namesOf([...last.values()].map(({ member }) => member))
  const withLastEvent = (type: MembershipEvent['type']): Map<string, Member> => {
    const matching = [...last.values()].filter((event) => event.type === type)
    return new Map(matching.map(({ member }) => [member.id, extended(member, { name: names.get(member.id)! })]))
  }
  const members = withLastEvent('ADD')
  return {
    events: ordered,
    counts,
    view: viewOf(counts),
    members,
    leavers: withLastEvent('LEAVE'),
    gone: withLastEvent('REMOVE'),
    ring: ringFrom(members.values()),
    ...(wideKeys.length > 0 && { wideKeys }),
  }
}

/**
 * Returns unique display names by id. Nodes that joined concurrently may have picked the same name, so later ones get a
 * number. All nodes assign the same numbers, which stay when the first member leaves.
 */
function namesOf(inOrder: readonly Member[]): ReadonlyMap<string, string> {
  const taken = new Set<string>()
  return new Map(
    inOrder.map(({ id, name }) => {
      let own = name
      for (let number = 2; taken.has(own); number++) own = `${name.slice(0, MAX_NAME_LENGTH)} ${number}`
      taken.add(own)
      return [id, own]
    }),
  )
}

/** Leaves room for a number within the 64-character name limit. */
const MAX_NAME_LENGTH = 56

/** Returns the unique display name of a current or former member. */
export function nameOf({ members, leavers, gone }: History, { id, name }: Member): string {
  return (members.get(id) ?? leavers.get(id) ?? gone.get(id))?.name ?? name
}

/** Returns the received events that extend each author's sequence without a gap. */
export function newEvents(history: History, received: readonly MembershipEvent[]): readonly MembershipEvent[] {
  const counts = new Map(history.counts)
  return [...received]
    .sort((one, other) => one.serial - other.serial)
    .filter(({ author, serial }) => {
      if (serial !== (counts.get(author) ?? 0) + 1) return false
      counts.set(author, serial)
      return true
    })
}

export function digestOf({ counts }: History): EventDigest {
  return [...counts]
}

/** Returns the events that a digest does not cover, in serial order. */
export function eventsMissing({ events }: History, digest: EventDigest): readonly MembershipEvent[] {
  const known = new Map(digest)
  return events
    .filter(({ author, serial }) => serial > (known.get(author) ?? 0))
    .sort((one, other) => one.serial - other.serial)
}

/** Whether a digest covers events that this history lacks. */
export function lacksSomething({ counts }: History, digest: EventDigest): boolean {
  return digest.some(([author, count]) => count > (counts.get(author) ?? 0))
}

/** The clock and the serial of the next event of an author. */
export function nextStamp({ events, counts }: History, author: string): { readonly clock: number; serial: number } {
  let clock = 0
  for (const event of events) clock = Math.max(clock, event.clock)
  return { clock: clock + 1, serial: (counts.get(author) ?? 0) + 1 }
}

/** Finds the member at an address. */
export function memberAt(members: ReadonlyMap<string, Member>, uri: NodeId): Member | undefined {
  for (const member of members.values()) if (member.uri === uri) return member
  return undefined
}

function viewOf(counts: ReadonlyMap<string, number>): string {
  const words = [...counts].map(([author, count]) => `${author}:${count}`)
  return sha1OfText(words.sort().join(' '))
}
