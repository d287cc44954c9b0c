/** Words how far a check of operations is, and what has made it slow. */
import type { OperationFinding, ResetCost } from '../../results/operation-results.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { plural } from '../../../reports/text/words.ts'
import { headlineOf } from './finding.ts'
import { durationText } from './words.ts'

const NEW_WORLDS = 'Each trial had a new world, which is slow, because'

/** `remainingMs` is undefined until some trials have been timed. */
export function progressText(
  done: number,
  total: number,
  isRepeating: boolean,
  remainingMs: number | undefined,
): string {
  const estimate = remainingMs === undefined ? '' : `, about ${durationText(remainingMs)} left`
  return `${done} of ${plural(total, 'trial')} done${estimate}${isRepeating ? ' (repeating some with a fuller reset)' : ''}`
}

export function announcementOf(finding: OperationFinding): string {
  // The path of a call may have a credential, which only the final report can recognise.
  const differences = finding.differences.map((one) =>
    one.isCall ? { ...one, table: one.table.split('/', 1)[0]! } : one,
  )
  return new Secrets().redact(`found ${finding.id}. ${headlineOf({ ...finding, differences })}.`)
}

export function resetCostText(cost: ResetCost): string {
  switch (cost.kind) {
    case 'memory':
      return `The services restarted before each trial of ${cost.operations.join(', ')}, which leave something in memory. Turning off in-process caches for the test avoids that.`
    case 'cache':
      return 'A service caches data in memory, so trials waited for that to expire. A pass needs a restart for each.'
    case 'leftover':
      return `Some trials were repeated, because ${cost.operation} (${cost.response}) behaved differently after others although the data was reset.`
    case 'setup in memory':
      return `${NEW_WORLDS} ${cost.operation} (${cost.response}) behaves differently after a restart. Setup leaves something in memory, or a service has faults: false. Keeping that state in a database avoids this.`
    case 'files':
      return `Each trial of ${cost.operation ?? 'an operation'} had a new world, which is slow, because it writes files, which cannot be reset${cost.step ? ` (${cost.step})` : ''}.`
    case 'no reset':
      return `${NEW_WORLDS} there is no database, or one of the stores cannot be reset.`
    case 'pending work':
      return `${NEW_WORLDS} setup leaves a job pending that an operation needs.`
    case 'rate limit':
      return `${cost.operation} ran into a rate limit, so ${cost.remedy === 'wait' ? 'Petrel waited a minute' : 'the services restarted'} and the trial was repeated. A higher limit for the test avoids that.`
    case 'expiry':
      return `${cost.operation} got ${cost.status} after ${durationText(cost.afterMs)} of virtual time, so worlds were kept shorter. A login that lasts two hours avoids that.`
  }
}
