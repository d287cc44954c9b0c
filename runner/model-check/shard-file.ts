/** The data that `petrel run --exhaustive --shard 2/16 --json` adds for `petrel merge`. */
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { LevelTallies, SearchShard } from '../../explore/deviations/search/search.ts'
import type { PortableModel } from '../../explore/deviations/search/task.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { checkComplete, parseShardFile } from '../sweep/shard-file.ts'
import { portableModelSchema, tallySchema } from '../sweep/share-schema.ts'

export interface ModelCheckShard extends SearchShard {
  /** Changes with the order of the search, since shards of two orders would leave out runs. */
  readonly version: 1
  readonly scenarios: readonly CheckedScenario[]
}

export interface CheckedScenario {
  readonly scenario: string
  /** 7 hex digits of the code that ran. */
  readonly code: string
  readonly models: readonly { readonly model: PortableModel; readonly deviations: number }[]
  readonly levels: LevelTallies
  /** A `violation` may be in the range of another shard. A shard is `cut` by a limit on its time or memory. */
  readonly ending: 'complete' | 'violation' | 'cut'
  readonly wallMs: number
}

export interface ModelCheckShardFile {
  readonly path: string
  readonly shard: ModelCheckShard
}

const scenarioSchema = z
  .object({
    scenario: z.string(),
    code: z.string(),
    models: z.array(z.object({ model: portableModelSchema, deviations: z.int().min(0) })).min(1),
    levels: z.array(z.array(tallySchema)),
    ending: z.enum(['complete', 'violation', 'cut']),
    wallMs: z.number().min(0),
  })
  .refine(({ models, levels }) => levels.every(({ length }) => length === models.length), 'a level lacks a model')
  .refine(
    ({ models, levels, ending }) => ending !== 'complete' || models.every((one) => one.deviations < levels.length),
    'a level is missing',
  )

const documentSchema = z.object({
  schema: z.literal(1),
  exhaustive: z.literal(true),
  shard: z
    .object({
      version: z.literal(1),
      index: z.int().min(1),
      of: z.int().min(1),
      scenarios: z.array(scenarioSchema).min(1),
    })
    .refine(({ index, of }) => index <= of, 'the index is above the number of shards'),
})

/** Reads shard files and sorts them by index. Throws unless they form exactly one model check. */
export function readModelCheckShards(paths: readonly string[]): readonly ModelCheckShardFile[] {
  const files = paths.map(readShard)
  for (const other of files) checkCompatible(files[0]!, other)
  checkComplete(files)
  return files.toSorted((left, right) => left.shard.index - right.shard.index)
}

function readShard(path: string): ModelCheckShardFile {
  const document = parseShardFile(path)
  const issue = documentSchema.safeParse(document).error?.issues[0]
  // Return the original, because zod's output reorders fields, which would change tokens.
  if (issue === undefined) return { path, shard: (document as { shard: ModelCheckShard }).shard }
  throw new UsageError(
    'not-a-shard',
    `${path} is not a shard of a model check (${issue.path.join('.')}: ${issue.message}). Create each shard with petrel run --exhaustive --deviations K --shard 1/4 --json --output-file FILE, and with this version of Petrel.`,
  )
}

function checkCompatible(first: ModelCheckShardFile, other: ModelCheckShardFile): void {
  const compared: Record<string, (shard: ModelCheckShard) => unknown> = {
    'shard counts': ({ of }) => of,
    scenarios: ({ scenarios }) => scenarios.map(({ scenario }) => scenario),
    'code hashes': ({ scenarios }) => scenarios.map(({ code }) => code),
    'workloads or bounds': ({ scenarios }) => scenarios.map(({ models }) => models),
  }
  for (const [what, partOf] of Object.entries(compared)) {
    if (isDeepStrictEqual(partOf(first.shard), partOf(other.shard))) continue
    throw new UsageError(
      'shards-differ',
      `${first.path} and ${other.path} are from different model checks: their ${what} differ.`,
    )
  }
}
