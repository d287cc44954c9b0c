/** Finds the origin of each value of a trial, from how it differs in twins that have one source of values changed. */
import { RACE_KINDS, type ValueSource } from '../../results/operation-results.ts'
import { type Instant, isSameInstant, timeOf } from '../data/instants.ts'
import { distinct, unique } from '../data/lists.ts'
import { EARLIER_IDS, type Origin } from '../data/masks.ts'
import type { Spec } from '../data/spec.ts'
import type { Changes, TrialResult } from '../data/trial.ts'
import { isWord, QUANTITY, tokensOf } from '../data/values.ts'
import { align, type AlignedLeaf } from './align.ts'

export interface Twin {
  readonly source: ValueSource
  readonly amount: number
  readonly result: TrialResult
}

export interface Classification {
  readonly origins: readonly Origin[]
  /** The sources whose twin changed a value that may also depend on the schedule. A second twin can tell. */
  readonly doubtful: readonly ValueSource[]
}

/** The tokens from `from` up to `to` of a value, and what a twin has in their place. */
interface Change {
  readonly twin: Twin
  readonly from: number
  readonly to: number
  readonly text: string
  readonly other: string
}

/** A twin with other timing may have used a few more or fewer ids. */
const MAX_ID_GAP = 100
/** Covers a program that rounds the clock to the nearest second. */
const CLOCK_SLACK_MS = 1000

export function classify(spec: Pick<Spec, 'operations'>, base: TrialResult, twins: readonly Twin[]): Classification {
  const { leaves, maps } = align(
    spec,
    base,
    twins.map(({ result }) => result),
  )
  const classified = leaves.map((leaf) => new LeafClassifier(leaf, base, twins).classify())
  return {
    origins: distinct([
      ...maps.map((path): Origin => ({ path, kind: 'map' })),
      ...classified.flatMap(({ origins }) => origins),
    ]),
    doubtful: unique(classified.flatMap(({ doubtful }) => doubtful)),
  }
}

class LeafClassifier {
  private readonly leaf: AlignedLeaf
  private readonly base: TrialResult
  private readonly twins: readonly Twin[]

  constructor(leaf: AlignedLeaf, base: TrialResult, twins: readonly Twin[]) {
    this.leaf = leaf
    this.base = base
    this.twins = twins
  }

  classify(): Classification {
    const { path, text, twins: others } = this.leaf
    const asData: Origin[] = others.includes(undefined) ? [] : [{ path, kind: 'data', text }]
    if (others.every((other) => other === undefined || other === text)) return { origins: asData, doubtful: [] }

    const tokens = tokensOf(text)
    const changes = this.twins
      .flatMap((twin, index) =>
        this.isOldInBoth(text, others[index], twin) ? [] : changesOf(tokens, others[index], twin),
      )
      .filter((change) => !this.isOldInBoth(change.text, change.other, change.twin))
    const followers = changes.flatMap((change) => this.following(change).map((origin) => ({ change, origin })))
    const followsAt = (position: number): readonly Origin[] =>
      followers.flatMap(({ change, origin }) => (change.from === position ? origin : []))
    const unexplained = changes.filter(
      (change) => this.following(change).length === 0 && !this.isShiftedByTiming(change, followsAt(change.from)),
    )
    const trusted = unexplained.filter((change) => this.isTrusted(change))
    const doubtful = unexplained.filter((change) => !trusted.includes(change) && this.twinsOf(change).length === 1)

    const generated = [
      ...followers.map(({ origin }) => origin),
      ...opaqueOrigins(path, tokens, trusted, (position) => followsAt(position).length > 0),
    ]
    const varying = [text, ...others].flatMap((one): Origin[] =>
      one === undefined ? [] : [{ path, kind: 'varying', text: one }],
    )
    return {
      origins: generated.length === 0 ? asData : [...generated, ...varying],
      doubtful: this.isRace ? [] : doubtful.map(({ twin }) => twin.source),
    }
  }

  private get isRace(): boolean {
    return RACE_KINDS.has(this.base.trial.kind)
  }

  private changesIn({ changes, later }: TrialResult): Changes {
    return this.leaf.isLater ? (later?.changes ?? changes) : changes
  }

  /** What `setup` generated differs in a twin, but is the same in all trials of the check. */
  private isOldInBoth(text: string, other: string | undefined, twin: Twin): boolean {
    return (
      other !== undefined &&
      this.changesIn(this.base).oldValues.includes(text) &&
      this.changesIn(twin.result).oldValues.includes(other)
    )
  }

  /** The id or the time that a change shows, if it is nothing but numbers that have moved by the twin's offset. */
  private following(change: Change): readonly Origin[] {
    const { path } = this.leaf
    const { source, amount } = change.twin
    const moved = movedQuantities(change)
    if (moved.length === 0) return []
    if (
      source === 'ids' &&
      moved.every(([ours, theirs]) => Math.abs(Number(theirs) - Number(ours) - amount) < MAX_ID_GAP)
    )
      return moved.map(([ours]) => ({ path, kind: 'id', first: Number(ours) - EARLIER_IDS }))
    if (source === 'clock' && moved.every((pair) => this.isSameTime(pair, change.twin))) return [{ path, kind: 'time' }]
    return []
  }

  /** Whether an id or a time differs only because the twin ran a little earlier or later, as with jitter. */
  private isShiftedByTiming(change: Change, followed: readonly Origin[]): boolean {
    const moved = movedQuantities(change)
    const isNearId = ([ours, theirs]: readonly [string, string]): boolean =>
      followed.some(({ kind }) => kind === 'id') && Math.abs(Number(theirs) - Number(ours)) < MAX_ID_GAP
    const isNearTime = (pair: readonly [string, string]): boolean =>
      followed.some(({ kind }) => kind === 'time') && this.isSameTime(pair, change.twin)
    return moved.length > 0 && moved.every((pair) => isNearId(pair) || isNearTime(pair))
  }

  private isSameTime([ours, theirs]: readonly [string, string], twin: Twin): boolean {
    const instantOf = (quantity: string, result: TrialResult): Instant | undefined => {
      const { period, serverPeriod, setupPeriods } = this.changesIn(result)
      const ms = timeOf(quantity, period[0])
      // A time may be computed from one that `setup` stored.
      return ms === undefined ? undefined : { ms, periods: [period, setupPeriods[0]!], serverPeriod }
    }
    const [one, other] = [instantOf(ours, this.base), instantOf(theirs, twin.result)]
    if (one === undefined || other === undefined) return false
    const periodsOf = (instant: Instant, index: number): Instant => ({ ...instant, periods: [instant.periods[index]!] })
    return [0, 1].some((index) => isSameInstant(periodsOf(one, index), periodsOf(other, index), CLOCK_SLACK_MS))
  }

  /** The indexes of the twins that vary the same source. */
  private twinsOf({ twin }: Change): readonly number[] {
    return this.twins.flatMap(({ source }, index) => (source === twin.source ? index : []))
  }

  /**
   * If the twin's writes came in another order, the change may be a race and must not be masked. A value that differs in
   * all three runs of a serial or fault trial is generated. A slower network always needs that much evidence.
   */
  private isTrusted(change: Change): boolean {
    const { source, result } = change.twin
    // A race between amounts or lists can end in any number of ways, and a read decides it as much as a write.
    if (this.isRace)
      return source !== 'elapsed' && result.order === this.base.order && result.interleaving === this.base.interleaving
    if (source === 'elapsed' && movedQuantities(change).length === 0) return false
    if (source !== 'elapsed' && result.order === this.base.order) return true
    const texts = [this.leaf.text, ...this.twinsOf(change).map((index) => this.leaf.twins[index])]
    return texts.length > 2 && !texts.includes(undefined) && unique(texts).length === texts.length
  }
}

/** The differing tokens one by one or, if the twin has another number of tokens, the whole differing middle. */
function changesOf(tokens: readonly string[], otherText: string | undefined, twin: Twin): Change[] {
  if (otherText === undefined) return []
  const others = tokensOf(otherText)
  if (others.length === tokens.length)
    return tokens.flatMap((text, from) =>
      text === others[from] ? [] : { twin, from, to: from + 1, text, other: others[from]! },
    )
  const shorter = Math.min(tokens.length, others.length)
  let [prefix, suffix] = [0, 0]
  while (prefix < shorter - 1 && tokens[prefix] === others[prefix]) prefix++
  while (prefix + suffix < shorter - 1 && tokens.at(-1 - suffix) === others.at(-1 - suffix)) suffix++
  const [text, other] = [tokens, others].map((all) => all.slice(prefix, all.length - suffix).join(''))
  return [{ twin, from: prefix, to: tokens.length - suffix, text: text!, other: other! }]
}

/** The pairs of numbers and dates that differ. Empty if anything else differs too. */
function movedQuantities({ text, other }: Change): readonly (readonly [ours: string, theirs: string])[] {
  if (text.replaceAll(QUANTITY, '0') !== other.replaceAll(QUANTITY, '0')) return []
  const theirs = other.match(QUANTITY) ?? []
  const pairs = (text.match(QUANTITY) ?? []).map((ours, index) => [ours, theirs[index]!] as const)
  return pairs.filter(([ours, their]) => ours !== their)
}

/** Joins the changes that no fixed word separates, and describes each part by the fixed words around it. */
function opaqueOrigins(
  path: string,
  tokens: readonly string[],
  changes: readonly Change[],
  isFollower: (position: number) => boolean,
): Origin[] {
  const sourcesAt = (position: number): ValueSource[] =>
    changes.flatMap(({ from, to, twin }) => (from <= position && position < to ? twin.source : []))
  const isVariable = (position: number): boolean => sourcesAt(position).length > 0 || isFollower(position)
  const fixedWords = tokens.flatMap((token, position) => (isWord(token) && !isVariable(position) ? position : []))
  const bounds = [-1, ...fixedWords, tokens.length]
  return bounds.slice(1).flatMap((nextWord, index): Origin[] => {
    const previousWord = bounds[index]!
    const between = Array.from({ length: nextWord - previousWord - 1 }, (_, offset) => previousWord + 1 + offset)
    const sources = between.flatMap(sourcesAt)
    if (sources.length === 0) return []
    const variable = between.filter(isVariable)
    const after = previousWord < 0 ? '' : tokens.slice(previousWord, variable[0]).join('')
    const before = nextWord === tokens.length ? '' : tokens.slice(variable.at(-1)! + 1, nextWord + 1).join('')
    const source = (['random', 'ids', 'clock', 'elapsed'] as const).find((one) => sources.includes(one))!
    return [{ path, kind: 'opaque', source, after, before }]
  })
}
