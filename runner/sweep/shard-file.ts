import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { SweepRequest, SweepPart } from '../../explore/sweep/sweep.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isNestedTooDeep, readText } from '../../runtime/text/read-text.ts'
import { sweepRequestSchema, sweepPartSchema } from './part-schema.ts'
import { STRATEGY_NAMES, type StrategyName } from '../../explore/strategies/names.ts'

/**
 * The data that `petrel run --shard 2/16 --json` adds for `petrel merge`: the shard's position, the seed range, and
 * each scenario's request and result.
 */
export interface ShardRecord {
  /** From 1. */
  readonly index: number
  readonly of: number
  /** The first seed of the whole sweep. */
  readonly firstSeed: number
  /** The number of runs in the whole sweep, or null if only the time was limited. */
  readonly runs: number | null
  readonly scenarios: readonly ScenarioShard[]
}

export interface ScenarioShard {
  readonly scenario: string
  /** 7 hex digits of the code that ran. */
  readonly code: string
  readonly order: SweepRequest
  /** The first pass, and the later ones that the shard has begun. */
  readonly passes: readonly ShardPass[]
}

export interface ShardPass {
  readonly strategy: StrategyName
  readonly part: SweepPart
  readonly wallMs: number
}

export interface ShardFile {
  readonly path: string
  readonly shard: ShardRecord
}

const count = z.int().min(0)
const passSchema = z.object({ strategy: z.enum(STRATEGY_NAMES), part: sweepPartSchema, wallMs: z.number().min(0) })

const documentSchema = z.object({
  schema: z.literal(1),
  command: z.literal('run'),
  shard: z
    .object({
      index: z.int().min(1),
      of: z.int().min(1),
      firstSeed: count,
      runs: count.nullable(),
      scenarios: z
        .array(
          z.object({
            scenario: z.string(),
            code: z.string(),
            order: sweepRequestSchema,
            passes: z.array(passSchema).min(1),
          }),
        )
        .min(1),
    })
    .optional(),
})

/** Reads shard files and sorts them by index. Throws unless they form exactly one complete sweep. */
export function readShards(paths: readonly string[]): readonly ShardFile[] {
  const shards = paths.map(readShard)
  checkCompatible(shards)
  checkComplete(shards)
  return [...shards].sort((a, b) => a.shard.index - b.shard.index)
}

function readShard(path: string): ShardFile {
  const parsed = documentSchema.safeParse(parseShardFile(path))
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    const where = issue === undefined || issue.path.length === 0 ? '' : ` (${issue.path.join('.')}: ${issue.message})`
    throw notAShard(path, `is not the output of petrel run --json${where}`)
  }
  const { shard } = parsed.data
  if (shard === undefined) throw notAShard(path, 'was not created with --shard')
  if (shard.runs === null)
    throw notAShard(path, 'was limited only by time, so its seeds are not fixed. Shards require --runs')
  return { path, shard }
}

export function parseShardFile(path: string): unknown {
  try {
    const text = readText(path)
    if (isNestedTooDeep(text)) throw notAShard(path, 'is nested too deeply')
    return JSON.parse(text)
  } catch (error) {
    if (error instanceof UsageError) throw error
    if (error instanceof SyntaxError) throw notAShard(path, 'is not JSON')
    throw new UsageError('no-such-file', `${path} can't be read: ${(error as Error).message}.`)
  }
}

function notAShard(path: string, why: string): UsageError {
  return new UsageError(
    'not-a-shard',
    `${path} ${why}. Create each shard with petrel run --runs N --shard 1/4 --json --output-file FILE, and with this version of Petrel.`,
  )
}

/** Checks that all shards have the same seeds, scenarios, settings and code. */
function checkCompatible([first, ...others]: readonly ShardFile[]): void {
  for (const other of others) {
    const [one, two] = [first!.shard, other.shard]
    const differ = (what: string, a: unknown, b: unknown): void => {
      if (isDeepStrictEqual(a, b)) return
      throw new UsageError(
        'shards-differ',
        `${first!.path} and ${other.path} are from different sweeps: ${what} differ (${words(a)} and ${words(b)}).`,
      )
    }
    differ('the shard counts', one.of, two.of)
    differ('the seed ranges', [one.firstSeed, one.runs], [two.firstSeed, two.runs])
    differ('the scenarios', namesOf(one), namesOf(two))
    for (const [index, { scenario, code, order }] of one.scenarios.entries()) {
      const same = two.scenarios[index]!
      differ(`the code hashes of ${scenario}`, code, same.code)
      differ(`the settings of ${scenario}`, order, same.order)
    }
  }
}

function namesOf({ scenarios }: ShardRecord): readonly string[] {
  return scenarios.map(({ scenario }) => scenario)
}

function words(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value)
}

/** Checks that each shard is present exactly once. */
export function checkComplete(shards: readonly { path: string; shard: Pick<ShardRecord, 'index' | 'of'> }[]): void {
  const { of } = shards[0]!.shard
  const byIndex = new Map<number, string>()
  for (const { path, shard } of shards) {
    const before = byIndex.get(shard.index)
    if (before !== undefined)
      throw new UsageError('shards-overlap', `${before} and ${path} overlap: both are shard ${shard.index}/${of}.`)
    byIndex.set(shard.index, path)
  }
  const missing = Array.from({ length: of }, (_, index) => index + 1).filter((index) => !byIndex.has(index))
  if (missing.length === 0) return
  const named = missing.slice(0, 10).map((index) => `${index}/${of}`)
  const rest = missing.length > named.length ? ` and ${missing.length - named.length} more` : ''
  throw new UsageError('shards-missing', `Shards are missing: ${named.join(', ')}${rest}. Pass all ${of} files.`)
}
