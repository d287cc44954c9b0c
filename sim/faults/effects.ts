import type { FaultKind } from './faults.ts'

/** The effects that are counted under another name than that of their kind. */
const KIND_OF_EFFECT: ReadonlyMap<string, FaultKind> = new Map([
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
