import type { Entry } from '../calls/entry.ts'
import { describeCall } from '../../describe-call.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { Model } from '../../model.ts'
import { lock, type LockInput } from '../../models/lock.ts'
import type { Specialist } from '../specialist.ts'

interface Hold {
  readonly acquisition: Entry
  /** The rank at which the first release that could end it was invoked. */
  readonly untilRank: number
}

/** Refutes a lock's history if, of two acquisitions, each returned before the other can have been released. */
export const twoHolders: Specialist = (entries, model) => {
  // Another lock may be reentrant, or expire.
  if (model.step !== (lock.step as unknown)) return undefined
  const holds = holdsOf(entries as readonly Entry<any>[])
  holds.sort((left, right) => left.acquisition.returned - right.acquisition.returned)
  /** The hold that lasts longest among those up to each index. */
  const longest: Hold[] = []
  for (const hold of holds) {
    let place = longest.length - 1
    while (place >= 0 && holds[place]!.acquisition.returned > hold.untilRank) place -= 1
    const rival = longest[place]
    const { acquisition } = hold
    if (rival !== undefined && rival.untilRank > acquisition.returned) {
      const evidence = () => evidenceOf(rival.acquisition, acquisition, model)
      return { verdict: 'violated', steps: entries.length, core: () => entries, evidence }
    }
    const last = longest.at(-1)
    longest.push(last !== undefined && last.untilRank > hold.untilRank ? last : hold)
  }
  return undefined
}

function holdsOf(entries: readonly Entry<LockInput>[]): Hold[] {
  const unrefused = entries.filter(({ output }) => output !== false)
  const holds: Hold[] = []
  for (const ofOwner of Map.groupBy(unrefused, ({ input }) => input.owner ?? true).values()) {
    const releases = ofOwner.filter(({ input }) => input.action === 'release')
    let next = 0
    for (const acquisition of ofOwner) {
      if (acquisition.input.action !== 'acquire' || acquisition.output === undefined) continue
      while (next < releases.length && releases[next]!.returned < acquisition.invoked) next += 1
      holds.push({ acquisition, untilRank: releases[next]?.invoked ?? Infinity })
    }
  }
  return holds
}

function evidenceOf(first: Entry, second: Entry, model: Model): Evidence {
  const [one, other] = [first, second].map(({ input, output }) => describeCall(model, input, output))
  const { id, returnedAtMs, returnedAtEvent } = second.operation
  return {
    shape: 'no possible order',
    summary: '2 operations cannot be ordered',
    because: [
      `T2 (${other}) returned before any release of T1 (${one}) began, so T2 came first`,
      'However T1 returned before any release of T2 began: a contradiction',
    ],
    operations: [first.operation.id, id],
    atMs: returnedAtMs,
    atEvent: returnedAtEvent,
    blocked: id,
  }
}
