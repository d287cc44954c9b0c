/** Words the values that a guess has excused, without any text that might be a credential. */
import type { Guess } from '../../results/excuses.ts'
import type { Difference } from '../../results/operation-results.ts'
import { isSecretName } from '../../../sim/secrets/policy.ts'
import { listArguments } from '../data/arguments.ts'
import type { TrialResult } from '../data/trial.ts'
import { isTree, parsedIfJson } from '../data/values.ts'
import type { GuessedDifference } from '../judge/anomaly.ts'

/** A few words, a mask of the comparer, or a short amount. */
const PLAIN_TEXT = /^(?:(?:[A-Z]?[a-z]{1,12}(?:[ _-]|$)){0,3}|<[^>]*>|-?\d{1,3}|-?\d+\.\d+)$/
const OMITTED = '"…"'
/** Enough to recognise a row or a change, on one line. */
const MAX_FIELDS = 3

/** The leaves of a value as they may be shown, by their paths. */
type Fields = ReadonlyMap<string, { readonly exact: unknown; readonly shown: string }>

function listFields(value: unknown): Fields {
  const fields = listArguments(value).map(({ field, value: exact }) => {
    const isShown = !field.some(isSecretName) && (typeof exact !== 'string' || PLAIN_TEXT.test(exact))
    const path = field.map((name) => (/^[A-Za-z_]{1,30}$|^\d{1,3}$/.test(name) ? name : '…')).join('.')
    return [path, { exact, shown: isShown ? JSON.stringify(exact) : OMITTED }] as const
  })
  return new Map(fields)
}

/** Describes the fields in which `value` differs from `other`. */
function describeChanges(value: unknown, other: unknown): string {
  const [fields, otherFields] = [listFields(value), listFields(other)]
  if (!isTree(value)) return fields.get('')?.shown ?? 'null'
  const changed = [...fields].filter(([path, { exact }]) => exact !== otherFields.get(path)?.exact)
  const telling = changed.filter(([, { shown }]) => shown !== OMITTED && !shown.startsWith('"<'))
  const shown = (telling.length > 0 ? telling : changed).slice(0, MAX_FIELDS)
  const texts = shown.map(([path, field]) => `${path}: ${field.shown}`)
  return `{${[...texts, ...(fields.size > shown.length ? ['…'] : [])].join(', ')}}`
}

export function compareValues({ now, serial }: Difference): Guess['values'] {
  if (now === undefined && serial === undefined) return undefined
  const [nowValue, serialValue] = [now, serial].map((json): unknown => json && parsedIfJson(json))
  return {
    now: now && describeChanges(nowValue, serialValue),
    serial: serial && describeChanges(serialValue, nowValue),
  }
}

export function compareResponses({ responses, otherwise }: GuessedDifference): Guess['values'] {
  if (responses !== undefined) {
    const { now, serial } = responses
    return {
      now: `${now.status} ${describeChanges(now.body, serial?.body)}`,
      serial: serial && `${serial.status} ${describeChanges(serial.body, now.body)}`,
    }
  }
  const listStatuses = (run?: TrialResult): string | undefined => run?.calls.map(({ text }) => text).join(' and ')
  return otherwise && { now: listStatuses(otherwise.result), serial: listStatuses(otherwise.serial) }
}
