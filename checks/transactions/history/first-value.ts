import { canonical, samePlain } from '../../plain.ts'
import type { Key, TransactionHistory } from './transaction.ts'

/** Common default values. These are plausible as an initial value even if only one register returned them. */
const EMPTY: readonly unknown[] = [0, '', false, [], {}]

/**
 * Infers the registers' initial value: the only unwritten value that was read before any write to its register
 * completed. Undefined if there is none, or if it is an unusual value in a single register, which is more likely a bug.
 */
export function firstValueOf(history: TransactionHistory): unknown {
  const written = new Set<string>()
  const firstWrites = new Map<string, number>()
  for (const { input, outcome, returnedAtMs } of history) {
    for (const [action, key, value] of input) {
      if (action === 'r') continue
      written.add(canonical([key, value]))
      const name = canonical(key)
      if (outcome === 'ok') firstWrites.set(name, Math.min(returnedAtMs, firstWrites.get(name) ?? Infinity))
    }
  }
  const values = new Map<string, unknown>()
  const holders = new Set<string>()
  for (const { output, outcome, invokedAtMs } of history) {
    if (outcome !== 'ok' || !Array.isArray(output)) continue
    for (const [key, value] of foundIn(output)) {
      if (written.has(canonical([key, value]))) continue
      values.set(canonical(value), value)
      if (invokedAtMs <= (firstWrites.get(canonical(key)) ?? Infinity)) holders.add(canonical(key))
    }
  }
  if (values.size !== 1) return undefined
  const [value] = values.values()
  return holders.size > 1 || (holders.size === 1 && EMPTY.some((empty) => samePlain(empty, value))) ? value : undefined
}

function foundIn(output: NonNullable<TransactionHistory[number]['output']>): (readonly [Key, unknown])[] {
  return output.flatMap(([action, key, value]) =>
    action === 'r' && value !== null && value !== undefined ? [[key, value] as const] : [],
  )
}
