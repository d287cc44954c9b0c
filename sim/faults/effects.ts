import type { FaultKind } from './faults.ts'

/** Counted once in a run in which every server has started its upgraded code. It is no fault of its own. */
export const COMPLETED_UPGRADE = 'completed-upgrade'

/** The effects that are counted under another name than that of their kind. */
const KIND_OF_EFFECT: ReadonlyMap<string, FaultKind | 'upgrade'> = new Map([
  [COMPLETED_UPGRADE, 'upgrade'],
  ['delay-constant', 'delay'],
  ['delay-uniform', 'delay'],
  ['delay-exponential', 'delay'],
  ['delay-long-tailed', 'delay'],
  ['partial-partition', 'partition'],
  ['bridge', 'partition'],
  ['torn-write', 'power-loss'],
  ['lost-message', 'loss'],
  ['doubled-message', 'duplication'],
  ['slow-message', 'delay'],
  ['corrupted-message', 'corruption'],
])

export function kindOfEffect(effect: string): string {
  return KIND_OF_EFFECT.get(effect) ?? effect
}

/** The kinds of fault that have had these effects, sorted. */
export function listKindsOfEffects(effects: Iterable<string>): readonly string[] {
  return [...new Set(Array.from(effects, kindOfEffect))].sort()
}

export function includesAll(kinds: readonly string[], needed: readonly string[]): boolean {
  return needed.every((kind) => kinds.includes(kind))
}

/** How many faults have taken effect. */
export function countFaults(effects: { readonly [effect: string]: number }): number {
  const total = Object.values(effects).reduce((sum, times) => sum + times, 0)
  return total - (effects[COMPLETED_UPGRADE] ?? 0)
}
