/** What requests do in one state, and which of them are worth racing. */
import { type DataAccess, mayTouch } from '../../../stores/contract/data-access.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import type { Message } from '../format/journey.ts'
import { fieldsNamingRows } from '../rivals/values.ts'
import type { PlannedRequest } from './catalogue.ts'
import type { Purpose } from './guessed-states.ts'
import { type State, stateKey } from './survey.ts'

/** A request that gets its expected answer and writes in a state. */
export interface AvailableWrite {
  readonly request: PlannedRequest
  readonly route: string
  readonly shape: string
  readonly outline: string
  /** Whether it succeeds a second time. A coupon with one use left makes another kind of write than one with two. */
  readonly isRepeatable: boolean | undefined
  /** Where its response leads. */
  readonly redirect: string | undefined
  /** True if it is only here for its pairs. */
  readonly isOnlyRival?: boolean
  /** True if it could not be tried beforehand, and no test has sent it here. If it fails, nothing is missing. */
  readonly isGuess?: boolean
}

/** Two writes by their indexes. They change the same row, or else one may use a row that the other changes. */
export interface Conflict {
  readonly writes: readonly [number, number]
  readonly isOnSameRow: boolean
  /** The reason for racing the writes, if they come from a guessed state. */
  readonly purpose?: Purpose
  /** True if they have no row in common after all. */
  readonly isDisjoint?: boolean
}

export interface ExploredState extends State {
  readonly writes: readonly AvailableWrite[]
  readonly conflicts: readonly Conflict[]
}

export interface ChangedRow {
  readonly service: string
  readonly table: string
  /** The columns of the table's key. */
  readonly key: readonly string[]
  readonly row: StoredRow
  /** Set for a row that existed before. */
  readonly identity: string | undefined
}

export interface Footprint {
  readonly rows: readonly ChangedRow[]
  /** By service. */
  readonly access: ReadonlyMap<string, DataAccess>
}

export function isOnSameRow(a: Footprint, b: Footprint): boolean {
  const identities = new Set(a.rows.map(({ identity }) => identity))
  return b.rows.some(({ identity }) => identity !== undefined && identities.has(identity))
}

function mayAffect({ rows }: Footprint, { access }: Footprint): boolean {
  return rows.some(({ service, table, row }) => access.has(service) && mayTouch(access.get(service)!, table, row))
}

function mayConflict(a: Footprint, b: Footprint): boolean {
  return isOnSameRow(a, b) || mayAffect(a, b) || mayAffect(b, a)
}

export function conflictsOf(footprints: readonly Footprint[]): Conflict[] {
  return footprints.flatMap((a, first) =>
    footprints.flatMap((b, second): Conflict[] =>
      first < second && mayConflict(a, b) ? [{ writes: [first, second], isOnSameRow: isOnSameRow(a, b) }] : [],
    ),
  )
}

/** Undefined if racing the two would not serve the purpose. */
export function conflictFor(purpose: Purpose, a: Footprint, b: Footprint): Conflict | undefined {
  const conflict = { writes: [0, 1], purpose, isOnSameRow: isOnSameRow(a, b), isDisjoint: !mayConflict(a, b) } as const
  if (purpose.kind === 'boundary' || purpose.kind === 'two users') return conflict
  const isWorthwhile = purpose.kind === 'refusal' ? conflict.isOnSameRow : !conflict.isDisjoint
  return isWorthwhile ? conflict : undefined
}

/** Joins what is known about equal states, so that each is learned once. */
export function mergedStates(states: readonly ExploredState[]): ExploredState[] {
  const keyOf = ({ request }: AvailableWrite): string => JSON.stringify(request)
  return Array.from(Map.groupBy(states, stateKey).values(), (same) => {
    const byRequest = Map.groupBy(
      same.flatMap(({ writes }) => writes),
      keyOf,
    )
    const keys = [...byRequest.keys()]
    const writes = Array.from(
      byRequest.values(),
      (equal) => equal.find(({ isOnlyRival }) => isOnlyRival !== true) ?? equal[0]!,
    )
    const conflicts = same.flatMap((state) => {
      const moved = (index: number): number => keys.indexOf(keyOf(state.writes[index]!))
      return state.conflicts.map((one): Conflict => ({
        ...one,
        writes: [moved(one.writes[0]), moved(one.writes[1])],
      }))
    })
    return { ...same[0]!, writes, conflicts }
  })
}

/** The request with the two rows exchanged that it names and updates, as for a transfer in the other direction. */
export function reversalOf(
  request: PlannedRequest,
  message: Message,
  rows: readonly ChangedRow[],
): PlannedRequest | undefined {
  const updated = rows.filter(({ identity }) => identity !== undefined)
  for (const same of Map.groupBy(updated, ({ service, table }) => `${service}/${table}`).values()) {
    const fields = fieldsNamingRows(
      message,
      same.map(({ row }) => row),
      same[0]!.key,
    )
    if (fields !== undefined) return { ...request, variation: { kind: 'reversed', fields } }
  }
  return undefined
}
