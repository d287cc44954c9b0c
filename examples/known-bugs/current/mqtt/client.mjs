import { createServer } from 'node:http'
import mqtt from 'mqtt'
const client = await mqtt.connectAsync('mqtt://broker', { clientId: process.env.ID, clean: false, keepalive: 10 })
client
  .on('error', (error) => console.log('error event:', error.message))
  .on('message', (_, payload) => console.log(`got ${payload}`))
if (process.env.ID === 'sub') await client.subscribeAsync('t', { qos: 2 })
createServer((_, response) => {
  for (let i = 0; i < 6; i++)
    setTimeout(
      () => client.publish('t', `m${i}`, { qos: 2 }, (error) => console.log(error ? 'failed' : 'sent', `m${i}`)),
      100 + i * 300,
    )
  response.end()
}).listen(3000)
