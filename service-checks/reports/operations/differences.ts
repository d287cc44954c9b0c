/** Shows how the data of a trial differs from that of a serial run. */
import type { Difference, OperationFinding } from '../../results/operation-results.ts'
import { type QueuedJob, readJob } from './queued-jobs.ts'
import { isSecretName } from '../../../sim/secrets/policy.ts'
import { FENCING_TOKEN, Secrets } from '../../../reports/activity/secrets.ts'
import { durationText } from './words.ts'

type ShownDifference = OperationFinding['differences'][number]

export const NUMBERED_MASK = /\[(?:secret-|URL_PART_)\d+\]/g
const MAX_VALUE_LENGTH = 150
/** An id of more than 20 characters, of which the ends are enough to recognise it. */
const LONG_ID = /(?<=")([\da-z]{6})(?=[\w-]*\d)[\da-z-]{12,}([\da-z]{3})(?=")/gi
/** A generated value that has been masked already. */
const PLACEHOLDER = /^"<[^"]*>"$/

/** Masks the columns and fields whose names say that they hold credentials. Equal values get equal masks. */
export function withoutCredentials(finding: OperationFinding, secrets: Secrets = new Secrets()): OperationFinding {
  secrets.reserveMasksIn(JSON.stringify(finding))
  const differences = maskedDifferences(finding.differences, secrets)
  const maskNumbers = (sql: string): string =>
    sql.replaceAll(/(\w+) = (\d+)\b/g, (all, name: string, value: string) =>
      isSecretName(name) && !FENCING_TOKEN.test(all) ? `${name} = ${secrets.mask(value)}` : all,
    )
  const { cause } = finding
  const steps = cause?.steps.map((step) => ({ ...step, text: secrets.redact(maskNumbers(step.text)) }))
  const { requests, calls } = finding.trial
  // The first pass learns the credentials that have a name somewhere, and the second masks them everywhere.
  const { serialCalls, ...bodies } = secrets.redactData(
    secrets.redactData({ requests, calls, serialCalls: finding.serialCalls }),
  )
  const damages = finding.related.damages?.map((damage) => ({
    ...damage,
    differences: maskedDifferences(damage.differences, secrets),
  }))
  return {
    ...finding,
    related: { ...finding.related, damages },
    remainingChanges: finding.remainingChanges && maskedDifferences(finding.remainingChanges, secrets),
    // The number of a mask differs between runs, so options must not depend on it.
    known: finding.known.map((entry) => entry.replaceAll(NUMBERED_MASK, '[secret]')),
    hints: finding.hints.map((hint) => ({ ...hint, path: hint.path.replaceAll(NUMBERED_MASK, '*') })),
    differences,
    serialCalls,
    trial: { ...finding.trial, ...bodies },
    cause: cause && { ...cause, steps: steps! },
  }
}

function maskedDifferences(differences: readonly ShownDifference[], secrets: Secrets): readonly ShownDifference[] {
  const maskValue = (json: string): string =>
    json.startsWith('"') && !PLACEHOLDER.test(json) ? JSON.stringify(secrets.mask(json.slice(1, -1))) : json
  const maskFields = (json: string): string =>
    json.replaceAll(/"([^"\\]*)"[: ]("(?:[^"\\]|\\.)*")/g, (field, name: string, value: string) =>
      isSecretName(name) ? field.slice(0, -value.length) + maskValue(value) : field,
    )
  const maskKey = (row: string): string =>
    row.replaceAll(/([^\s,]+) ("(?:[^"\\]|\\.)*")/g, (part, name: string, value: string) =>
      isSecretName(name) ? `${name} ${maskValue(value)}` : part,
    )
  return differences.map((difference) => {
    const isSecret = difference.isReference !== true && difference.column?.split('.').some(isSecretName) === true
    const mask = (json: string | undefined): string | undefined =>
      json && (isSecret ? maskValue(json) : maskFields(json))
    const { row, before, now, serial } = difference
    return { ...difference, row: row && maskKey(row), before: mask(before), now: mask(now), serial: mask(serial) }
  })
}

/** Shortens JSON for reading. In a whole row, null, the current time and an omitted text say nothing. */
export function brief(json: string | undefined, isRow: boolean): string {
  const text = (json ?? 'absent')
    .replaceAll(/"[^"]*":(?:null|"<time>"|"…"),?/g, (field) => (isRow ? '' : field))
    .replaceAll(',}', '}')
    .replaceAll(LONG_ID, '$1…$2')
    .replaceAll(/"(<[^"]*>)"/g, '$1')
    .replaceAll(/(,?)"(\w+)":/g, (_, comma: string, name: string) => `${comma && ', '}${name}: `)
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text
}

export function pathText({ table, column }: Pick<ShownDifference, 'table' | 'column'>): string {
  return column === undefined || column === '' ? table : `${table}.${column}`
}

/** Returns a key that is equal for the same kind of damage. A missing and an extra row of one table are two kinds. */
export function identifyDamage(difference: Difference): string {
  const isMissingRow = difference.column === undefined && difference.now === undefined
  return JSON.stringify([pathText(difference), isMissingRow])
}

/** For a value that two worlds should have in common. */
export function variationText(difference: Difference): string {
  const secrets = new Secrets()
  const { before, now } = maskedDifferences([{ ...difference, isCall: false }], secrets)[0]!
  return secrets.redact(
    `${pathText(difference)} had ${brief(before, false)} in one world and ${brief(now, false)} in another`,
  )
}

export interface Sides {
  readonly expected: string
  readonly received: string
}

export function sidesOf(difference: ShownDifference): Sides {
  const { lifetimeMs } = difference
  const { expected, received } = valuesOf(difference)
  return {
    expected,
    received: received + (lifetimeMs === undefined ? '' : `, cached for up to ${durationText(lifetimeMs)}`),
  }
}

function valuesOf(difference: ShownDifference): Sides {
  const { column, row, before, now, serial, isCall, isReference } = difference
  const path = pathText(difference)
  if (isReference === true) {
    const sharedWith = (json: string | undefined): string => `${path} has the same new id as ${brief(json, true)}`
    const isUnrelated = serial === undefined || serial === now
    return { expected: isUnrelated ? `${path} has another id` : sharedWith(serial), received: sharedWith(now) }
  }
  const job = readJob(difference)
  if (job !== undefined) {
    const name = describeJob(job)
    if (now === undefined) return { expected: name, received: `missing ${name}` }
    return { expected: `no further ${name}`, received: `extra ${name}` }
  }
  if (column === undefined) {
    const noun = isCall ? 'call' : 'row'
    const item = `${noun} ${brief(now ?? serial, true)}`.replace(/ \{\}$/, '')
    return now === undefined
      ? { expected: `${path}: ${item}`, received: `${path}: missing ${noun}` }
      : {
          expected: `${path}: no ${difference.isDuplicate === true ? 'further' : 'such'} ${noun}`,
          received: `${path}: extra ${item}`,
        }
  }
  const context = [row && brief(row, false), before && `was ${brief(before, false)}`].filter(Boolean).join(', ')
  return {
    expected: `${path} = ${brief(serial, false)}${context && ` (${context})`}`,
    received: `${path} = ${brief(now, false)}`,
  }
}

export function describeJob({ name, queue }: Pick<QueuedJob, 'name' | 'queue'>): string {
  return `job "${name}" in the queue "${queue}"`
}

/** Words a change that a failed request has left behind. Its `serial` is the value before the request. */
export function describeRemainder(change: ShownDifference): string {
  const { column, row, now, serial, isCall } = change
  const job = readJob(change)
  if (job !== undefined) return describeJob(job)
  if (column !== undefined) {
    const context = [row && brief(row, false), `was ${brief(serial, false)}`].filter(Boolean).join(', ')
    return `${pathText(change)} = ${brief(now, false)} (${context})`
  }
  const rowKind = now === undefined ? 'deleted row' : 'new row'
  const values = brief(now ?? serial, true)
  return `${pathText(change)}: ${isCall ? 'call' : rowKind}${values === '{}' ? '' : ` ${values}`}`
}
