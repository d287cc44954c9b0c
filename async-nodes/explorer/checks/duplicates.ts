/** Judges the server's data after a response was lost, or the user has pressed twice. */
import { hasSent } from '../user/requests.ts'
import { type Comparison, countStored, isStored, type Remark, SHOW_STORED_DATA, type WholeVisit } from './comparison.ts'

export function judgeDuplicates(comparison: Comparison): Remark | undefined {
  const { reference, markers } = comparison
  const canSeeDuplicates = markers.some((marker) => isStored(reference, marker))
  return canSeeDuplicates ? findDuplicate(comparison) : findUnseenRepeat(comparison)
}

/** A write that was sent only once cannot have been stored twice. A second login does no harm. */
function findUnseenRepeat({ run, reference, target, step, markers }: Comparison): Remark | undefined {
  const countWrites = ({ requests }: WholeVisit): number =>
    requests.filter((one) => one.route === target.route && markers.some((marker) => hasSent(one, marker))).length
  if (step.hasPassword || countWrites(run) <= countWrites(reference)) return undefined
  const text = 'the page sends it again, and no response shows whether the server has stored it twice'
  return { level: 'undecided', text, remedy: SHOW_STORED_DATA }
}

function findDuplicate({ run, reference, markers }: Comparison): Remark | undefined {
  for (const marker of markers) {
    const usualCounts = countStored(reference, marker)
    for (const [route, count] of countStored(run, marker)) {
      const usual = usualCounts.get(route) ?? 0
      if (usual === 0 || count <= usual) continue
      const text = `the server has stored "${marker}" again: the response to ${route} has it ${count} times, and otherwise ${usual}`
      return { level: 'failure', check: 'a value is stored once', text }
    }
  }
  return undefined
}
