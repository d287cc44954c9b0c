// Credits an account through a queue. If SQS's response to a send is lost, the SDK retries, and the queue holds two
// messages with different message ids.
import { randomUUID } from 'node:crypto'
import { createServer } from 'node:http'
import { SQS } from '@aws-sdk/client-sqs'

const sqs = new SQS({ useQueueUrlAsEndpoint: false })
const { QueueUrl } = await sqs.getQueueUrl({ QueueName: 'credits' })
// Stands for a table with a unique key.
const credits = new Map()

async function poll() {
  const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 })
  for (const { MessageId, Body, ReceiptHandle } of Messages) {
    const { creditId, amount } = JSON.parse(Body)
    credits.set(process.env.VERSION === 'bug' ? MessageId : creditId, amount)
    await sqs.deleteMessage({ QueueUrl, ReceiptHandle })
  }
}

createServer(async (request, response) => {
  if (request.method === 'POST') {
    const MessageBody = JSON.stringify({ creditId: randomUUID(), amount: 10 })
    response.statusCode = await sqs.sendMessage({ QueueUrl, MessageBody }).then(
      () => 202,
      () => 503,
    )
  }
  response.end(JSON.stringify([...credits.values()]))
}).listen(3000)

for (;;) await poll().catch(console.error)
