import type { Millis, TimerName } from '../machine/machine.ts'
import { draw, mix, mixText, within } from '../random/mix.ts'

const PLAIN = /^[\w .:-]*$/

/** What tells a timer from others of its node: its name, or its record written out, whatever the order of its fields. */
export function timerKey(timer: TimerName): string {
  return typeof timer === 'string' ? timer : recordKey(timer)
}

function recordKey(timer: TimerName): string {
  // The same text as JSON.stringify of the sorted record, without making that record: requests arm and cancel many.
  const fields = timer as unknown as Readonly<Record<string, unknown>>
  let text = ''
  for (const name of Object.keys(fields).sort()) {
    const value = written(fields[name])
    if (value !== undefined) text += `${text === '' ? '{' : ','}${quoted(name)}:${value}`
  }
  return `${text === '' ? '{' : text}}`
}

function written(value: unknown): string | undefined {
  if (typeof value === 'string') return quoted(value)
  return Number.isSafeInteger(value) ? String(value) : JSON.stringify(value)
}

/** Names of fields and of kinds are mostly plain words, which need no escapes. */
function quoted(text: string): string {
  return PLAIN.test(text) ? `"${text}"` : JSON.stringify(text)
}

/**
 * How long a timer waits, in microseconds. A range is drawn by the node's luck, the timer's key, and how often that
 * timer was drawn before, so that no other timer's draws move it.
 */
export function timerDelayUs(
  after: Millis | readonly [min: Millis, max: Millis],
  luck: number,
  key: string,
  draws: number,
): number {
  return typeof after === 'number' ? toUs(after) : drawnDelayUs(after, mixText(luck, key), draws)
}

/** The same for who has kept the timer's own luck: that of the node, mixed with its key. */
export function drawnDelayUs(range: readonly [min: Millis, max: Millis], ownLuck: number, draws: number): number {
  return within(draw(mix(ownLuck, draws), 0), toUs(range[0]), toUs(range[1]))
}

export function toUs(ms: Millis): number {
  if (!(ms >= 0 && ms < 1e12)) throw new RangeError(`a timer needs a time from 0 ms up, not ${ms}`)
  return Math.round(ms * 1000)
}
