import { z } from 'zod'
import type { CheckResult } from '../../service-checks/results/check-result.ts'
import { STRATEGY_NAMES } from '../../explore/strategies/names.ts'
import { FAULT_KINDS } from '../../sim/faults/faults.ts'
import type { Recipe } from '../../explore/plan/recipe.ts'
import type { SweepRequest, SweepPart } from '../../explore/sweep/sweep.ts'
import { OBSERVATION_KINDS } from '../../explore/sweep/observations.ts'

/**
 * Schemas for results from shard files and fleet queues, which are validated before merging. Unknown fields are
 * allowed, because settings, strategies and violations may add their own.
 */

const LONGEST_NAME = 200
const MAX_MESSAGE_LENGTH = 20_000
const MAX_ITEMS = 100_000

const seed = z.int().min(0)
const count = z.int().min(0)
const name = z.string().max(LONGEST_NAME)
const sentence = z.string().max(MAX_MESSAGE_LENGTH)
const counts = z.record(name, count)

export const violationSchema = z.looseObject({
  property: sentence,
  shape: sentence,
  summary: sentence,
  because: z.array(sentence).max(MAX_ITEMS),
  operations: z.array(z.int()).max(MAX_ITEMS),
  atMs: z.number(),
  atEvent: count.optional(),
  nodes: z.array(name).max(MAX_ITEMS).optional(),
})

/**
 * A plan from the search of a script test. Faults are validated only loosely: the same code generated them, and they are only
 * simulated.
 */
const recipeSchema = z.looseObject({
  seed,
  luck: z.int(),
  network: z.looseObject({ latencyMs: z.tuple([z.number(), z.number()]), loss: z.number(), duplication: z.number() }),
  syncMs: z.tuple([z.number(), z.number()]),
  faults: z
    .array(z.looseObject({ id: z.int(), kind: z.enum([...FAULT_KINDS, 'choice']), atMs: z.number() }))
    .max(MAX_ITEMS),
}) as unknown as z.ZodType<Recipe>

const kinds = z.array(z.looseObject({ kind: z.string() }))
const texts = z.array(z.string())

/** Checks the parts of the result that merging computes with. */
const checkShape = z.object({
  unit: z.enum(['operation', 'route']),
  routes: z.array(z.object({ name: z.string(), gaps: z.array(z.object({ reason: z.string() })) })),
  operations: z.object({
    trials: z.array(z.object({ trials: count, findings: texts })),
    missedSteps: count,
    known: z.record(z.string(), count),
    repaired: texts,
    resetCosts: kinds,
    omissions: kinds,
    remarks: kinds,
    unknown: kinds,
  }),
})
const checkResultSchema = z.custom<CheckResult>((value) => checkShape.safeParse(value).success)

export const rawFailureSchema = z.looseObject({
  seed,
  seeds: z.array(seed).min(1).max(1000),
  recipes: z.array(recipeSchema).max(1000).optional(),
  provocations: z.array(z.object({ faultKinds: z.array(name).max(MAX_ITEMS), seed })).max(MAX_ITEMS),
  fingerprint: name,
  violation: violationSchema,
  count,
  isSecondary: z.boolean().optional(),
  after: z.array(name).max(MAX_ITEMS).optional(),
  laterCount: count.optional(),
})

export const sweepPartSchema: z.ZodType<SweepPart> = z.looseObject({
  firstSeed: seed,
  runs: count,
  events: count,
  messages: count,
  messagesByType: counts.optional(),
  virtualMs: z.number().min(0),
  traceHash: z.string().regex(/^[0-9a-f]{16}$/),
  operations: z.looseObject({ ok: count, fail: count, info: count }),
  okCounts: z.array(z.tuple([count, count])).max(MAX_ITEMS),
  latencyCounts: z
    .array(z.tuple([count, count]))
    .max(MAX_ITEMS)
    .optional(),
  faults: counts,
  sometimes: counts,
  metrics: z.record(name, z.object({ min: z.number(), max: z.number() })).optional(),
  failures: z.array(rawFailureSchema).max(MAX_ITEMS),
  known: z.record(z.string(), count).optional(),
  unknown: count,
  unknownReason: sentence.optional(),
  observations: z
    .array(z.object({ kind: z.enum(OBSERVATION_KINDS), key: sentence, example: sentence, seed, count, runs: count }))
    .max(MAX_ITEMS)
    .optional(),
  steps: z
    .array(
      z.object({ name: sentence, isTraffic: z.boolean(), isRecovery: z.boolean().optional(), runsWithFault: count }),
    )
    .max(MAX_ITEMS)
    .optional(),
  exploration: z
    .object({ screens: texts, writes: texts, refusedWrites: texts, unsentForms: texts, unusedControls: texts })
    .optional(),
  facts: z.record(z.string(), count).optional(),
  check: checkResultSchema.optional(),
  unknownNodes: counts.optional(),
  diverged: z.array(z.looseObject({ seed, event: count, handler: sentence })).max(MAX_ITEMS),
})

export const settingsSchema = z.looseObject({
  nodes: count,
  clients: count,
  operations: count,
  durationMs: z.number().positive(),
  bug: name.optional(),
})

export const sweepRequestSchema = z.looseObject({
  settings: settingsSchema,
  nemesis: z.array(z.enum(FAULT_KINDS)).optional(),
  strategy: z.enum(STRATEGY_NAMES).optional(),
  wire: z.boolean().optional(),
  verify: z.boolean().optional(),
  bail: z.boolean().optional(),
  listsAll: z.boolean().optional(),
}) as z.ZodType<SweepRequest>
