/** Recognises a job of BullMQ among the keys of Redis, so that it counts as one effect. */
import type { Difference } from '../../results/operation-results.ts'

export interface QueuedJob {
  readonly queue: string
  readonly name: string
  readonly data: unknown
  /** What all keys of the queue begin with, such as `bull:mail:`. */
  readonly keyPrefix: string
}

/** BullMQ stores a job as a hash with these fields, under `prefix:queue:id`. */
const JOB_FIELDS = ['name', 'data', 'opts', 'timestamp']
const JOB_KEY = /^(.+:([^:]+):)[^:]+$/
/** Matches a number that contains a mask. A string is matched too, so that a mask within it is skipped. */
const STRING_OR_MASKED_NUMBER = /"(?:[^"\\]|\\.)*"|[-\d.]*\[(?:secret-\d+|[A-Z]\w*)\][\d.]*/g
/** The keys in which a queue lists and counts its jobs. */
const INDEX_KEYS = [
  'id',
  'meta',
  'events',
  'marker',
  'wait',
  'paused',
  'delayed',
  'prioritized',
  'pc',
  'active',
  'completed',
  'failed',
]

/** Returns the job that a difference adds or lacks. */
export function readJob({ column, now, serial }: Difference): QueuedJob | undefined {
  const row = now ?? serial
  if (column !== undefined || row === undefined || !row.includes('"opts":')) return undefined
  const { key, value } = parseRow(row)
  const [, keyPrefix, queue] = JOB_KEY.exec(String(key)) ?? []
  const fields: Record<string, unknown> = Object(value)
  if (keyPrefix === undefined || !JOB_FIELDS.every((field) => field in fields)) return undefined
  return { queue: queue!, name: String(fields['name']), data: fields['data'], keyPrefix }
}

export function parseRow(json: string): Record<string, unknown> {
  const quote = (value: string): string => (value.startsWith('"') ? value : `"${value}"`)
  try {
    return Object(JSON.parse(json.replaceAll(STRING_OR_MASKED_NUMBER, quote)))
  } catch {
    // A mask can also have replaced a quote or a part of an escape.
    return {}
  }
}

/** Leaves out the lists and counters of each queue in which a job itself differs. */
export function omitQueueIndexes<One extends Difference>(differences: readonly One[]): readonly One[] {
  const jobs = differences.flatMap((difference) => readJob(difference) ?? [])
  const indexes = jobs.flatMap(({ keyPrefix }) => INDEX_KEYS.map((key) => keyPrefix + key))
  return differences.filter(({ table }) => !indexes.some((index) => table.endsWith(index)))
}
