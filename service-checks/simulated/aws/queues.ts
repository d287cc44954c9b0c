import { textOf } from '../../../sim/protocols/decoder.ts'
import type { AwsCall } from '../../script/aws-calls.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { isTree, parsedIfJson } from '../../search/data/values.ts'
import { type AwsRequest, bodyValue, type Contents } from './contents.ts'

type Fields = Readonly<Record<string, unknown>>

interface Message {
  readonly queueUrl: string
  /** The fields of SendMessage. */
  readonly entry: Fields
  readonly call: AwsCall
  /** Undefined if the response to its sender was never written. */
  id: unknown
}

/** SQS's deduplication interval, which cannot be configured. */
const DEDUPLICATION_MS = 5 * 60_000

function fieldsOf(bytes: Uint8Array | undefined): Fields {
  const value = parsedIfJson(bytes === undefined ? '' : textOf(bytes))
  return isTree(value) ? value : {}
}

function listOf(value: unknown): readonly Fields[] {
  return Array.isArray(value) ? value.filter(isTree) : []
}

function queueName(url: string): string {
  return url.replace(/\/$/, '').split('/').at(-1)!
}

/** The SQS messages that have been sent and not deleted, whether they are visible or not. */
export class Queues implements Contents {
  private messages: Message[] = []
  private readonly byReceipt = new Map<unknown, Message>()
  /** When FIFO queues last accepted each message. */
  private readonly acceptedMs = new Map<string, number>()

  apply(call: AwsCall): void {
    const [input, output] = [fieldsOf(call.body), fieldsOf(call.response?.body)]
    const queueUrl = String(input['QueueUrl'] ?? '')
    const resultOf = (list: string, entry: Fields): Fields | undefined =>
      listOf(output[list]).find((result) => result['Id'] === entry['Id'])
    const entries = listOf(input['Entries']).filter((entry) => resultOf('Failed', entry) === undefined)
    switch (call.action.name) {
      case 'SendMessage':
        return this.send({ queueUrl, entry: input, call, id: output['MessageId'] })
      case 'SendMessageBatch':
        for (const entry of entries)
          this.send({ queueUrl, entry, call, id: resultOf('Successful', entry)?.['MessageId'] })
        return
      case 'ReceiveMessage':
        for (const delivery of listOf(output['Messages'])) this.receive(delivery, queueUrl, call)
        return
      case 'DeleteMessage':
      case 'DeleteMessageBatch': {
        const deleted = new Set([input, ...entries].map((entry) => this.byReceipt.get(entry['ReceiptHandle'])))
        return this.remove((message) => deleted.has(message))
      }
      case 'PurgeQueue':
      case 'DeleteQueue':
        return this.remove((message) => queueName(message.queueUrl) === queueName(queueUrl))
    }
  }

  rows(): ReadonlyMap<string, readonly StoredRow[]> {
    const rowOf = ({ entry: { MessageBody, MessageGroupId, MessageAttributes } }: Message): StoredRow => ({
      body: bodyValue(Buffer.from(String(MessageBody))),
      ...(MessageGroupId !== undefined && { group: MessageGroupId }),
      ...(isTree(MessageAttributes) && { attributes: MessageAttributes }),
    })
    return new Map(Array.from(this.byQueue(this.messages), ([name, messages]) => [name, messages.map(rowOf)]))
  }

  save(): ReturnType<Contents['save']> {
    let saved = [...this.messages]
    return async (send) => {
      const current = this.messages
      const changed = this.byQueue([
        ...current.filter((message) => !saved.includes(message)),
        ...saved.filter((message) => !current.includes(message)),
      ])
      const isInChanged = ({ queueUrl }: Message): boolean => changed.has(queueName(queueUrl))
      for (const [message] of changed.values()) await send(requestFor('PurgeQueue', message!, {}))
      for (const message of saved.filter(isInChanged)) await send(requestFor('SendMessage', message, message.entry))
      saved = saved.map((message) => (isInChanged(message) ? { ...message, id: undefined } : message))
      this.messages = [...saved]
      this.acceptedMs.clear()
    }
  }

  private byQueue(messages: readonly Message[]): ReadonlyMap<string, readonly Message[]> {
    return Map.groupBy(messages, ({ queueUrl }) => queueName(queueUrl))
  }

  private send(message: Message): void {
    const { queueUrl, entry, call } = message
    const name = queueName(queueUrl)
    // Without an id, a FIFO queue either deduplicates by content or refuses the message.
    const identity = JSON.stringify([name, entry['MessageDeduplicationId'] ?? entry['MessageBody']])
    if (call.wallMs - (this.acceptedMs.get(identity) ?? -Infinity) < DEDUPLICATION_MS) return
    if (name.endsWith('.fifo')) this.acceptedMs.set(identity, call.wallMs)
    this.messages.push(message)
  }

  /** A delivery can show a message that arrived in another way, as from SNS, or whose deletion had no effect. */
  private receive({ MessageId: id, Body, ReceiptHandle }: Fields, queueUrl: string, call: AwsCall): void {
    const known =
      this.messages.find((one) => one.id === id) ??
      this.messages.find((one) => one.id === undefined && one.entry['MessageBody'] === Body)
    const message = known ?? { queueUrl, entry: { MessageBody: Body }, call, id }
    if (known === undefined) this.messages.push(message)
    message.id = id
    this.byReceipt.set(ReceiptHandle, message)
  }

  private remove(isGone: (message: Message) => boolean): void {
    this.messages = this.messages.filter((message) => !isGone(message))
  }
}

function requestFor(action: string, { call, queueUrl }: Message, fields: Fields): AwsRequest {
  const headers = call.headers.map(
    ([name, value]) => [name, name === 'x-amz-target' ? `AmazonSQS.${action}` : value] as const,
  )
  return { ...call, headers, body: JSON.stringify({ ...fields, QueueUrl: queueUrl }) }
}
