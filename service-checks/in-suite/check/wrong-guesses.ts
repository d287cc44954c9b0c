/**
 * Remembers the guesses (see `Goal.isGuess`) whose requests did not work. Many tests have the same set-up, so each is
 * tried again only with other requests or rows.
 */
import { fingerprintGoal } from './cache/fingerprint.ts'
import type { Goal } from './goals.ts'

/** The most rows that are compared. Comparing more takes longer than trying the goal again. */
const MAX_COMPARED_ROWS = 2000

function identifySituation(goal: Goal): string | undefined {
  const tables = goal.states.flatMap((state) => [...state.values()]).flatMap(({ image }) => [...image.tables.values()])
  const rows = tables.reduce((sum, { entries }) => sum + entries.length, 0)
  if (rows > MAX_COMPARED_ROWS) return undefined
  // A tRPC caller's context has the user, which the request itself does not show.
  const contexts = goal.requests.map(({ original }) => original.captured.context)
  return fingerprintGoal(goal, [goal.key, goal.variant, contexts])
}

export class WrongGuesses {
  private readonly situations = new Set<string | undefined>()

  add(goal: Goal): void {
    this.situations.add(identifySituation(goal))
  }

  has(goal: Goal): boolean {
    const situation = goal.isGuess ? identifySituation(goal) : undefined
    return situation !== undefined && this.situations.has(situation)
  }
}
