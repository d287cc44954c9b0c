import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Shown } from './system/shown.ts'
import { isIoError } from '../../runtime/disk/io-error.ts'

/** A cluster operation did not complete. With the outcome `unknown`, it may still have taken effect. */
export class NotDone extends Error {
  readonly outcome: 'failed' | 'unknown'

  constructor(reason: string, outcome: 'failed' | 'unknown' = 'failed') {
    super(reason)
    this.outcome = outcome
  }
}

/** Runs a cluster operation, turning `NotDone`, `UsageError` and an I/O error into a result for the user. */
export async function attempt(change: () => Promise<Shown>): Promise<Shown> {
  try {
    return await change()
  } catch (error) {
    if (!(error instanceof NotDone || error instanceof UsageError || isIoError(error))) throw error
    const outcome = error instanceof NotDone ? error.outcome : 'failed'
    const reason = error.message
    return { outcome, text: outcome === 'failed' ? `not done: ${reason}` : reason, document: { reason } }
  }
}

/** Corrects the result of a command that failed after one of its steps may have changed the cluster. */
export function markAsUnknown(shown: Shown): Shown {
  if (shown.outcome === 'yes') return shown
  const reason = String(shown.document['reason'] ?? shown.text).replace(/\.$/, '')
  return { ...shown, outcome: 'unknown', text: `${reason}. The command may have taken effect, or may still do so` }
}
