import { appendFileSync, existsSync, truncateSync, writeFileSync } from 'node:fs'
import { z } from 'zod'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { TrialProgress } from '../../explore/mutants/trial.ts'
import { readText } from '../../runtime/text/read-text.ts'

/**
 * Saves a measurement so that it can be resumed. The first JSON line describes the measurement, and each later one
 * records a trial's progress. The last line for a trial wins, and a truncated final line is ignored.
 */

/** The settings that must match for results to be combined. */
const headSchema = z.strictObject({
  schema: z.literal(1),
  kind: z.literal('petrel mutants'),
  code: z.string(),
  firstSeed: z.int().nonnegative(),
  /** Whether runs continue after an invariant violation, as the client oracle requires. */
  keepGoing: z.boolean(),
})
export type StateHead = Omit<z.infer<typeof headSchema>, 'schema' | 'kind'>

const hitSchema = z.strictObject({
  run: z.int().positive(),
  seed: z.int().nonnegative(),
  property: z.string(),
})
const lineSchema = z.strictObject({
  trial: z.string(),
  runs: z.int().nonnegative(),
  hit: hitSchema.optional(),
  clientHit: hitSchema.optional(),
  unknown: z.int().nonnegative(),
})

interface Kept {
  readonly kept: Map<string, TrialProgress>
  /** The hash of the code that was measured. */
  readonly code: string
}

const WHAT_TO_DO = 'Use another file, or delete this one to start over.'

export class StateFile {
  private readonly path: string

  private constructor(path: string) {
    this.path = path
  }

  /**
   * Opens or creates a file and returns its saved progress. Results from different code are accepted only if they are
   * complete, so that two versions are never mixed.
   */
  static open(
    path: string,
    head: StateHead,
    isWhole: (kept: ReadonlyMap<string, TrialProgress>) => boolean = () => false,
  ): Kept & { readonly file: StateFile } {
    const whole = { schema: 1, kind: 'petrel mutants', ...head } as const
    const text = read(path)
    const isNew = text.trim() === ''
    const found: Kept = isNew ? { kept: new Map(), code: head.code } : parse(path, text, whole)
    if (found.code !== head.code && !isWhole(found.kept)) throw measuredWith(path, 'a different version of the code')
    if (isNew) change(path, () => writeFileSync(path, `${JSON.stringify(whole)}\n`))
    // Only truncate, because rewriting the file on a full disk could lose it.
    else change(path, () => truncateSync(path, Buffer.byteLength(text.slice(0, text.lastIndexOf('\n') + 1))))
    return { file: new StateFile(path), ...found }
  }

  keep(trial: string, progress: TrialProgress): void {
    appendFileSync(this.path, `${JSON.stringify({ trial, ...progress })}\n`)
  }
}

function read(path: string): string {
  try {
    return existsSync(path) ? readText(path) : ''
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw unusable(path, error)
  }
}

function change(path: string, work: () => void): void {
  try {
    work()
  } catch (error) {
    throw unusable(path, error)
  }
}

function unusable(path: string, error: unknown): UsageError {
  return new UsageError('bad-state', `--state ${path}: ${(error as Error).message}. Use a writable file.`)
}

function parse(path: string, text: string, wanted: z.infer<typeof headSchema>): Kept {
  const lines = text.split('\n').slice(0, -1)
  const head = headSchema.safeParse(jsonOf(lines[0] ?? ''))
  if (!head.success) {
    throw new UsageError('bad-state', `--state ${path}: this is not a petrel mutants state file. ${WHAT_TO_DO}`)
  }
  const { code, firstSeed, keepGoing } = head.data
  if (firstSeed !== wanted.firstSeed) throw measuredWith(path, 'another --seed')
  if (keepGoing !== wanted.keepGoing) throw measuredWith(path, 'another --oracle')
  const kept = new Map<string, TrialProgress>()
  for (const [index, line] of lines.entries()) {
    if (index === 0) continue
    const entry = lineSchema.safeParse(jsonOf(line))
    if (!entry.success) {
      throw new UsageError('bad-state', `--state ${path}: line ${index + 1} is damaged. ${WHAT_TO_DO}`)
    }
    const { trial, ...progress } = entry.data
    kept.set(trial, progress)
  }
  return { kept, code }
}

function measuredWith(path: string, what: string): UsageError {
  return new UsageError('bad-state', `--state ${path}: its results were measured with ${what}. ${WHAT_TO_DO}`)
}

function jsonOf(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
