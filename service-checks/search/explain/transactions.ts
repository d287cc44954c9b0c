/** Finds transactions that did not do what their code suggests. */
import type { Cause, CauseStep } from '../../../checks/finding-cause.ts'
import type { JournalStep } from '../data/journal.ts'
import { causeStep } from './timeline.ts'

/** After a failed statement, PostgreSQL answers COMMIT with ROLLBACK, which drivers do not treat as an error. */
export function explainRolledBackCommit(journal: readonly JournalStep[]): Cause | undefined {
  const failed = journal.find(({ isLost }) => isLost)
  if (failed === undefined) return undefined
  const commit = listLaterSteps(journal, failed).find(({ statement }) => statement?.verb === 'commit')
  if (commit?.outcome !== 'rolled back') return undefined
  const steps = [
    causeStep('caught error', { step: failed, tables: [], isCall: false }),
    causeStep('rolled back', { step: commit, tables: [], isCall: false }),
  ]
  return { kind: 'interrupted', steps }
}

/** Returns the BEGIN of a transaction that a request has ended without any statement in it. */
export function findEmptyTransaction(journal: readonly JournalStep[]): CauseStep | undefined {
  const step = journal.find((begin) => {
    if (!begin.beginsTransaction || begin.isLost || begin.isFollowUp || begin.call === undefined) return false
    // MongoDB begins a transaction with its first statement.
    if (begin.statement?.store === 'mongodb') return false
    const [next] = listLaterSteps(journal, begin)
    const verb = next?.statement?.verb
    return verb === 'commit' || verb === 'rollback'
  })
  return step && causeStep('empty transaction', { step, tables: [], isCall: false })
}

function listLaterSteps(journal: readonly JournalStep[], step: JournalStep): readonly JournalStep[] {
  const later = journal.slice(journal.indexOf(step) + 1)
  return later.filter(({ connection, isFollowUp }) => connection === step.connection && !isFollowUp)
}
