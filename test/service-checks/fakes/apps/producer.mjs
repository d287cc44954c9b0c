// Sends what the AWS SDK would, and retries once as it does.
import { createServer } from 'node:http'

const { QUEUE = 'credits' } = process.env
const send = (MessageBody) =>
  fetch('http://aws:4566/', {
    method: 'POST',
    headers: { 'x-amz-target': 'AmazonSQS.SendMessage' },
    body: JSON.stringify({ QueueUrl: `http://aws:4566/0/${QUEUE}`, MessageBody }),
  }).then((response) => (response.ok ? response.text() : Promise.reject(new Error(response.statusText))))

createServer((_request, response) =>
  send('{"amount":5}')
    .catch(() => send('{"amount":5}'))
    .then(
      () => response.end(),
      () => response.writeHead(500).end(),
    ),
).listen(80)
