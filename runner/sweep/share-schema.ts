/** Schemas for the parts of a model check that come from shard files and fleet queues. */
import { z } from 'zod'
import { settingsSchema } from './part-schema.ts'

const count = z.int().min(0)
const names = z.array(z.string())

/** The simulator validates faults in full when it builds their run. */
const scheduleSchema = z.object({
  faults: z.array(z.looseObject({ id: count, kind: z.string(), atMs: z.number() })),
  open: z.array(z.object({ index: count, sinceUs: z.number(), latestEndUs: z.number(), mustEnd: z.boolean() })),
  startsUs: z.array(z.number()),
  deviations: count,
  decidedUntilUs: z.number(),
})
const schedules = z.array(scheduleSchema)

export const faultLimitsSchema = z.object({
  drops: count.optional(),
  duplicates: count.optional(),
  kills: count.optional(),
  powerLosses: count.optional(),
})

export const portableModelSchema = z.object({
  seed: count,
  luck: z.number(),
  settings: settingsSchema,
  limits: faultLimitsSchema,
  inputs: z.array(z.unknown()).optional(),
  operationIds: z.array(z.int()),
  finalOperations: count,
  settledUs: z.number(),
})

export const tallySchema = z.object({
  runs: count,
  states: count,
  events: count,
  longestRunEvents: count,
  breakable: names,
  seen: names,
  known: z.record(z.string(), count),
  undecided: z.string().optional(),
  counterexample: z.object({ schedule: scheduleSchema, calmAtMs: z.number() }).optional(),
})

const shareSchema = z.object({
  model: count,
  runs: z.union([z.object({ parent: scheduleSchema, stripe: count }), schedules]),
  hasNextLevel: z.boolean(),
  seen: names,
})

export const sharesTaskSchema = z
  .object({ models: z.record(z.string(), portableModelSchema), shares: z.array(shareSchema) })
  .refine(({ models, shares }) => shares.every(({ model }) => model in models), 'a share has no model')

export const shareResultSchema = z.object({ tally: tallySchema, checked: schedules, rest: schedules })
