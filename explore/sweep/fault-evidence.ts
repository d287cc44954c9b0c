import { counted } from '../../checks/plain.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { FaultMenu } from '../scenario/scenario.ts'
import { DRAWN_KINDS } from '../faults/draw-faults.ts'

/** What runs of any kind, simulated or real, show about their faults. */
export interface FaultEvidence {
  readonly menu: FaultMenu
  readonly nemesis: readonly FaultKind[] | undefined
  readonly runs: number
  /** The names of the fault effects that were counted. */
  readonly effects: readonly string[]
}

/** From this many simulated runs, having no fault or no success at all is not put down to chance. */
export const MIN_CONCLUSIVE_RUNS = 20

/** These effects occur without a planned fault, so they count only if they were asked for. */
const BACKGROUND_EFFECTS: ReadonlySet<string> = new Set(['loss', 'duplication', 'buggify'])
/** A longer list of kinds says less than their number. */
const MAX_NAMED_KINDS = 5

/** Returns a sentence if faults were asked for and none took effect. */
export function describeMissingFaults({ menu, nemesis, runs, effects }: FaultEvidence): string | undefined {
  const { kinds = DRAWN_KINDS, without = [] } = menu
  const requested: readonly string[] = nemesis ?? kinds.filter((kind) => !without.includes(kind))
  const hasEffect = effects.some((effect) => !BACKGROUND_EFFECTS.has(effect) || requested.includes(effect))
  if (requested.length === 0 || hasEffect) return undefined
  const names = requested.length > MAX_NAMED_KINDS ? `${requested.length} kinds` : requested.join(', ')
  return `no fault took effect in ${counted(runs, 'run')} (requested: ${names}). To test without faults, use --nemesis none or "kinds: []".`
}

/** Returns one warning for all the notes, or none. */
export function describeMissingNotes(notes: readonly string[]): readonly string[] {
  if (notes.length === 0) return []
  const names = notes.map((note) => `"${note}"`).join(', ')
  return [`The fault model waits for the ${notes.length === 1 ? 'note' : 'notes'} ${names}, which no node wrote.`]
}
