import type { Operation } from '../../checks/history.ts'
import { lacksFinalReads } from '../../explore/run/final-rounds.ts'
import { type Exported, type ExportedRun, jsonValue } from './exported-run.ts'

/** An invocation or a completion. */
interface End {
  readonly operation: Operation
  readonly type: 'invoke' | Operation['outcome']
  readonly atMs: number
  readonly atEvent: number
}

/**
 * The invocations and completions in order. Operations with negative ids are not part of the workload and are omitted.
 */
function endsOf({ result }: ExportedRun): readonly End[] {
  const ends = result.history
    .filter(({ id }) => id >= 0)
    .flatMap((operation): readonly End[] => {
      const { invokedAtMs, invokedAtEvent = 0, returnedAtMs, returnedAtEvent = 0, outcome } = operation
      const begin = { operation, type: 'invoke', atMs: invokedAtMs, atEvent: invokedAtEvent } as const
      if (!Number.isFinite(returnedAtMs)) return [begin]
      return [begin, { operation, type: outcome, atMs: returnedAtMs, atEvent: returnedAtEvent }]
    })
  const isEnd = ({ type }: End): number => (type === 'invoke' ? 0 : 1)
  return ends.sort((a, b) => a.atMs - b.atMs || a.atEvent - b.atEvent || isEnd(a) - isEnd(b))
}

/** The history as lines of JSON for `petrel check`. */
export function jsonLines(run: ExportedRun): Exported {
  return {
    text: endsOf(run).map((end) => `${JSON.stringify(jsonLine(end), jsonValue)}\n`),
    remark: emptyRemark(run) ?? checkRemark(run),
  }
}

function jsonLine({ operation, type, atMs }: End): object {
  const { process, input, output, observed, reason } = operation
  if (type === 'invoke') return { type, process, input, time: atMs }
  const told = type === 'ok' || observed === true
  return {
    type,
    process,
    ...(told && output !== undefined ? { output } : {}),
    ...(observed === true ? { observed } : {}),
    ...(reason === undefined ? {} : { error: reason }),
    time: atMs,
  }
}

/**
 * Exports Jepsen's `history.edn`, with one map per line and times in nanoseconds. As in Jepsen, a client gets a new
 * process number after an unknown outcome.
 */
export function jepsenHistory(run: ExportedRun): Exported {
  return { text: ednLines(run), remark: emptyRemark(run) }
}

function* ednLines(run: ExportedRun): Generator<string> {
  const ends = endsOf(run)
  const clients = [...new Set(ends.map(({ operation }) => operation.process))]
  const numbers = new Map(clients.map((client, number) => [client, number]))
  for (const [index, { operation, type, atMs }] of ends.entries()) {
    const { process, input, output, observed, reason } = operation
    const { f, key, value } = callOf(input)
    const number = numbers.get(process)!
    if (type === 'info') numbers.set(process, number + clients.length)
    const told = type === 'ok' || observed === true ? output : type === 'invoke' ? value : undefined
    const own = key === undefined ? edn(told) : `#jepsen.independent.Tuple [${edn(key)} ${edn(told)}]`
    const error = observed === true && type === 'fail' ? ':mismatch' : reason === undefined ? '' : edn(reason)
    const why = error === '' || type === 'invoke' || type === 'ok' ? '' : `, :error ${error}`
    const time = Math.round(atMs * 1e6)
    yield `{:type :${type}, :f ${f}, :value ${own}, :time ${time}, :process ${number}, :index ${index}${why}}\n`
  }
}

/** Splits an input into function, key and value. A compare-and-set has the value `[expected next]`. */
function callOf(input: unknown): { readonly f: string; readonly key?: unknown; readonly value: unknown } {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return { f: ':call', value: input }
  const fields: { readonly [name: string]: unknown } = { ...input }
  const { action, key, expected, ...rest } = fields
  const f = keyword(typeof action === 'string' ? action : 'call')
  const names = Object.keys(rest)
  const [only] = names
  const value = names.length === 0 ? undefined : names.length === 1 ? rest[only!] : rest
  return { f, key, value: 'expected' in fields ? [expected, value] : value }
}

function keyword(name: string): string {
  return `:${name.replace(/[^\w*!?<>=.+-]/g, '-') || 'call'}`
}

/** Plain data as EDN. */
function edn(value: unknown): string {
  if (value === undefined || value === null) return 'nil'
  if (typeof value === 'string') return ednString(value)
  if (typeof value === 'number') return Number.isFinite(value) ? String(value) : ednString(String(value))
  if (typeof value === 'bigint') return `${value}N`
  if (typeof value !== 'object') return String(value)
  if (value instanceof Set) return `#{${[...value].map(edn).join(' ')}}`
  if (value instanceof Map) return `{${[...value].map(([key, item]) => `${edn(key)} ${edn(item)}`).join(', ')}}`
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`
  if (ArrayBuffer.isView(value)) return `[${[...(value as Uint8Array)].join(' ')}]`
  return `{${Object.entries(value)
    .map(([name, item]) => `${/^[a-z][\w-]*$/i.test(name) ? `:${name}` : ednString(name)} ${edn(item)}`)
    .join(', ')}}`
}

/** EDN has only some of JSON's escapes, so other control characters are written literally. */
function ednString(text: string): string {
  const escaped = text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t')
  return `"${escaped}"`
}

function emptyRemark({ result, played }: ExportedRun): string | undefined {
  return result.history.length === 0 && played.scenario.scripted === true
    ? 'The history is empty: it holds only the operations that the test wraps in sim.record().'
    : undefined
}

/** Names the command that checks the export, or says why no check of it can show the run's violation. */
function checkRemark({ result, played, scenario }: ExportedRun): string | undefined {
  if (played.scenario.scripted === true || result.verdict !== 'violated') return undefined
  const ofHistory = played.scenario.properties(played.plan.settings).filter((property) => property.kind === 'history')
  const view = { nowMs: result.virtualMs, nodes: [], node: () => undefined }
  const isVisible = ofHistory.some((property) => {
    if (property.clientVisible !== true) return false
    const verdict = property.check(result.history, view)
    return verdict.verdict === 'violated' && !lacksFinalReads(played.scenario, property, verdict)
  })
  if (isVisible) return `To check this history: npx petrel check FILE --scenario ${scenario}`
  return `"${result.violations[0]!.property}" needs more than the history, so petrel check cannot find this violation.`
}
