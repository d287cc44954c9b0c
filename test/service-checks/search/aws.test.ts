import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Buckets } from '../../../service-checks/simulated/aws/buckets.ts'
import type { AwsRequest, Contents } from '../../../service-checks/simulated/aws/contents.ts'
import { Queues } from '../../../service-checks/simulated/aws/queues.ts'
import type { AwsCall } from '../../../service-checks/script/aws-calls.ts'
import { awsActionOf } from '../../../sim/protocols/aws.ts'

const SIGNED = { authorization: 'AWS4-HMAC-SHA256 Credential=a/20260101/us-east-1/s3/aws4_request' }

function callOf(line: string, headers: object, body = '', answer: string | null = ''): AwsCall {
  const [method, path] = line.split(' ') as [string, string]
  const head = { method, path, headers: Object.entries(headers) }
  const response = answer === null ? {} : { response: { status: 200, body: Buffer.from(answer) } }
  return {
    ...head,
    ...response,
    action: awsActionOf(head)!,
    body: Buffer.from(body),
    to: 'aws',
    port: 80,
    wallMs: 0,
    order: 0,
  }
}
const s3 = (line: string, body = '', headers = {}, answer: string | null = '') =>
  callOf(line, { ...SIGNED, ...headers }, body, answer)
const sqs = (action: string, input: object, output: object = {}) =>
  callOf(
    'POST /',
    { 'x-amz-target': `AmazonSQS.${action}` },
    JSON.stringify({ QueueUrl: 'http://aws/0/jobs', ...input }),
    JSON.stringify(output),
  )

function rowsAfter(contents: Contents, calls: readonly AwsCall[]): unknown {
  for (const call of calls) contents.apply(call)
  return [...contents.rows().values()].flat()
}

test.each([
  [s3('PUT /b/k?x-id=PutObject'), 'PutObject b k'],
  [s3('PUT /a/k', '', { host: 'b.s3.eu-west-1.amazonaws.com' }), 'PutObject b a/k'],
  [s3('PUT /b/k', '', { 'x-amz-copy-source': 'b/j' }), 'CopyObject b k'],
  [s3('PUT /b/k?partNumber=1&uploadId=u'), 'UploadPart b k'],
  [s3('POST /b/?delete='), 'DeleteObjects b '],
  [s3('GET /b?list-type=2&prefix=acl'), 'ListObjectsV2 b '],
  [callOf('PUT /b/k?X-Amz-Credential=a%2Fs3%2Faws4_request', {}), 'PutObject b k'],
  [s3('PUT /b/k?tagging'), ''],
  [callOf('PUT /b/k', {}), ''],
  [callOf('POST /', { 'x-amz-target': 'DynamoDB_20120810.PutItem' }), ''],
])('request %# is "$1"', ({ action }, expected) => {
  expect(
    Object.values(action ?? {})
      .slice(1)
      .join(' '),
  ).toBe(expected)
})

describe('a queue', () => {
  const send = (body: string, id = body, more = {}) =>
    sqs('SendMessage', { MessageBody: body, ...more }, { MessageId: id })
  const receive = (id: string, Body = id) =>
    sqs('ReceiveMessage', {}, { Messages: [{ MessageId: id, Body, ReceiptHandle: `r${id}` }] })
  const fifo = (id: string) => ({ QueueUrl: 'http://aws/0/jobs.fifo', MessageDeduplicationId: id })
  const batch = { Entries: ['a', 'b'].map((Id) => ({ Id, MessageBody: Id, ReceiptHandle: `r${Id}` })) }

  test.each<[string, AwsCall[], string[]]>([
    ['keeps a message that is only received', [send('a'), receive('a')], ['a']],
    [
      'deletes one of two equal messages',
      [send('x', 'a'), send('x', 'b'), receive('a', 'x'), sqs('DeleteMessage', { ReceiptHandle: 'ra' })],
      ['x'],
    ],
    [
      'deduplicates by id if it is FIFO',
      [send('a', 'a', fifo('1')), send('b', 'b', fifo('1')), send('a', 'c', fifo('2'))],
      ['a', 'a'],
    ],
    [
      'deduplicates for only five minutes',
      [0, 299_000, 301_000].map((wallMs) => ({ ...send(`at ${wallMs}`, 'a', fifo('1')), wallMs })),
      ['at 0', 'at 301000'],
    ],
    ['leaves out the failures of a batch', [sqs('SendMessageBatch', batch, { Failed: [{ Id: 'b' }] })], ['a']],
    [
      'deletes a batch',
      [
        sqs('SendMessageBatch', batch),
        receive('a'),
        receive('b'),
        sqs('DeleteMessageBatch', batch, { Failed: [{ Id: 'b' }] }),
      ],
      ['b'],
    ],
    ['learns of a message from elsewhere', [receive('a'), receive('a')], ['a']],
    ['is purged', [send('a'), sqs('PurgeQueue', {})], []],
  ])('%s', (_name, calls, bodies) => {
    expect(rowsAfter(new Queues(), calls)).toEqual(bodies.map((body) => ({ body })))
  })

  test('is reset by a purge, after which its first messages are sent again', async () => {
    const [queues, sent] = [new Queues(), [] as AwsRequest[]]
    queues.apply(send('first'))
    const restore = queues.save()
    queues.apply(send('later'))
    for (const _twice of [1, 2]) await restore(async (request) => void sent.push(request))
    expect(sent.map((request) => `${awsActionOf(request)!.name} ${request.body}`)).toEqual([
      'PurgeQueue {"QueueUrl":"http://aws/0/jobs"}',
      'SendMessage {"QueueUrl":"http://aws/0/jobs","MessageBody":"first"}',
    ])
    expect(rowsAfter(queues, [receive('new id', 'first')])).toEqual([{ body: 'first' }])
  })
})

describe('a bucket', () => {
  const chunked = { 'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER' }
  const part = (number: number, text: string) => s3(`PUT /b/k?partNumber=${number}&uploadId=u`, text)
  const complete = s3('POST /b/k?uploadId=u', '<PartNumber>1</PartNumber><PartNumber>3</PartNumber>')

  test.each<[string, AwsCall[], object[]]>([
    ['keeps the last version', [s3('PUT /b/k', 'x'), s3('PUT /b/k', '{"n":1}')], [{ key: 'k', body: { n: 1 } }]],
    [
      'unwraps a stream',
      [s3('PUT /b/k', '1;sig=1\r\nx\r\n2\r\nyz\r\n0\r\ncrc:1\r\n\r\n', chunked)],
      [{ key: 'k', body: 'xyz' }],
    ],
    ['joins the listed parts', [part(3, 'z'), part(2, 'y'), part(1, 'x'), complete], [{ key: 'k', body: 'xz' }]],
    [
      'moves an object',
      [s3('PUT /b/a%20b', 'x'), s3('PUT /b/k', '', { 'x-amz-copy-source': '/b/a%20b' }), s3('DELETE /b/a%20b')],
      [{ key: 'k', body: 'x' }],
    ],
    ['deletes by escaped keys', [s3('PUT /b/a%26%0Ab', 'x'), s3('POST /b?delete', '<Key>a&amp;&#x0A;b</Key>')], []],
    [
      'refuses an unanswered conditional write',
      [s3('PUT /b/k', 'x'), s3('PUT /b/k', 'y', { 'if-none-match': '*' }, null)],
      [{ key: 'k', body: 'x' }],
    ],
  ])('%s', (_name, calls, rows) => {
    expect(rowsAfter(new Buckets(false), calls)).toEqual(rows)
  })

  test('counts the deletion of an unknown object only in a fake', () => {
    const calls = [s3('DELETE /b/old'), s3('PUT /b/k', 'x'), s3('DELETE /b/k'), s3('DELETE /b/k')]
    expect([false, true].map((isFake) => rowsAfter(new Buckets(isFake), calls))).toEqual([
      [],
      [{ key: 'old', deleted: true }],
    ])
  })

  test('is reset by deleting new objects and writing changed ones back', async () => {
    const [buckets, sent] = [new Buckets(false), [] as string[]]
    rowsAfter(buckets, [s3('PUT /b/same', 'x'), s3('PUT /b/changed', 'x')])
    const restore = buckets.save()
    rowsAfter(buckets, [s3('PUT /b/new', 'y'), s3('PUT /b/changed', 'y')])
    await restore(async ({ method, path, body }) => void sent.push(`${method} ${path} ${body}`))
    expect(sent).toEqual(['DELETE /b/new ', 'PUT /b/changed x'])
  })
})

test('invalid bodies never throw', async () => {
  const text = fc.oneof(
    fc.json(),
    fc.string(),
    fc.constantFrom('-5\r\n', 'ffff\r\nx', '1', '{"Entries":[null,1],"Messages":[{}]}'),
  )
  const actions = fc.constantFrom('SendMessage', 'SendMessageBatch', 'ReceiveMessage', 'DeleteMessageBatch')
  await fc.assert(
    fc.property(actions, text, text, (action, body, answer) => {
      expect(
        rowsAfter(new Queues(), [callOf('POST /', { 'x-amz-target': `AmazonSQS.${action}` }, body, answer)]),
      ).toBeDefined()
      expect(
        rowsAfter(new Buckets(true), [s3('PUT /b/%', body, { 'x-amz-content-sha256': 'STREAMING-A' })]),
      ).toHaveLength(1)
    }),
  )
})
