import type { GuessId } from '../../results/excuses.ts'
import type {
  Difference,
  OperationCheck,
  OperationFinding,
  Remark,
  Symptom,
  WarningReason,
} from '../../results/operation-results.ts'
import { unique } from '../data/lists.ts'
import type { Spec } from '../data/spec.ts'
import { BACKGROUND_WORK, isAboutPendingJob, type TrialResult } from '../data/trial.ts'
import type { FoundDifference } from './comparer.ts'

/** Something in a trial that no serial run explains. */
export interface Anomaly {
  readonly symptom: Symptom
  readonly result: TrialResult
  /** The nearest serial run, and how the trial differs from it. */
  readonly serial?: TrialResult | undefined
  readonly differences: readonly FoundDifference[]
  /** How the state after a failed operation differs from the one before it. */
  readonly remains?: readonly Difference[] | undefined
  readonly retry?: OperationFinding['retry']
  /** True if `strict` has called this very difference a bug, so that it is never a warning. */
  readonly isDeclaredBug?: boolean
  /** Set by `SeverityRules` if it is only a warning. */
  readonly warning?: readonly WarningReason[] | undefined
}

export interface ExcusedResponse {
  readonly status: string
  readonly body: unknown
}

/** A difference that a guess excuses. */
export interface GuessedDifference {
  readonly rule: GuessId
  readonly difference: Difference
  /** What the trial shows if `strict` overrules the guess. The comparer applies `strict` to stored data itself. */
  readonly otherwise?: Anomaly
  /** The response that matches no serial run, and one that the nearest has instead. */
  readonly responses?: { readonly now: ExcusedResponse; readonly serial: ExcusedResponse | undefined }
}

/** What one rule says about a trial. An empty ruling is a plain pass. */
export interface Ruling {
  readonly anomaly?: Anomaly | undefined
  readonly remark?: Remark | undefined
  /** True if a batch has done only some of its items, so that no serial run shows what a further call should do. */
  readonly isPartialBatch?: boolean
  /** The differences from the matching serial run that did not count. */
  readonly excused?: readonly FoundDifference[] | undefined
  readonly guessed?: readonly GuessedDifference[] | undefined
}

const CHECK_OF: Readonly<Record<Symptom['kind'], OperationCheck>> = {
  'no serial order': 'race',
  'both succeed': 'race',
  'server error': 'race',
  'same response': 'race',
  'value not stored': 'race',
  'wrong response': 'race',
  'overwritten by background': 'race',
  'depends on schedule': 'race',
  'start-up': 'race',
  'stale read': 'race',
  'depends on order': 'order',
  repeated: 'repeated',
  lost: 'lost',
  'half done': 'half done',
  'refused but done': 'half done',
  crash: 'crash',
  outage: 'stuck',
  hang: 'stuck',
  'open transaction': 'stuck',
  'keeps failing': 'stuck',
  'no effect afterwards': 'stuck',
}

export function checkOf({ symptom }: Anomaly): OperationCheck {
  return CHECK_OF[symptom.kind]
}

/** The names that the test gave to the operations of a trial. */
export function namesIn({ operations }: Pick<Spec, 'operations'>, { trial }: TrialResult): string[] {
  if (isAboutPendingJob(trial)) return [BACKGROUND_WORK]
  return trial.operations.map((label) => operations[label]!.name)
}

/** Names a finding in reports, tokens and `known`. Released tests depend on these strings. */
export function idOf(spec: Pick<Spec, 'operations'>, anomaly: Anomaly): string {
  const { symptom, result } = anomaly
  if (symptom.kind === 'crash') {
    const { service, frame, shape } = symptom
    return frame === undefined ? `crash: ${service}: ${shape}` : `crash: ${service} at ${frame.replace(/:\d+$/, '')}`
  }
  if (symptom.kind === 'start-up') return 'race: start-up'
  const names = namesIn(spec, result)
  const check = checkOf(anomaly)
  if (symptom.kind === 'stale read') return `race: ${symptom.operation} || replica lag`
  if (result.trial.kind === 'race') return `${check}: ${names.sort().join(' || ')}`
  if (check === 'race') return `race: ${names[0]} || background`
  return `${check}: ${unique(check === 'order' ? names.sort() : names).join(', ')}`
}

/** An error and a warning may have the same id, but one never stands for the other. */
export function identityOf(spec: Pick<Spec, 'operations'>, anomaly: Anomaly): string {
  return JSON.stringify([idOf(spec, anomaly), anomaly.warning !== undefined])
}
