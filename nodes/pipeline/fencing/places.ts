import type { Claim } from './claims.ts'

/** The identity that a worker stores on its disk. */
export interface OwnDisk extends Pick<Claim, 'generation'> {
  /** A random id, generated once per disk. */
  readonly disk: string
}

/** The gateway's record of which disk holds each stateful queue. */
export type Places = Map<string, Holder>

interface Holder extends Pick<Claim, 'disk' | 'generation' | 'start' | 'inbox'> {
  /** The disks that held the queue earlier. */
  readonly former: readonly string[]
}

export type Standing =
  /** The queues are unclaimed or already belong to this disk. */
  | 'holds'
  /** A new disk takes over, and the previous holder's state is lost. */
  | 'replaces'
  | 'superseded'

export function standingOf(places: Places, claim: Claim): Standing {
  const known = holdersOf(places, claim)
  if (known.some((holder) => isLaterThan(holder, claim))) return 'superseded'
  return known.some(({ disk }) => disk !== claim.disk) ? 'replaces' : 'holds'
}

function isLaterThan({ disk, generation, start, former }: Holder, claim: Claim): boolean {
  if (disk !== claim.disk) return former.includes(claim.disk)
  return generation === claim.generation ? start !== claim.start : generation > claim.generation
}

/** Assigns the claimed queues to the claiming disk. */
export function grant(places: Places, { queues, disk, generation, start, inbox }: Claim): void {
  for (const queue of queues) {
    const before = places.get(queue)
    const former = before?.former ?? []
    const isLost = before !== undefined && before.disk !== disk
    places.set(queue, { disk, generation, start, inbox, former: isLost ? [...former, before.disk] : former })
  }
}

/** Returns the inboxes of the processes that this claim supersedes. */
export function rivalsOf(places: Places, claim: Claim, standing: Standing): ReadonlySet<string> {
  const rivals = holdersOf(places, claim).filter(
    ({ disk, start }) => start !== claim.start && (standing === 'replaces' || disk === claim.disk),
  )
  return new Set(rivals.map(({ inbox }) => inbox))
}

/** Whether this process already holds all the queues that it claims. */
export function isGranted(places: Places, { queues, disk, start }: Claim): boolean {
  return queues.every((queue) => places.get(queue)?.disk === disk && places.get(queue)?.start === start)
}

function holdersOf(places: Places, { queues }: Claim): readonly Holder[] {
  return queues.flatMap((queue) => places.get(queue) ?? [])
}
