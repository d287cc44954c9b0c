import type { History, Operation } from '../../history.ts'
import { canonical } from '../../plain.ts'
import { Tuple } from '../edn/reader.ts'
import { excerpt, FormatError } from '../lines.ts'
import type { RecordedCall, RecordedOperation, Recording } from '../recording.ts'
import { areResults, changesArgument, type Completion } from './completions.ts'
import { recordedResult } from './recorded-result.ts'

/** Maps one kind of operation in history files to a model's input and output. */
export interface ActionSpec {
  /** The `action` of the model's input, unless `becomes` overrides it. */
  readonly action: string
  readonly becomes?: string
  /** Other names that files may use for the action. */
  readonly alias?: readonly string[]
  /** The input's other fields. A single one takes the whole value, and several are taken from a vector or map. */
  readonly fields?: readonly string[]
  /** Fields that may be omitted. */
  readonly optional?: readonly string[]
  /** True if the model ignores the result, so that a Jepsen completion can supply the fields instead. */
  readonly isCompleted?: boolean
  /** Validates and converts the fields. For invalid ones, returns a description of what was expected. */
  readonly refine?: (fields: Fields) => Fields | string
  /** Converts the recorded value of a successful operation to its output. Default: no output. */
  readonly answer?: (value: unknown, call: RecordedCall) => unknown
  /** True if the operation does nothing but return true or false, so that any other result would go unchecked. */
  readonly isPredicate?: boolean
  /** The observed output of a failed operation, or undefined if the failure reveals nothing. */
  readonly failure?: (operation: RecordedOperation) => unknown
}

export type Fields = { readonly [field: string]: unknown }

/** Describes how to translate a recording for one model. */
export interface Dialect {
  readonly words: readonly ActionSpec[]
  /** Additional input fields, such as the process for models that depend on the caller. */
  readonly more?: (operation: RecordedOperation) => Fields
  /** Keeps unknown operations instead of rejecting them. */
  readonly keepsOthers?: boolean
  /** Requires every operation to have a key. */
  readonly needsKey?: boolean
  /** The input field that holds the key. Default: `key`. */
  readonly keyField?: string
}

/**
 * Translates a recording into a history for a model or checker.
 *
 * @throws FormatError with the line number, if the dialect does not support an operation.
 */
export function translate(recording: Recording, dialect: Dialect): History<any, any> {
  const { operations, lines } = recording
  const words = specsByName(dialect)
  const hasTuples = valuesAreTuples(operations, words)
  const completed = recording.completesArguments === true ? completedCalls(operations, words, hasTuples) : undefined
  return operations.map((operation, index) => {
    const call = completed?.get(operation) ?? callOf(operation, hasTuples)
    return translateOne(operation, call, dialect, words, lines[index]!, hasTuples)
  })
}

function callOf({ input }: RecordedOperation, hasTuples: boolean): RecordedCall {
  return hasTuples ? callInTuple(input) : input
}

/** The calls whose `:ok` line has another argument than their invocation, with that argument. */
function completedCalls(
  operations: readonly RecordedOperation[],
  words: ReadonlyMap<string, ActionSpec>,
  hasTuples: boolean,
): ReadonlyMap<RecordedOperation, RecordedCall> {
  const completions: (Completion & { readonly operation: RecordedOperation })[] = []
  const readValues: unknown[] = []
  for (const operation of operations) {
    const spec = words.get(operation.input.f)
    if (spec === undefined || operation.outcome !== 'ok') continue
    const completed = hasTuples ? valueInTuple(operation.output) : operation.output
    if (spec.fields === undefined) readValues.push(completed)
    if (spec.isCompleted !== true) continue
    const invoked = callOf(operation, hasTuples).value
    if (changesArgument({ invoked, completed }, spec.fields!.length))
      completions.push({ operation, invoked, completed })
  }
  if (areResults(completions, readValues)) return new Map()
  return new Map(
    completions.map(({ operation, completed }) => [operation, { ...callOf(operation, hasTuples), value: completed }]),
  )
}

function specsByName({ words }: Dialect): ReadonlyMap<string, ActionSpec> {
  return new Map(words.flatMap((spec) => [spec.action, ...(spec.alias ?? [])].map((name) => [name, spec] as const)))
}

function translateOne(
  operation: RecordedOperation,
  call: RecordedCall,
  dialect: Dialect,
  words: ReadonlyMap<string, ActionSpec>,
  line: number,
  hasTuples: boolean,
): Operation<any, any> {
  const spec = words.get(call.f) ?? specForUnknown(call, dialect, words, line)
  const result =
    spec.answer === undefined ? operation.output : recordedResult(operation, line, spec.fields === undefined)
  const output = hasTuples ? valueInTuple(result) : result
  if (spec.isPredicate === true && operation.outcome === 'ok' && typeof output !== 'boolean')
    throw new FormatError(
      line,
      `the result of "${call.f}" must be true or false, not ${excerpt(canonical(output ?? null))}`,
    )
  const fields = fieldsOf(spec, call, line)
  const refined = spec.refine === undefined ? fields : spec.refine(fields)
  if (typeof refined === 'string') throw new FormatError(line, `"${call.f}" needs ${refined}`)
  const input: { action: string; [field: string]: unknown } = { action: spec.becomes ?? spec.action }
  const key = keyOf(call, dialect, line)
  if (key !== undefined) input[dialect.keyField ?? 'key'] = key
  if (dialect.more !== undefined) Object.assign(input, dialect.more(operation))
  Object.assign(input, refined)
  const { outcome } = operation
  const observed = outcome === 'fail' ? observedOutput(operation, output, spec) : undefined
  // Copied field by field, because objects made by spreading are several times slower to create and to read.
  return {
    id: operation.id,
    process: operation.process,
    input,
    invokedAtMs: operation.invokedAtMs,
    returnedAtMs: operation.returnedAtMs,
    outcome,
    output: outcome === 'ok' ? spec.answer?.(output === undefined ? null : output, call) : observed,
    observed: observed === undefined ? undefined : true,
    reason: operation.reason,
    invokedAtEvent: operation.invokedAtEvent,
    returnedAtEvent: operation.returnedAtEvent,
  }
}

function specForUnknown(
  { f }: RecordedCall,
  dialect: Dialect,
  words: ReadonlyMap<string, ActionSpec>,
  line: number,
): ActionSpec {
  if (dialect.keepsOthers === true) return { action: f, fields: ['value'] }
  const known = [...new Set([...words.values()].map(({ action }) => action))].join(', ')
  throw new FormatError(line, `the model has no operation "${excerpt(f)}". Supported operations: ${known}`)
}

function keyOf({ f, key, input }: RecordedCall, dialect: Dialect, line: number): string | undefined {
  const { needsKey = false, keyField = 'key' } = dialect
  const found = (isRecord(input) ? input[keyField] : undefined) ?? key ?? undefined
  if (found !== undefined) return typeof found === 'string' ? found : canonical(found)
  if (needsKey) throw new FormatError(line, `"${f}" needs a key`)
  return undefined
}

function fieldsOf({ fields = [], optional = [] }: ActionSpec, { f, value, input }: RecordedCall, line: number): Fields {
  if (isRecord(input)) {
    const given = optional.filter((field) => input[field] !== undefined)
    return pick([...fields, ...given], (field) => input[field], f, line)
  }
  if (fields.length === 0) return {}
  if (fields.length === 1) return { [fields[0]!]: value }
  if (Array.isArray(value) && value.length === fields.length) {
    return pick(fields, (_, index) => (value as readonly unknown[])[index], f, line)
  }
  if (value instanceof Map) return pick(fields, (field) => (value as Map<unknown, unknown>).get(`:${field}`), f, line)
  if (isRecord(value)) return pick(fields, (field) => value[field], f, line)
  throw new FormatError(
    line,
    `the value of "${f}" must have the form [${fields.join(' ')}], not ${excerpt(canonical(value))}`,
  )
}

function pick(
  fields: readonly string[],
  get: (field: string, index: number) => unknown,
  f: string,
  line: number,
): Fields {
  return Object.fromEntries(
    fields.map((field, index) => {
      const value = get(field, index)
      if (value === undefined) throw new FormatError(line, `"${f}" is missing its "${field}" argument`)
      return [field, value]
    }),
  )
}

function observedOutput(operation: RecordedOperation, output: unknown, { answer, failure }: ActionSpec): unknown {
  if (failure !== undefined) return failure(operation)
  return operation.observed === true && output !== undefined ? answer?.(output, operation.input) : undefined
}

function isRecord(value: unknown): value is { readonly [field: string]: unknown } {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Map)
}

/**
 * Detects Jepsen's independent keys, where every value is a `[key value]` pair. Those look like any two-item vector, so
 * all operations must fit: reads are invoked with `[key nil]`, and two-argument operations nest a vector.
 */
function valuesAreTuples(operations: readonly RecordedOperation[], words: ReadonlyMap<string, ActionSpec>): boolean {
  return (
    operations.length > 0 &&
    operations.every(({ input: { f, key, value, input } }) => {
      const fields = words.get(f)?.fields ?? []
      if (key !== undefined || input !== undefined || !Array.isArray(value) || value.length !== 2) return false
      return fields.length === 0 ? value[1] === null : fields.length === 1 || Array.isArray(value[1])
    })
  )
}

function callInTuple({ f, value }: RecordedCall): RecordedCall {
  const [key, inner] = value as readonly unknown[]
  return { f, key, value: inner }
}

function valueInTuple(output: unknown): unknown {
  if (output instanceof Tuple) return output.value
  return Array.isArray(output) && output.length === 2 ? output[1] : output
}
