/** Words what a check of operations tried, what it left out, and why it has no verdict. */
import {
  type Capability,
  type Omission,
  type OperationsResult,
  RACE_KINDS,
  type Remark,
  type UnknownReason,
} from '../../results/operation-results.ts'
import { plural } from '../../../reports/text/words.ts'
import { variationText } from './differences.ts'
import { resetCostText } from './progress.ts'
import { crashText, durationText, EXCUSES, literalList } from './words.ts'

const MAX_BODY_LENGTH = 200
/** The typed result lists all of them. */
const MAX_LISTED_PAIRS = 30

const MASKED: Readonly<Record<Extract<Omission, { kind: 'masked' }>['source'], string>> = {
  random: 'random values',
  clock: 'values computed from the clock',
  ids: 'values computed from new ids',
  elapsed: 'measurements of elapsed time',
  replica: 'names of replicas',
}
const UNTRIED: Readonly<Record<Capability, string>> = {
  kill: 'kills and leaks',
  'skip time': 'timeouts and jobs',
  'vary randomness': 'random branches',
  'fail steps': 'failing statements and calls',
  'hold commits': 'races within one statement',
  'answer errors': 'error statuses of providers',
}
const REMARKS: Readonly<Record<Remark['kind'], string>> = {
  'double deletion': 'Both calls of a deletion can succeed',
  'response differs': 'The data is right, but a response body matches no serial order',
  'repaired later': 'After a fault, background work restores the right state only later than "settle"',
}

export function trialNotes({
  trials,
  missedSteps,
  settleMs,
  prunedTrials,
  resetCosts,
  omissions,
  remarks,
}: OperationsResult): readonly string[] {
  const total = (isRace: boolean): number =>
    trials.filter(({ kind }) => RACE_KINDS.has(kind) === isRace).reduce((sum, count) => sum + count.trials, 0)
  const items = [
    ...omissions.map(omissionItem),
    ...remarks.map(({ kind, operations }): Item => ({ before: `${REMARKS[kind]}:`, name: operations.join(' || ') })),
  ]
  return [
    `Checked ${plural(total(true), 'race')} and ${plural(total(false), 'fault')}, with up to ${settleMs / 1000} s to settle. Steps not reached: ${missedSteps}.`,
    ...(prunedTrials === 0
      ? []
      : [
          `Left out ${plural(prunedTrials, 'trial')} that should show nothing new, such as races on other rows. To run them too, set prune: false.`,
        ]),
    ...resetCosts.map(resetCostText),
    ...[...new Set(items.map(({ before }) => before))].map((before) =>
      listText(items.filter((item) => item.before === before)),
    ),
  ]
}

/** One name in a note. The items with the same beginning share a note. */
interface Item {
  readonly before: string
  readonly name: string
  readonly after?: string
  readonly max?: number
}

function listText(items: readonly Item[]): string {
  const { before, after, max = Infinity } = items[0]!
  const rest = items.length > max ? ` and ${items.length - max} more, which onSummary lists` : ''
  const names = items.slice(0, max).map(({ name }) => name)
  return `${before} ${names.join(', ')}${rest}.${after === undefined ? '' : ` ${after}`}`
}

function omissionItem(omission: Omission): Item {
  switch (omission.kind) {
    case 'masked':
      return { before: `Not compared: ${MASKED[omission.source]} in`, name: omission.path }
    case 'id':
      return { before: 'Compared up to renaming: new ids in', name: omission.path }
    case 'time':
      return { before: 'Compared by their distance from the clock: times in', name: omission.path }
    case 'ignored':
      return { before: 'Ignored:', name: omission.path }
    case 'idle rows':
      return { before: 'Left out: the rows that an idle or restarting system adds to', name: omission.path }
    case 'drift':
      return { before: 'Compared only up to the changes that an idle system makes:', name: omission.path }
    case 'excused':
      return {
        before: `Not compared unless listed in "strict", because it ${EXCUSES[omission.reason]}:`,
        name: omission.path,
      }
    case 'pair':
      return {
        before: 'Not raced, for lack of common data:',
        name: omission.operations.join(' || '),
        max: MAX_LISTED_PAIRS,
      }
    case 'memory':
      return { before: 'Not compared unless "observe" returns it: the memory and the files of', name: omission.service }
    case 'opaque service':
      return { before: 'Not compared, because its provider does not expose it: the data of', name: omission.service }
    case 'same arguments':
      return {
        before: 'Raced only with the same arguments, which hides a lost update:',
        name: omission.operation,
        after: 'Give other requests in "alternatives", or in a journey.',
      }
    case 'last write wins':
      return {
        before: 'The last write wins, and also resends values that it does not change:',
        name: omission.operation,
        after: 'Saving a stale form undoes an earlier edit even serially, which this check accepts.',
      }
    case 'later work':
      return {
        before: 'Polled in the background, but nothing came of a call in the time that was skipped:',
        name: omission.path,
        after: 'Work that is due later was not checked.',
      }
    case 'unsupported job':
      return {
        before: 'No time was skipped, because a later job cannot be simulated in',
        name: omission.service,
        after: omission.reason,
      }
    case 'capability':
      return { before: 'Checked only in simulation:', name: UNTRIED[omission.capability] }
    case 'cache':
      return { before: 'Taken for a cache, in which a key may be missing:', name: omission.path }
    case 'stale cache':
      return {
        before: 'A race or a fault can leave a stale entry until it expires:',
        name: `${omission.path} (${durationText(omission.lifetimeMs)})`,
        after: 'List it in "strict" to make that a finding.',
      }
    case 'schedule':
      return {
        before: 'Stored schedules that cannot be read, so their jobs may not have run:',
        name: JSON.stringify(omission.expression),
      }
    case 'short skips':
      return {
        before: 'A scheduler works through every turn that it has missed, so time was skipped only in steps of about',
        name: durationText(omission.maxSkipMs),
        after: 'Daily jobs may not have run.',
      }
    case 'per replica':
      return { before: 'Differs from a world with one replica, but taken for no duplicate:', name: omission.path }
    case 'one replica':
      return {
        before: 'Not compared with one replica, because the check fails with only one of',
        name: omission.service,
      }
    case 'job race':
      return {
        before: 'Not raced with a job, because it fails by the time that the job is due:',
        name: omission.operation,
      }
    case 'timer':
      return {
        before: 'Timers that never fired, because they are longer than any skip of time:',
        name: `${omission.service} (${durationText(omission.dueMs)})`,
      }
  }
}

export function unconfirmedText(id: string): string {
  return `"${id}" was seen, but not again in a new world with the full wait.`
}

export function unknownText(reason: UnknownReason): string {
  switch (reason.kind) {
    case 'setup varies':
      return `the data after start-up and setup is not deterministic: ${reason.difference ? variationText(reason.difference) : 'it differed in two worlds'}. Keep the counters and clients of setup inside it.`
    case 'needs restart':
      return 'the service keeps state in memory, which only a restart would reset.'
    case 'only reads':
      return 'every operation is a read, so there is nothing to compare. Add one that writes.'
    case 'fails alone': {
      const { operation, response, body, crash, hasWaited } = reason
      const answer = body ? `${response} ${JSON.stringify(body).slice(0, MAX_BODY_LENGTH)}` : response
      const waited =
        ' The data kept changing after setup, so it was left to settle first. If it expires, shorten "settle".'
      return `${operation} fails on its own, without faults: ${crash ? crashText(crash) : answer}. Each operation must succeed directly after setup.${hasWaited ? waited : ''}`
    }
    case 'no effect': {
      const { operation, excused } = reason
      const except =
        excused &&
        `, except on ${excused.path}, which ${EXCUSES[excused.reason]} (strict: ${literalList([excused.path])} compares it)`
      return `${operation} has no visible effect${except ?? ''}. Declare a read with { run, read: true }, show other state with "observe" or "fakes", or classify errors with "outcome".`
    }
    case 'steps missed':
      return `${reason.missed} of ${reason.trials} trials of ${reason.operation} did not reach their step, such as ${reason.step}. It must take the same steps each time.`
    case 'stopped':
      if (reason.untried === undefined) return 'the check was stopped before it had planned all its trials.'
      return `the check was stopped, and has not run ${plural(reason.untried, 'trial')} of ${reason.operations.join(', ')}.`
    case 'unconfirmed':
      return `${unconfirmedText(reason.id)} Try another seed, or accept it with known: ${literalList([reason.id])}.`
  }
}
