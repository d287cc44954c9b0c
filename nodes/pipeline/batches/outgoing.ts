import { hashPlain } from '../../../sim/encoding/hash.ts'
import { tabulate } from '../../../sim/machine/lists.ts'
import type { Published } from '../../broker/messages.ts'
import type { Filter, Group, Join, Key, Row } from '../declaration/pipeline.ts'
import { isPassing, keyOf, type Plan, queueOf, type Step } from '../declaration/plan.ts'
import { neededBy } from '../stages/kept.ts'
import { type Batch, encodeParcel, type End, nameOf, type Parcel } from './parcel.ts'
import { transform } from '../stages/transform.ts'
import { MAX_BODY_BYTES } from '../../broker/limits.ts'

/**
 * Returns the messages that send a batch or an end marker to each downstream step. Every instance of a partitioned step
 * gets one, even if it has no rows, because batches are counted.
 */
export function outgoing(plan: Plan, parcel: Batch | End): readonly Published[] {
  // Most steps receive the whole batch, so encode it only once.
  let whole: Uint8Array | undefined
  return (plan.takers.get(parcel.from) ?? []).flatMap((step): readonly Published[] => {
    if (step.instances === 0) return outgoing(plan, passed(step, parcel))
    const queues = queuesFor(plan, step, parcel)
    const parts = parcel.kind === 'end' || step.passes ? [] : partition(step, queues.length, parcel)
    return queues.map((queue, at) => {
      const rows = parts[at]
      if (rows === undefined || rows === (parcel as Batch).rows)
        return publishedTo(queue, parcel, (whole ??= encodeParcel(parcel)))
      return publishedTo(queue, { ...(parcel as Batch), rows })
    })
  })
}

function queuesFor(plan: Plan, step: Step, parcel: Batch | End): readonly string[] {
  const queues = tabulate(step.keeps ? step.instances : 1, (at) => queueOf(plan, step, at))
  if (!step.keeps || !isPassing(step, parcel.from)) return queues
  return [queues[hashPlain(nameOf(parcel), 0) % queues.length]!]
}

/** Applies a streaming stage to a batch. The result keeps its lane and sequence number. */
export function passed({ name, stage }: Step, parcel: Batch | End, table?: ReadonlyMap<Key, Row>): Batch | End {
  if (parcel.kind === 'end') return { ...parcel, from: name }
  return { ...parcel, from: name, rows: transform(stage as Filter | Group | Join, parcel.rows, table) }
}

/**
 * Builds the broker message for a parcel. The client ignores a message whose id is still unconfirmed, so the id
 * includes the epoch. Otherwise a stale batch could suppress the same batch of a session reopened in a new epoch.
 */
export function publishedTo(queue: string, parcel: Parcel, body = encodeParcel(parcel)): Published {
  if (body.length > MAX_BODY_BYTES)
    throw new RangeError(`a batch of ${body.length} bytes exceeds the broker's limit of ${MAX_BODY_BYTES}`)
  const name = parcel.kind === 'epoch' ? nameOf(parcel) : `${parcel.epoch} ${nameOf(parcel)}`
  return { exchange: '', routingKey: queue, messageId: `${queue} ${name}`, body }
}

/** Partitions rows by key hash, so that equal keys always go to the same instance. */
function partition(step: Step, instances: number, { from, rows }: Batch): readonly (readonly Row[])[] {
  const needed = neededBy(step, from, rows)
  if (instances === 1) return [needed]
  const parts = tabulate(instances, (): Row[] => [])
  const key = keyOf(step, from)
  for (const row of needed) parts[hashPlain(key(row), 0) % instances]!.push(row)
  return parts
}
