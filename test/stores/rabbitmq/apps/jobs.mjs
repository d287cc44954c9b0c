// POST /METHOD calls that method of an amqplib confirm channel with the JSON arguments in the body.
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import amqp from 'amqplib'

let channel
const forget = (error) => {
  channel = undefined
  if (error) console.log(error.message)
}

async function call(method, items) {
  channel ??= (
    await (
      await amqp.connect('amqp://mq?heartbeat=60', { timeout: 5000 })
    )
      .on('error', forget)
      .on('close', forget)
      .createConfirmChannel()
  ).on('error', forget)
  if (method !== 'publish') return channel[method](...items)
  channel.publish(items[0], items[1], Buffer.from(items[2]), items[3])
  return channel.waitForConfirms()
}

createServer(async (request, response) => {
  response.end(
    await json(request)
      .then((items) => call(request.url.slice(1), items))
      .then(
        () => 'ok',
        () => 'failed',
      ),
  )
}).listen(3000)
