import type { Member } from '../../dht/messages/member.ts'
import { seesEverything } from '../../dht/requests/quorum.ts'
import type { Dht } from '../../dht/state/dht.ts'
import type { Homes } from '../../dht/state/state.ts'
import type { Gathering, Part } from '../state/state.ts'
import type { Search } from '../messages/requests.ts'

interface Share {
  readonly member: Member
  readonly sections: number[]
}

/**
 * Picks a small set of members that covers the rest of the ring, always taking the one with the most uncovered sections
 * (the greedy set cover of Chvátal, 1979). No member is asked twice for a section, and unhealthy members are a last
 * resort.
 *
 * @param isHealthy Whether a member is expected to reply.
 * @param first The section to start with. Varying it breaks ties differently and spreads the load.
 */
export function chooseMembers(
  dht: Dht,
  gathering: Gathering,
  isHealthy: (member: Member) => boolean,
  first: number,
): readonly Part[] {
  const { sections, parts, search } = gathering
  const isCovered = coverFor(dht, search)
  const asked = sections.map(() => new Set<string>())
  const counted = sections.map(() => new Set<string>())
  for (const { member, sections: places, outcome } of parts) {
    for (const place of places) {
      asked[place]!.add(member.id)
      if (outcome !== 'silent') counted[place]!.add(member.id)
    }
  }
  const chosen: Part[] = []
  let open = sections.map((_, place) => (place + first) % sections.length)
  for (;;) {
    open = open.filter((place) => !isCovered(sections[place]!.homes, counted[place]!))
    const share = largest(open.map((place) => [place, candidates(dht, gathering, isHealthy, place, asked[place]!)]))
    if (share === undefined) return chosen
    const { member, sections: places } = share
    for (const place of places) {
      asked[place]!.add(member.id)
      counted[place]!.add(member.id)
    }
    chosen.push({ member, sections: places.sort((one, other) => one - other), outcome: 'awaited', shown: new Map() })
  }
}

/** Returns a test for whether members cover a section: one replica per ring, or a read quorum if `isThorough`. */
export function coverOf(dht: Dht, isThorough: boolean): (homes: Homes, members: ReadonlySet<string>) => boolean {
  return isThorough
    ? (homes, members) => seesEverything(dht.state.quorums, homes, members)
    : (homes, members) => homes.every((home) => home.members.some(({ id }) => members.has(id)))
}

/** Whether these members are enough for the search's consistency level. */
export function coverFor(
  dht: Dht,
  { isThorough = false, needsAllReplicas = false }: Search,
): ReturnType<typeof coverOf> {
  if (!needsAllReplicas) return coverOf(dht, isThorough)
  return (homes, members) => homes.every((home) => home.members.every(({ id }) => members.has(id)))
}

function candidates(
  dht: Dht,
  { sections }: Gathering,
  isHealthy: (member: Member) => boolean,
  place: number,
  asked: ReadonlySet<string>,
): readonly Member[] {
  const { identity, history } = dht.state
  const left = sections[place]!.members.filter(({ id }) => !asked.has(id) && !history.gone.has(id))
  const healthy = left.filter((member) => member.id === identity.id || isHealthy(member))
  return healthy.length > 0 ? healthy : left
}

function largest(open: readonly (readonly [place: number, members: readonly Member[]])[]): Share | undefined {
  const shares = new Map<string, Share>()
  let best: Share | undefined
  for (const [place, members] of open) {
    for (const member of members) {
      let share = shares.get(member.id)
      if (share === undefined) shares.set(member.id, (share = { member, sections: [] }))
      share.sections.push(place)
    }
  }
  for (const share of shares.values()) if (share.sections.length > (best?.sections.length ?? 0)) best = share
  return best
}
