/** Guesses states for the races that the recorded states do not offer: at a limit, of two users or rows, and of refusals. */
import { sortedBy } from '../../search/data/lists.ts'
import { boundariesOf, writingRefusalsOf } from '../rivals/boundaries.ts'
import { Lineage } from '../rivals/instances.ts'
import type { PlannedRequest } from './catalogue.ts'
import { outlineOf, type Played, type State, stateKey, type Survey } from './survey.ts'

/**
 * Why two requests are raced. Each purpose is served once for each pair of routes.
 * - `boundary`: only one of them should succeed.
 * - `two users`: they have different senders. They are raced even without a common row, since they share memory.
 * - `swapped`: each sender is the user that the other request names.
 * - `two rows`: they concern different rows that `creator` has made.
 * - `reversed`: the second names the same two rows in the other order.
 * - `refusal`: the first is refused, but writes.
 */
export type Purpose =
  | { readonly kind: 'boundary'; readonly identity: string }
  | { readonly kind: 'two rows'; readonly creator: string }
  | { readonly kind: 'two users' | 'swapped' | 'reversed' | 'refusal' }

export interface GuessedPair {
  readonly purpose: Purpose
  readonly first: PlannedRequest
  /** Missing for a refusal that races with itself, and for `reversed`, where it follows from the rows that change. */
  readonly second?: PlannedRequest
  /** True if it is only here because its state exists anyway. */
  readonly isIncidental?: boolean
}

/** A state with pairs to race, whose requests are not yet known to succeed there. */
export interface GuessedState extends State {
  readonly pairs: readonly GuessedPair[]
}

/** With their copies, these and the request for which a state is built fill the operations of a state. */
const MAX_OTHER_ROUTES = 4

export class StateGuesser {
  private readonly survey: Survey
  private readonly refusals: ReadonlySet<Played>
  private readonly tests: readonly (readonly Played[])[]
  private readonly lineages: ReadonlyMap<string, Lineage>
  /** The successful writes that are alike as rivals, those with the shortest history first. */
  private readonly alikeWrites: readonly (readonly Played[])[]

  constructor(survey: Survey, excluded: ReadonlySet<string>) {
    this.survey = survey
    this.tests = Array.from(survey.played.values(), (requests) =>
      requests.filter(({ route, matches, isOk }) => (matches || isOk) && !excluded.has(route)),
    )
    this.refusals = new Set(writingRefusalsOf(this.tests.flat()))
    this.lineages = new Map(Array.from(survey.played, ([journey, requests]) => [journey, new Lineage(requests)]))
    const writes = sortedBy(
      this.tests.flat().filter(({ shape }) => shape !== undefined),
      ({ index }) => [index],
    )
    this.alikeWrites = [...Map.groupBy(writes, ({ route, writtenTables }) => outlineOf(route, writtenTables)).values()]
  }

  guessStates(): GuessedState[] {
    return merged([
      ...this.atBoundaries(),
      ...this.ofRefusals(),
      ...this.onceForEachWrite((write) => this.swapped(write)),
      ...this.onceForEachWrite((write) => this.reversed(write)),
      ...this.onceForEachWrite((write) => this.withSecondUser(write, 'same')),
      ...this.onceForEachWrite((write) => this.withSecondRows(write)),
    ])
  }

  /** Where a second user may not touch the rows of the first, they get their own. `served` have two users already. */
  withOwnRows(served: ReadonlySet<string>): GuessedState[] {
    const isNew = ({ journey, index }: Played): boolean => {
      const lineage = this.lineages.get(journey)!
      return lineage.secondUser(index, 'own').length > lineage.secondUser(index, 'same').length
    }
    return merged(
      this.onceForEachWrite((write) =>
        !served.has(write.route) && isNew(write) ? this.withSecondUser(write, 'own') : [],
      ),
    )
  }

  private onceForEachWrite(guess: (write: Played) => GuessedState[]): GuessedState[] {
    return this.alikeWrites.flatMap((writes) => {
      // In a long journey, the first write has the shortest history and the last one the most users.
      const ends = [...Map.groupBy(writes, ({ journey }) => journey).values()].flatMap((own) => [
        ...own.slice(0, 2),
        own.at(-1)!,
      ])
      for (const write of new Set(ends)) {
        const states = guess(write)
        if (states.length > 0) return states
      }
      return []
    })
  }

  private planRequest(request: Played): PlannedRequest {
    const { journey, index, status } = request
    return { journey, index, ...(this.refusals.has(request) && { expectedStatus: status }) }
  }

  private before({ journey, index }: Played, pairs: readonly GuessedPair[]): GuessedState[] {
    return pairs.length === 0 ? [] : [{ ...this.survey.stateBefore(journey, index), pairs }]
  }

  private atBoundaries(): GuessedState[] {
    const hasEffect = (request: Played): boolean => request.shape !== undefined || this.refusals.has(request)
    return boundariesOf(this.tests, hasEffect).flatMap(
      ({ last, refused: { journey, index }, identity }): GuessedState[] => {
        // What happened in between stays, because it may have made the sender of the refused request.
        const undone = new Set([last.index])
        const between = this.survey.played.get(journey)!.slice(last.index + 1, index + 1)
        for (const one of between) if (one.needs.some((need) => undone.has(need))) undone.add(one.index)
        if (undone.has(index)) return []
        // An earlier refusal would now succeed, and take what is left.
        for (const one of between) if (!one.isOk || one.route === last.route) undone.add(one.index)
        const prefix = this.survey.stateBefore(journey, index).prefix.filter((one) => !undone.has(one))
        const purpose = { kind: 'boundary', identity } as const
        return [{ journey, prefix, pairs: [{ purpose, first: this.planRequest(last), second: { journey, index } }] }]
      },
    )
  }

  private ofRefusals(): GuessedState[] {
    const kinds = Map.groupBy(this.refusals, ({ route, status, writes }) => JSON.stringify([route, status, writes]))
    return [...kinds.values()].flatMap(([refusal]) => {
      const alone = { purpose: { kind: 'refusal' }, first: this.planRequest(refusal!) } as const
      const rivals = this.survey.writesNear(refusal!).slice(0, MAX_OTHER_ROUTES)
      return this.before(refusal!, [alone, ...rivals.map((second) => ({ ...alone, second, isIncidental: true }))])
    })
  }

  private swapped(write: Played): GuessedState[] {
    const first = this.planRequest(write)
    const swaps = this.lineages.get(write.journey)!.swapsOf(write.index)
    const pairs = swaps.flatMap((swap) =>
      (['swapped', 'two users'] as const).map((kind): GuessedPair => ({
        purpose: { kind },
        first,
        second: { ...first, variation: { kind: 'swapped users', ...swap } },
      })),
    )
    return this.before(write, pairs)
  }

  private reversed(write: Played): GuessedState[] {
    return write.writesOneTableTwice
      ? this.before(write, [{ purpose: { kind: 'reversed' }, first: this.planRequest(write) }])
      : []
  }

  private withSecondUser(write: Played, rows: 'same' | 'own'): GuessedState[] {
    return this.withCopies(
      write,
      { kind: 'two users' },
      this.lineages.get(write.journey)!.secondUser(write.index, rows),
    )
  }

  private withSecondRows(write: Played): GuessedState[] {
    const rows = this.lineages.get(write.journey)!.secondRows(write.index)
    return rows.flatMap(({ creator, repeats }) => this.withCopies(write, { kind: 'two rows', creator }, repeats))
  }

  /** Each state is costly to learn, so other routes use the same copies if they can. */
  private withCopies(write: Played, purpose: Purpose, repeats: readonly number[]): GuessedState[] {
    if (repeats.length === 0) return []
    const variation = { kind: purpose.kind === 'two users' ? 'second user' : 'second row' } as const
    const pairOf = (first: PlannedRequest): GuessedPair => ({ purpose, first, second: { ...first, variation } })
    const others = this.survey
      .writesNear(write)
      .slice(0, MAX_OTHER_ROUTES + 1)
      .filter(({ journey, index }) => journey !== write.journey || index !== write.index)
    const pairs = [
      pairOf(this.planRequest(write)),
      ...others.map((other) => ({ ...pairOf(other), isIncidental: true })),
    ]
    return [{ ...this.survey.stateBefore(write.journey, write.index), repeats, pairs }]
  }
}

function merged(states: readonly GuessedState[]): GuessedState[] {
  return Array.from(Map.groupBy(states, stateKey).values(), (same) => ({
    ...same[0]!,
    pairs: same.flatMap(({ pairs }) => pairs),
  }))
}
