/** What the steps of a test's own request say about its repetitions. */
import { isWrite, type StepRequest } from '../../../sim/protocols/steps.ts'
import { isName, type Span, spansOf, wordOf, words } from '../../../stores/databases/sql/tokens.ts'
import type { TakenStep } from '../hub/requests.ts'

const SQL_CLOCKS = words(`now current_timestamp localtimestamp clock_timestamp statement_timestamp transaction_timestamp
  sysdate utc_timestamp unix_timestamp unixepoch`)
const REDIS_CLOCKS = words('TIME EXPIREAT PEXPIREAT')

function readTokens({ label, form }: StepRequest): readonly Span[] {
  return form === 'sql' ? spansOf(label, label.includes('`') ? 'mysql' : 'postgres') : []
}

/**
 * Returns a text that is equal for repetitions of a step. The key of a long statement is cut short, so its words count
 * too. A name with a digit may be a generated alias.
 */
function identify(step: StepRequest): string {
  const tokens = readTokens(step)
  if (tokens.some((token) => wordOf(token) === 'savepoint')) return 'savepoint'
  const names = tokens.filter(isName).map(({ text }) => text)
  return JSON.stringify([step.key, names.filter((name) => !/\d/.test(name))])
}

/**
 * Finds a step of the original request that its repetition lacks. A read of a table that the request does not write may
 * be missing: the original has then only filled a cache.
 */
export function findOmittedStep(
  original: readonly TakenStep[],
  repeated: readonly StepRequest[],
): TakenStep | undefined {
  const writtenTables = new Set(original.flatMap((step) => step.access().writes))
  const matters = (step: TakenStep): boolean => {
    const access = step.access()
    // A pool sets up a connection only once, often with SQL whose effect Petrel cannot tell.
    if (step.isOnNewLink === true && access.writes === 'all') return false
    return isWrite(access) || (access.reads !== 'all' && access.reads.some((table) => writtenTables.has(table)))
  }
  const identities = new Set(repeated.map(identify))
  const isRepeated = ({ key, sent }: TakenStep): boolean =>
    sent === undefined ? repeated.some((step) => step.key === key) : identities.has(identify(sent))
  return original.find((step) => matters(step) && !isRepeated(step))
}

/**
 * Detects a step in which a store may compare its own clock with a time of the application. Merely storing its time
 * does not count.
 */
export function comparesServerClock({ sent }: TakenStep): boolean {
  if (sent === undefined) return false
  if (sent.form === 'script' || REDIS_CLOCKS.has(sent.key.split(' ')[0]!)) return true
  const tokens = readTokens(sent)
  const start = tokens.findIndex((token) => wordOf(token) === 'select' || wordOf(token) === 'where')
  // SQLite has the string 'now'.
  return start >= 0 && tokens.slice(start).some(({ kind, text }) => kind !== 'name' && SQL_CLOCKS.has(text))
}
