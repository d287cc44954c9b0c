/** Words one finding of `checkOperations`. */
import {
  type ArgumentEdit,
  type CallSummary,
  type FindingTrial,
  type OperationFinding,
  type RequestSummary,
  STATUS_AFTER_WORK,
  type WarningReason,
} from '../../results/operation-results.ts'
import { omitQueueIndexes, readJob } from './queued-jobs.ts'
import { narrowRows } from './row-columns.ts'
import type { Violation } from '../../../checks/verdict.ts'
import type { Secrets } from '../../../reports/activity/secrets.ts'
import { journeyLines } from '../journeys/finding.ts'
import { comparisonOf } from './comparison.ts'
import { brief, describeJob, withoutCredentials } from './differences.ts'
import { offersOf } from './hints.ts'
import { describeIndexes } from './index-advice.ts'
import { describeOtherDamage } from './other-damage.ts'
import { patternOf } from './patterns.ts'
import { crashText, literal } from './words.ts'

const MAX_DIFFERENCES = 8
const MAX_HEADLINE_TABLES = 3
/** What a report calls the operations of a trial. */
export const LETTERS = ['A', 'B'] as const

/** The finding as the failure of the run that shows it. Reports add its cause and its fixes, which need the trace. */
export function violationOf(
  given: OperationFinding,
  { ordinal, secrets }: { readonly ordinal?: number; readonly secrets?: Secrets | undefined } = {},
): Omit<Violation, 'atMs' | 'operations'> {
  const finding = narrowRows(withoutCredentials(given, secrets))
  const offers = offersOf(finding).map(({ sentence, code }) => `${sentence} ${code}`)
  const { expected, received } = comparisonOf(finding, MAX_DIFFERENCES)
  const comparison =
    expected.length === 0 ? [] : [`Expected: ${expected.join('; ')}`, `Received: ${received.join('; ')}`]
  const because = [
    ...comparison,
    ...requestLines(finding),
    ...adviceLines(finding),
    ...describeOtherDamage(finding),
    ...detailLines(finding),
    ...offers,
  ]
  // Failures of one shape are merged, also between shards. Tokens without an ordinal expect the id alone.
  const isWarning = ordinal !== undefined && finding.severity === 'warning'
  const shape = `${finding.id}${isWarning ? ' (warning)' : ''}${ordinal ? ` #${ordinal + 1}` : ''}`
  return { property: finding.id, shape, summary: headlineOf(finding), because, wholeRun: true, finding }
}

/** What goes wrong, and in which data. */
export function headlineOf(finding: OperationFinding): string {
  const names = omitQueueIndexes(finding.differences).map((difference) => {
    const job = readJob(difference)
    return job === undefined ? difference.table : describeJob(job)
  })
  const tables = [...new Set(names)]
  const more = tables.length > MAX_HEADLINE_TABLES ? ` and ${tables.length - MAX_HEADLINE_TABLES} more` : ''
  // These tables often lack the effect, so they must not read as the part that remains.
  const lead = finding.symptom.kind === 'half done' ? 'see ' : ''
  const data = tables.length === 0 ? '' : ` (${lead}${tables.slice(0, MAX_HEADLINE_TABLES).join(', ')}${more})`
  const [a, b] = finding.trial.operations
  const both = a === b ? `Two concurrent calls of ${a}` : `Concurrent calls of ${a} and ${b}`
  return symptomText(finding, { a, b, both, of: (operation) => operation }) + data
}

/** The name of the bug and what goes wrong, in terms of A and B. */
export function sentenceOf(finding: OperationFinding): string {
  const { operations } = finding.trial
  const [a, b] = LETTERS
  const of = (operation: string): string =>
    operations[0] === operations[1] ? 'one of them' : (LETTERS[operations.indexOf(operation)] ?? operation)
  const text = symptomText(finding, { a, b, both: `Concurrent requests ${a} and ${b}`, of })
  const title = finding.severity === 'warning' ? warningText(finding) : patternOf(finding)
  return title === undefined ? `${text}.` : `${title}. ${text}.`
}

function withoutService(path: string): string {
  return path.slice(path.indexOf('/') + 1)
}

/** Why a warning is no error. */
export function warningText(finding: OperationFinding): string {
  const { warningReasons: reasons = [] } = finding
  const reason: WarningReason = reasons.find(({ kind }) => kind === 'mail') ?? reasons[0]!
  switch (reason.kind) {
    case 'log':
      return `${withoutService(reason.table)} can be wrong, but no request reads it`
    case 'history':
      return `${withoutService(reason.table)} can show a repeated or stale entry, but no write depends on it`
    case 'counter':
      return `${withoutService(reason.table)} can count a request twice, but it expires within a minute`
    case 'mock':
      return `a fault changes the calls to ${withoutService(reason.table)}, but that is a mock and may be harmless`
    case 'bookkeeping':
      return `${withoutService(reason.table)}.${reason.column} is only bookkeeping`
    case 'sort key':
      return `two rows can get one ${reason.column}, but it only sorts them`
    case 'job':
      return `the job "${reason.name}" can be lost, but the request tolerates that`
    case 'mail':
      return 'a mail can be lost, but it has no code or link'
    case 'server error':
      return `a ${patternOf(finding) ?? 'race'} ends in 5xx, but the data is right`
    case 'retry repairs':
      return 'a fault ends in 5xx and a partial write, but a retry repairs it'
    case 'unnoticed':
      return `a failed request changes ${reason.tables.map(withoutService).join(', ')}, but no request of the tests notices`
    case 'commit reply':
      return 'a request is refused if the reply to its COMMIT is lost, but its data is whole'
    case 'double deletion':
      return 'two deletions both succeed'
  }
}

interface Names {
  readonly a: string | undefined
  readonly b: string | undefined
  readonly both: string
  readonly of: (operation: string) => string
}

function symptomText({ symptom, trial: { calls } }: OperationFinding, { a, b, both, of }: Names): string {
  const subject = calls.length > 1 ? `${a}, when retried,` : a
  switch (symptom.kind) {
    case 'no serial order':
      return `${both} leave the wrong data`
    case 'both succeed':
      return `${both} both succeed, although one should be refused`
    case 'server error':
      return `${both} make ${of(symptom.operation)} fail with ${symptom.status}`
    case 'same response':
      return `${both} get the same response, which only one should get`
    case 'value not stored':
      return `${both} make ${of(symptom.operation)} return a new value that is not the stored one`
    case 'wrong response':
      return `${symptom.operation} returns something that it never returns when the requests come in turn`
    case 'overwritten by background':
      return `Background work overwrites or ignores what ${a} has written`
    case 'depends on schedule':
      return `One call of ${a} has different effects, depending on the timing of its background work`
    case 'stale read':
      return `${symptom.operation} goes wrong if it reads from a replica that lacks a recent write`
    case 'start-up':
      return `${a} fails if the replicas start together, and works if they start in turn`
    case 'depends on order':
      return `${a} and ${b} end differently, depending on which comes first`
    case 'repeated':
      return `${calls.length === 0 ? 'A pending job' : subject} takes effect more than once`
    case 'lost':
      if (calls.length === 0) return 'A pending job ends without its whole effect'
      return `${subject} is acknowledged, but its effect is missing or wrong`
    case 'half done':
      return `${subject} fails, but part of its effect remains`
    case 'refused but done':
      return `${subject} is refused, but takes effect`
    case 'crash':
      return crashText(symptom)
    case 'outage':
      return `A service does not come back: ${symptom.reason.replace(/\.$/, '')}`
    case 'hang':
      return `${symptom.isAfterwards ? 'Afterwards, another call of ' : ''}${symptom.operation} gets no response within ${symptom.limitMs / 1000} s`
    case 'open transaction':
      return 'A transaction or lock stays open after the calls have ended'
    case 'keeps failing':
      return `${a} keeps failing after the fault has ended (${symptom.response})`
    case 'no effect afterwards':
      return `After the fault has ended, another call of ${a} (${symptom.response}) does not have its usual effect`
  }
}

/** What A and B are, what they got, and when they met. */
export function requestLines({ trial, cause }: OperationFinding): readonly string[] {
  const { operations, requests = [], calls, kind } = trial
  const requestText = ({ method, target, body }: RequestSummary): string =>
    `${method} ${target}${body === undefined ? '' : ` ${brief(JSON.stringify(body), false)}`}`
  const lines = operations.slice(0, LETTERS.length).map((label, index) => {
    const isRepeat = index > 0 && label === operations[0]
    const sent = isRepeat ? 'the same request' : requests[index]?.map(requestText).join(', ') || label
    const own = operations.length === 1 ? calls : calls.slice(index, index + 1)
    const responses = [...new Set(own.map(({ response }) => response))].join(', then ')
    return `${LETTERS[index]}: ${sent}${responses && ` -> ${responses}`}`
  })
  const isShownByLanes = kind === 'race' && cause?.kind === 'stale read' && !trial.isOnTwoReplicas
  const jobStep = cause?.steps.find(({ job, name }) => job !== undefined && trial.step?.name?.endsWith(name))
  const stepName =
    jobStep === undefined ? trial.step?.name : trial.step?.name?.replace(jobStep.name, () => jobStep.text)
  return isShownByLanes ? lines : [...lines, `When: ${circumstancesOf(trial, stepName)}`]
}

/** The further routes or operations that have the same cause. */
export function otherRoutesOf({ related: { operations = [] }, trial }: OperationFinding): readonly string[] {
  // A label continues the name of its operation, as in `pay (alternative 1)`.
  const isOwn = (name: string): boolean =>
    trial.operations.some((label) => label === name || label.startsWith(`${name} (`))
  return trial.operations.length === 0 ? operations.slice(1) : operations.filter((name) => !isOwn(name))
}

export function otherRoutesLine(finding: OperationFinding): readonly string[] {
  const others = otherRoutesOf(finding)
  if (others.length === 0) return []
  const readers = others.filter((route) => finding.related.staleReaders?.includes(route))
  const advice = readers.map((route) => `${route} also reads before it writes, so make the same change there.`)
  return [`Also with: ${others.join(', ')}`, ...advice]
}

/** What to do, where no remedy says it. */
export function adviceLines(finding: OperationFinding): readonly string[] {
  const { symptom, trial, retry, mocks = [], doubt, related } = finding
  const [repairedStep] = related.repairedSteps ?? []
  const mockNames = mocks.map(({ name, source }) => (source === undefined ? name : `${name} (${source})`))
  const all = [
    ...describeIndexes(finding),
    doubt !== undefined &&
      `Not certain: ${doubt.source === undefined ? 'a timer' : `the job scheduled at ${doubt.source}`} may repair this later. If it does not, set "timersRepair": false.`,
    mocks.length > 0 &&
      `Mocks called: ${mockNames.join(', ')}.${trial.kind === 'race' ? ' If one replaces a lock, production may not have this race.' : ''}`,
    // Nobody repeats a call that has been acknowledged.
    retry !== undefined &&
      symptom.kind === 'half done' &&
      `Calling it again (${retry.response}) ${retry.repairs ? 'repairs' : 'does not repair'} this.${retry.isUndeclared ? ' If clients always retry, declare it retryable.' : ''}`,
    retry?.repairs === false &&
      repairedStep !== undefined &&
      `Calling it again repairs the data if the fault is at ${repairedStep}.`,
    symptom.kind === 'stale read' &&
      'Read from the primary here, or wait until pg_last_wal_replay_lsn() on the replica has reached the write.',
    trial.holdsCommit === true &&
      'A statement does not see what another has yet to commit. Take a lock in an earlier statement of the same transaction, or add a unique constraint if the rows may never repeat.',
    symptom.kind === 'depends on schedule' &&
      'If the request does not await this write, await it before the next statement and the response.',
    trial.status === STATUS_AFTER_WORK
      ? 'A provider can do the work and still answer 5xx. Treat that like a lost response, and repeat the call with the same idempotency key.'
      : trial.status !== undefined &&
        'Check the status of the response, and treat 429 and 5xx like a lost connection. fetch does not throw for them.',
    trial.kind === 'replicas' &&
      'Each replica does this work. Let one claim it first, with FOR UPDATE SKIP LOCKED or a unique row for each run.',
    symptom.kind === 'server error' &&
      'Handle the conflict, or answer 409 or 503 so that the client knows to try again.',
  ]
  return all.filter((line) => typeof line === 'string')
}

/** How the trial went, and which others have the same cause. */
export function detailLines(finding: OperationFinding): readonly string[] {
  const { id, trial, serialCalls, differences, related } = finding
  const all = [
    ...(finding.journey === undefined ? [] : journeyLines(finding.journey)),
    trial.step?.source !== undefined && `Step: ${trial.step.name} (${trial.step.source})`,
    ...Object.entries(trial.edits).map(([label, edit]) => `${label} is the same request ${editText(edit)}`),
    serialCalls !== undefined && `Expected is from the nearest serial run: ${callsText(serialCalls)}`,
    differences.some(({ isCall, isDuplicate }) => isCall && isDuplicate === true) &&
      'If the other system recognises a repeated call by a header or field, name that in "idempotencyKeys".',
    related.ids.length > 1 && `Probably the same cause: ${related.ids.filter((other) => other !== id).join('; ')}.`,
    related.trials > 1 && `Seen in ${related.trials} trials.`,
  ]
  return all.filter((line) => typeof line === 'string')
}

function circumstancesOf(trial: FindingTrial, at = 'a step that was not reached'): string {
  const { kind, operations, step, isOnTwoReplicas, keepsConnection, stallMs = 0, repeats, holdsCommit, status } = trial
  const [a, b] = LETTERS
  const inTurn = LETTERS.slice(0, operations.length).join(' and then ')
  const replicas = isOnTwoReplicas ? ' on another replica' : ''
  return {
    serial: `${inTurn || 'nothing'} is called, without faults`,
    race: `${b} ${step ? `runs${replicas} while ${a} ${holdsCommit === true ? 'has not yet committed' : 'waits at'} ${at}` : `arrives${replicas} together with ${a}`}`,
    background: `${a} runs while background work waits at ${at}`,
    delay: `everything else goes on while ${at} is delayed`,
    replicas: `all replicas run${step ? `, and one is slow at ${at}` : ', without faults'}. The serial run has one replica`,
    retry: `the client repeats ${a}${replicas}, as after a lost response`,
    lose:
      status === undefined
        ? `${keepsConnection === true ? 'an error takes the place of' : 'the connection is lost at'} ${at}`
        : `${at} ${status === STATUS_AFTER_WORK ? 'is replaced by' : 'is not processed, and gets'} status ${status}`,
    stall: `the network stalls for ${stallMs / 1000} s at ${at}`,
    kill: `the process is killed at ${at}`,
    lag: `${inTurn} is called while the read replicas lag`,
    restart: 'the services restart',
    leak: `up to ${repeats} calls in a row lose their connection at ${at}`,
  }[kind]
}

function editText({ change = [], remove = [], add }: ArgumentEdit): string {
  const names = (fields: readonly (readonly string[])[]): string =>
    fields.map(([part, ...rest]) => (part === 'path' ? 'the end of the path' : rest.join('.'))).join(', ')
  if (add === undefined && change.length === 0) return `without ${names(remove)}`
  if (add === undefined) return `with another value for ${names(change)}`
  return `with ${names([add.field])}: ${literal(add.value)} instead of ${names(remove)}`
}

function callsText(calls: readonly CallSummary[]): string {
  const texts = calls.map(({ operation, response }) => `${operation} ${response}`)
  return (texts.length > 2 ? [...new Set(texts)] : texts).join(', ') || 'none'
}
