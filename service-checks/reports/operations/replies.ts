/** Connects the steps of a cause with the decoded trace, which has what the servers answered. */
import type { CauseStep } from '../../results/finding-cause.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import type { Activity } from '../../../reports/activity/readable.ts'
import type { Step } from '../../../reports/activity/step.ts'

export function timelineStepOf({ steps, trace }: Activity, cause: CauseStep): Step | undefined {
  const { sent, to, name } = cause
  if (sent === undefined) return undefined
  const atUs = trace.events[sent.event - 1]?.atUs
  const candidates = steps.filter(
    (step) =>
      step.node === sent.node &&
      step.sentUs === atUs &&
      (step.kind === 'statement' || step.kind === 'request') &&
      step.to?.startsWith(to) === true &&
      step.isRoutine !== true,
  )
  // Several statements can be sent in one instant. They are told apart by their first words, and then by their order.
  const verbOf = (text: string): string => text.trimStart().split(/\s/, 1)[0]!.toLowerCase()
  const alike = candidates.length === 1 ? candidates : candidates.filter(({ title }) => verbOf(title) === verbOf(name))
  return alike.length === 1 ? alike[0] : alike[sent.position]
}

export function withReplies(finding: OperationFinding, activity: Activity | undefined): OperationFinding {
  const { cause } = finding
  if (cause === undefined || activity === undefined) return finding
  const steps = cause.steps.map((step): CauseStep => {
    const seen = timelineStepOf(activity, step)
    if (seen === undefined) return step
    const { title, preview = '', result, failure, rows, errorCode } = seen
    // SQL has a text of its own. The documents of an insert are long, and explain nothing.
    const { store, verb } = step.statement ?? {}
    const showsArguments = (store === 'redis' && step.job === undefined) || (store === 'mongodb' && verb !== 'insert')
    const text = showsArguments ? `${title} ${preview.replaceAll(/,(?=")|(?<="):/g, '$& ')}`.trim() : step.text
    const reply = step.role === 'missing' ? failure : (failure ?? result)
    return { ...step, text, ...(reply !== undefined && { reply: { text: reply, rows, errorCode } }) }
  })
  return { ...finding, cause: { ...cause, steps } }
}
