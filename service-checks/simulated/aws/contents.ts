import { isUtf8 } from 'node:buffer'
import type { AwsCall } from '../../script/aws-calls.ts'
import { digestOf } from '../../script/mail.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { parsedIfJson } from '../../search/data/values.ts'

/** The queues or the buckets of one service, as far as the calls that it has received show them. */
export interface Contents {
  apply(call: AwsCall): void
  /** By the name of the queue or bucket. */
  rows(): ReadonlyMap<string, readonly StoredRow[]>
  /** Returns a function that brings back the present contents. It sends the requests that do so in the service. */
  save(): (send: (request: AwsRequest) => Promise<void>) => Promise<void>
}

export type AwsRequest = Pick<AwsCall, 'method' | 'path' | 'headers' | 'port'> & { readonly body: Uint8Array | string }

/** Longer bodies are compared by their hash, so that a report and the masks need not go through them. */
const MAX_COMPARED_BYTES = 16_384

/** JSON becomes columns, in which generated ids and times can be masked one by one. */
export function bodyValue(bytes: Uint8Array): unknown {
  if (bytes.length > MAX_COMPARED_BYTES || !isUtf8(bytes)) return digestOf(bytes)
  return parsedIfJson(Buffer.from(bytes).toString())
}
