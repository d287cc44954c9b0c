/** Finds transactions that did not do what their code suggests. */
import type { Cause, CauseStep } from '../../results/finding-cause.ts'
import type { JournalStep } from '../data/journal.ts'
import type { TrialResult } from '../data/trial.ts'
import { type Action, causeStep, isRefusedCommit } from './timeline.ts'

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

/** Explains a race in which a request is acknowledged, although the server has refused its last COMMIT. */
export function explainIgnoredCommit(
  { journal = [], calls }: TrialResult,
  actions: readonly Action[],
): Cause | undefined {
  const steps = journal.filter(({ isFollowUp }) => !isFollowUp)
  const isIgnored = (commit: JournalStep): boolean => {
    const later = steps.slice(steps.indexOf(commit) + 1)
    // A retry sends the same statements again.
    const isRetried = later.some(({ call, id }) => call === commit.call && id === commit.id)
    return calls[commit.call ?? -1]?.outcome === 'ok' && !isRetried
  }
  const commit = steps.filter(isRefusedCommit).find(isIgnored)
  if (commit === undefined) return undefined

  const earlier = steps.slice(0, steps.indexOf(commit)).filter(({ call }) => call === commit.call)
  const transaction = earlier.filter(({ connection }) => connection === commit.connection)
  const failed = commit.outcome === 'rolled back' ? transaction.reverse().find(({ hasFailed }) => hasFailed) : commit
  const writes = actions.filter(({ isWrite, isInTransaction }) => isWrite && isInTransaction)
  const winner = writes.find(({ step, visibleAt }) => step.call !== commit.call && visibleAt !== undefined)
  const lost = writes.find(({ step, visibleAt }) => step.call === commit.call && visibleAt === undefined)
  if (failed === undefined || lost === undefined) return undefined
  return {
    kind: 'interrupted',
    steps: [
      ...(winner === undefined ? [] : [causeStep('committed', winner)]),
      ...(lost.step === failed ? [] : [causeStep('missing', lost)]),
      causeStep('caught error', { step: failed, tables: [], isCall: false }),
      ...(failed === commit ? [] : [causeStep('rolled back', { step: commit, tables: [], isCall: false })]),
    ],
  }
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
