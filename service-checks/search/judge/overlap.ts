/** A call that was meant to come before or after a job can land inside another run of it, and meet the very race on trial. */
import { isWrite } from '../../../sim/protocols/steps.ts'
import { hasTable } from '../../../stores/contract/data-access.ts'
import type { JournalStep } from '../data/journal.ts'
import type { Trial, TrialResult } from '../data/trial.ts'

/** Whether the call of a serial run and the job of `race` have overlapped, as they do in that trial. */
export function overlapsJob({ trial, journal = [] }: TrialResult, race: Trial): boolean {
  const isJobHeld = trial.job !== undefined && trial.pauseMs === undefined
  if (isJobHeld) return false
  const [ofJobs, ofCall] = [
    journal.filter(({ call }) => call === undefined),
    journal.filter(({ call }) => call !== undefined),
  ]
  if (race.kind === 'delay') {
    const write = ofCall.find(({ id }) => id === race.target?.step)
    return write !== undefined && ofCall.some((read) => !isWrite(read) && goesStale(read, write, ofJobs))
  }
  let read: JournalStep | undefined
  for (const step of ofJobs) {
    if (step.id === race.job?.step) read = step
    else if (step.id === race.target?.step && read !== undefined) {
      if (goesStale(read, step, ofCall)) return true
      read = undefined
    }
  }
  return false
}

/** Whether one of `others` may have committed a change to what was read, before the write that follows the read ended. */
function goesStale(read: JournalStep, write: JournalStep, others: readonly JournalStep[]): boolean {
  return others.some(({ effect, to, writes, changed, seenAt, answeredAt = Infinity }) => {
    const isBetween = read.seenAt < write.seenAt && answeredAt > read.seenAt && seenAt < (write.answeredAt ?? Infinity)
    const touchesRead = to === read.to && (writes === 'all' || writes.some((table) => hasTable(read.reads, table)))
    return isBetween && effect === 'commit' && changed?.length !== 0 && touchesRead
  })
}
