import { createServer } from 'node:http'
import { WebSocket } from 'ws'
import { startDevice } from '../../../bench/async/project/todo.mjs'

const device = startDevice(() => new WebSocket('ws://server:3000'))
createServer((request, response) => {
  if (request.method === 'POST') device.add(request.url.slice(1))
  response.end(JSON.stringify(device.list()))
}).listen(3000)
