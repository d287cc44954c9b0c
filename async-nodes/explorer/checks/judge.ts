/** Compares a run that has one change with the same steps without it. */
import type { Change } from '../plan/changes.ts'
import type { VisitLog } from '../user/visit-log.ts'
import { Comparison, isWhole, type Remark } from './comparison.ts'
import { judgeDuplicates } from './duplicates.ts'
import { judgeFailure } from './failed-request.ts'
import { hasSameIntent, judgeLateResponse, judgeTyping } from './late-response.ts'

interface Judge {
  /** Whether the comparison can show anything. */
  readonly applies: (comparison: Comparison) => boolean
  readonly judge: (comparison: Comparison) => Remark | undefined
  /** Whether it compares texts, which time and chance can change too. */
  readonly readsScreens: boolean
}

const ALWAYS = (): boolean => true
const hasTypedText = ({ markers }: Comparison): boolean => markers.length > 0
const DUPLICATES: Judge = { applies: hasTypedText, judge: judgeDuplicates, readsScreens: false }
const JUDGES: Readonly<Record<Change, Judge>> = {
  failure: { applies: ALWAYS, judge: judgeFailure, readsScreens: true },
  'lost response': DUPLICATES,
  'second press': DUPLICATES,
  'late response': { applies: hasSameIntent, judge: judgeLateResponse, readsScreens: true },
  typing: { applies: ALWAYS, judge: judgeTyping, readsScreens: false },
}

export interface References {
  readonly reference: () => VisitLog
  readonly later: () => VisitLog
}

/** Undefined if the two runs cannot be compared, as when the change has kept the user from a later step. */
export function judgeChange(
  change: Change,
  run: VisitLog,
  others: References,
): { readonly remark?: Remark | undefined } | undefined {
  if (!isWhole(run) || run.target === undefined) return undefined
  const reference = others.reference()
  if (!isWhole(reference)) return undefined
  const { applies, judge, readsScreens } = JUDGES[change]
  const plain = new Comparison(run, reference)
  if (!applies(plain)) return undefined
  const remark = judge(plain)
  // Noise can also hide that a failed write looks like a successful one.
  const mayBeHidden = change === 'failure' && run.target.isWrite && run.final.marks === reference.final.marks
  if (!readsScreens || (remark === undefined && !mayBeHidden)) return { remark }
  const later = others.later()
  return { remark: isWhole(later) ? judge(new Comparison(run, reference, later)) : remark }
}
