/** Runs in which a ring meets its limits: values of the largest size, its quota, and days of a steady load. */
import type { BoundedOptions } from '../../checks/bounded.ts'
import type { ScenarioInput, Settings } from '../../explore/scenario/scenario.ts'
import type { Wish } from '../../nodes/dht/client.ts'
import type { DhtOptions } from '../../nodes/dht/state/dht.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import { hasDeployedSettings } from '../deployed.ts'

const KIB = 1024

/** A lower limit than the default keeps such runs cheap. It is above the size from which a node admits by bytes. */
export const LIMIT_BYTES = 20 * KIB
/** Each has room for one to three values of that size. */
export const SMALL_DISK_BYTES = [96 * KIB, 256 * KIB] as const
export const HEAP_BYTES = [400 * KIB, Infinity]
const LARGE_SHARE = 0.3

export function hasLargeValues({ choose }: Pick<ScenarioInput, 'choose'>): boolean {
  return hasDeployedSettings({ choose }) && choose('values', ['small', 'at the limit']) === 'at the limit'
}

export interface PlannedWish {
  readonly atMs: Millis
  readonly input: Wish
}

/**
 * Gives some values of one key the largest size. After the faults the client deletes that key, as the operator of a full
 * ring would, because replicas that have no room cannot become equal.
 */
export function withLargeValues(
  operations: readonly PlannedWish[],
  key: string,
  calmAtMs: Millis,
  random: Random,
): readonly PlannedWish[] {
  const cleanup = operations.find(({ atMs }) => atMs > calmAtMs)
  return operations.map((operation) => {
    const { atMs, input } = operation
    if (operation === cleanup) return { atMs, input: { action: 'delete', key, isBlind: true } }
    const mayBeLarge = input.action === 'put' && input.key === key && atMs < calmAtMs / 2
    if (!mayBeLarge || !random.chance(LARGE_SHARE)) return operation
    return { atMs, input: { ...input, value: input.value.padEnd(LIMIT_BYTES, '.') } }
  })
}

const LONG_RUN_MS = 3 * 86_400_000
const USUAL_RUNS = 6

/** What a long run changes, so that it reaches the bounds of the journal and of the remembered deletions. */
export const LONG_RUN_OPTIONS: Partial<DhtOptions> = {
  collectAfterMs: 7_200_000,
  compactAfterBytes: 20_000,
  maxCollectedKeys: 20,
}

/** Three days at the cost of six usual runs. */
export function longRunOf({ operations, durationMs }: Pick<Settings, 'operations' | 'durationMs'>): BoundedOptions {
  return { operations: USUAL_RUNS * operations, timeoutFactor: Math.floor(LONG_RUN_MS / (USUAL_RUNS * durationMs)) }
}

const PASSING_SHARE = 0.1

/** In a long run, clients also delete keys that nobody uses again, such as sessions, so that tombstones grow old. */
export function withPassingKey(wish: Wish, name: string, random: Random): Wish {
  return random.chance(PASSING_SHARE) ? { action: 'delete', key: `session ${name}`, isBlind: true } : wish
}
