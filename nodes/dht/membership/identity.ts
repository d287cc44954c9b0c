import type { Random } from '../../../sim/machine/machine.ts'
import { drawPosition } from '../../ring/ring.ts'
import { drawName } from './names.ts'
import type { DhtContext, Identity } from '../state/state.ts'

/** SHA-1 has 160 bits. */
export const POSITION_DIGITS = 40

/** Generates a random identity for a node with an empty disk. */
export function drawIdentity(random: Random, tokens: number, name?: string): Identity {
  return {
    id: drawUuid(random),
    name: name ?? drawName(random),
    tokens: Array.from({ length: tokens }, () => drawPosition(random, POSITION_DIGITS)),
  }
}

/** A random UUID (RFC 9562, section 5.4): version 4, variant 10. */
export function drawUuid(random: Random): string {
  const digits = drawPosition(random, 32)
  const variant = '89ab'[random.integer(0, 3)]!
  return [
    digits.slice(0, 8),
    digits.slice(8, 12),
    `4${digits.slice(13, 16)}`,
    `${variant}${digits.slice(17, 20)}`,
    digits.slice(20),
  ].join('-')
}

/**
 * Generates a writer name for vector clocks. Each incarnation needs a new one, because a node whose disk was lost or
 * restored cannot know which counters it has already used.
 */
export function drawActor({ name }: Identity, ctx: DhtContext): string {
  return `${name}-${drawPosition(ctx.random.named('actor'), 12)}`
}
