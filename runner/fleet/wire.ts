import { inspect } from 'node:util'
import { z } from 'zod'
import { executeRun } from '../../explore/run/run.ts'
import type { RunPlan, Shrunk } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { rawFailureSchema, settingsSchema, sweepRequestSchema, sweepPartSchema } from '../sweep/part-schema.ts'
import { shareResultSchema, sharesTaskSchema } from '../sweep/share-schema.ts'
import type { Task, TaskKind, TaskResults } from '../sweep/task.ts'

/**
 * Serializes tasks and results as JSON, preserving field order and encoding Infinity as tokens do. Values that JSON
 * would lose are rejected. Input is limited in size and validated before use.
 */

/** A task, or one whose seeds are to be run twice and compared. */
export type Work =
  | { readonly verify: false; readonly task: Task }
  | { readonly verify: true; readonly task: Task<'print'> }

/** Thrown for a task or result that cannot be serialized or parsed. */
export class WireError extends Error {
  override readonly name = 'WireError'
}

const MAX_CHARACTERS = 16 * 1024 * 1024
const MAX_RUNS = 100_000
/** Encodes Infinity, such as the duration of a permanent fault. No real name is expected to equal it. */
const INFINITY = '∞'

const count = z.int().min(0)
const seeds = z.object({ firstSeed: count, count: count.max(MAX_RUNS) })
const printSchema = z.object({ seed: count, traceHash: z.string(), contents: z.array(z.number()) })
const loose = z.looseObject({})

const INPUTS: { readonly [Kind in TaskKind]: z.ZodType } = {
  sweep: seeds,
  print: seeds,
  shrink: z.object({ failure: rawFailureSchema }),
  repeat: z.object({ seed: count, earlier: printSchema.optional() }),
  handler: z.object({ seed: count, event: count }),
  trial: loose,
  deviations: sharesTaskSchema,
}

const workSchema = z.object({
  verify: z.boolean(),
  task: z.object({
    kind: z.enum(Object.keys(INPUTS) as TaskKind[]),
    scenario: z.string().max(200),
    order: sweepRequestSchema,
    input: z.unknown(),
  }),
})

const planSchema = z.looseObject({
  scenario: z.string(),
  seed: count,
  luck: z.number(),
  settings: settingsSchema,
  faults: z.array(z.looseObject({ kind: z.string() })),
  operations: z.array(z.looseObject({ id: count, client: count, atMs: z.number() })),
  calmAtMs: z.number(),
  endMs: z.number(),
}) as unknown as z.ZodType<RunPlan>

/** The run's result is not sent. The receiver recomputes it from the plan. */
const shrunkSchema = z.looseObject({
  plan: planSchema,
  replays: count,
  before: z.object({ faults: count, operations: count, nodes: count, events: count }),
  required: z.array(z.object({ fault: count, pass: count, of: count })),
}) as unknown as z.ZodType<Omit<Shrunk, 'result'>>

const RESULTS = {
  sweep: sweepPartSchema,
  print: z.object({
    part: sweepPartSchema,
    prints: z.array(printSchema),
  }),
  shrink: shrunkSchema.nullable(),
  repeat: z.object({
    diverged: z.object({ seed: count, event: count, handler: z.string() }).optional(),
    otherDataEvent: count.optional(),
  }),
  handler: z.string(),
  trial: loose,
  deviations: z.array(shareResultSchema).min(1),
} as const satisfies { readonly [Kind in TaskKind]: z.ZodType }

export function writeWork(work: Work): string {
  return write(work)
}

export function readWork(text: unknown): Work {
  const work = read(text, workSchema, 'work')
  const input = INPUTS[work.task.kind].safeParse(work.task.input)
  if (!input.success) throw damaged('work', input.error)
  if (work.verify && work.task.kind !== 'print')
    throw new WireError('The queue contains a job that requests --verify for a task that does not support it.')
  return work as Work
}

export function writeResult<Kind extends TaskKind>(kind: Kind, result: TaskResults[Kind]): string {
  if (kind !== 'shrink' || result === undefined) return write(result)
  const { result: _run, ...rest } = result as Shrunk
  return write(rest)
}

/** `kind` must be the one that the result was written with. */
export function readResult<Kind extends TaskKind>(scenario: Scenario, kind: Kind, text: unknown): TaskResults[Kind] {
  const result = read(text, RESULTS[kind] as z.ZodType, 'a result')
  return (kind === 'shrink' ? withRun(scenario, result as Shrunk | null) : result) as TaskResults[Kind]
}

function withRun(scenario: Scenario, shrunk: Omit<Shrunk, 'result'> | null): Shrunk | undefined {
  return shrunk === null ? undefined : { ...shrunk, result: executeRun(scenario, shrunk.plan) }
}

function write(value: unknown): string {
  // An undefined shrinking result is sent as null.
  return JSON.stringify(value ?? null, (_field, item: unknown) => {
    if (item === Infinity) return INFINITY
    const lost =
      item instanceof Map ||
      item instanceof Set ||
      ArrayBuffer.isView(item) ||
      typeof item === 'bigint' ||
      (typeof item === 'number' && !Number.isFinite(item))
    if (!lost) return item
    throw new WireError(
      `A plan contains ${inspect(item, { depth: 0 })}, which cannot be sent to fleet workers. Use petrel run instead.`,
    )
  })
}

function read<Value>(text: unknown, schema: z.ZodType<Value>, what: string): Value {
  if (typeof text !== 'string' || text.length > MAX_CHARACTERS)
    throw new WireError(`The queue contains ${what} that is not a string of at most ${MAX_CHARACTERS} characters.`)
  const value = decode(text, what)
  const { error } = schema.safeParse(value)
  if (error !== undefined) throw damaged(what, error)
  // Return the original, because zod's output reorders fields, which would change tokens.
  return value as Value
}

function decode(text: string, what: string): unknown {
  try {
    return JSON.parse(text, (_field, item: unknown) => (item === INFINITY ? Infinity : item))
  } catch (error) {
    throw new WireError(`The queue holds ${what} that can't be read: ${(error as Error).message}.`)
  }
}

function damaged(what: string, { issues: [issue] }: z.ZodError): WireError {
  const where = issue === undefined ? '' : `: ${issue.path.join('.')}: ${issue.message}`
  return new WireError(`The queue contains ${what} that this version of Petrel does not support${where}.`)
}
