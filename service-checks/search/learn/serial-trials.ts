/** The serial trials that define the allowed outcomes. */
import { serialTrial, type Trial } from '../data/trial.ts'
import type { Profile } from './profile.ts'

/** Whether background work gets only the time that it needed in a serial run, or the whole of `settle`. */
export type Wait = 'quick' | 'full'

export function quickSingle(profile: Profile, label: string): Trial {
  return { ...serialTrial(label), waitMs: profile.waitMs([label]) }
}

/** A call that comes after the timers and workers have had their turn. */
export function lateSingle({ spec }: Profile, label: string): Trial {
  return { ...serialTrial(label), pauseMs: spec.settleMs }
}

/** Both orders of two operations, or two calls of one. */
export function serialPairs(profile: Profile, a: string, b: string, wait: Wait): readonly Trial[] {
  const orders =
    a === b
      ? [[a, a]]
      : [
          [a, b],
          [b, a],
        ]
  return orders.flatMap((operations) => {
    const waitMs = wait === 'quick' ? profile.waitMs(operations) : undefined
    // With background work, try the second operation both right after the first's response and after that work.
    const hasBackgroundWork = profile.backgroundMs(operations[0]!) > 0 || profile.observations.hasPendingWork
    const gapsMs = hasBackgroundWork ? [0, waitMs ?? profile.spec.settleMs] : [0]
    return gapsMs.map((gapMs): Trial => ({ kind: 'serial', operations, gapMs, waitMs }))
  })
}

/** The serial pairs with both calls in one second of the clock, and in different ones. */
export function pairsBySecond(profile: Profile, a: string, b: string): readonly Trial[] {
  return serialPairs(profile, a, b, 'full').flatMap((trial): Trial[] => [
    { ...trial, seconds: 'same' },
    { ...trial, seconds: 'different' },
  ])
}
