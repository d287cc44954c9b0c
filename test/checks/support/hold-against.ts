import { entriesOf } from '../../../checks/linearizability/calls/entry.ts'
import type { Entry } from '../../../checks/linearizability/calls/entry.ts'
import type { Specialist } from '../../../checks/linearizability/specialist.ts'
import type { History } from '../../../checks/history.ts'
import type { Model } from '../../../checks/model.ts'
import { canonical } from '../../../checks/plain.ts'
import { hasOrderRemembering, isOrderOf } from './brute-force.ts'
import { brokenHistory, diceOf, playedHistory, wildHistory } from './dice.ts'
import type { Dice, Play } from './dice.ts'

export interface Tally {
  ok: number
  violated: number
  /** Histories that the specialized checker left undecided. */
  left: number
}

/**
 * Compares a specialized checker with brute force on small valid, corrupted and random histories.
 *
 * @returns the number of histories per verdict.
 * @throws if the verdicts differ or the evidence is invalid. The message includes the history.
 */
export function holdAgainstBruteForce<Input, State>(
  specialist: Specialist,
  play: Play<Input, State>,
  { seed, count, length }: { readonly seed: number; readonly count: number; readonly length: number },
): Tally {
  const tally: Tally = { ok: 0, violated: 0, left: 0 }
  for (let number = 0; number < count; number++) {
    const history = someHistory(play, diceOf(seed * 1_000_003 + number), length)
    const entries = entriesOf(history)
    const verdict = specialist(entries, play.model)
    if (verdict === undefined) {
      tally.left += 1
      continue
    }
    tally[verdict.verdict] += 1
    const expected = hasOrderRemembering(entries, play.model) ? 'ok' : 'violated'
    const wrong = (what: string) =>
      new Error(`history ${number} of seed ${seed}: ${what}\n${inLines(entries, play.model)}`)
    if (verdict.verdict !== expected) throw wrong(`is ${expected}, judged ${verdict.verdict}`)
    if (verdict.verdict === 'ok' && !isOrderOf(verdict.order(), entries, play.model)) {
      throw wrong(`an order that is none:\n${inLines(verdict.order(), play.model)}`)
    }
    if (verdict.verdict === 'violated') {
      const core = verdict.core()
      const isSound = core.every((entry) => entries.some((other) => isOpened(other, entry)))
      if (!isSound || hasOrderRemembering(core, play.model)) {
        throw wrong(`a core that is none:\n${inLines(core, play.model)}`)
      }
      if (verdict.evidence?.().operations.length === 0) throw wrong('evidence without operations')
    }
  }
  return tally
}

function someHistory<Input, State>(play: Play<Input, State>, dice: Dice, maxLength: number): History<Input, unknown> {
  const length = 1 + dice(maxLength)
  const kind = dice(5)
  if (kind === 0) return wildHistory(play, dice, length)
  const history = playedHistory(play, dice, length)
  return kind <= 2 ? history : brokenHistory(play, history, dice)
}

/** Whether `part` is `whole`, or a copy of it that is still pending or has no result. */
function isOpened(whole: Entry, part: Entry): boolean {
  if (whole === part) return true
  const isNoShorter = part.returned === Infinity || part.returned === whole.returned
  return whole.operation === part.operation && isNoShorter && part.output === undefined
}

export function inLines(entries: readonly Entry[], model: Model): string {
  return entries
    .map(
      ({ invoked, returned, input, output }) =>
        `${invoked}..${returned} ${model.describe(input, output)} ${canonical(input)} -> ${canonical(output)}`,
    )
    .join('\n')
}
