const { createServer } = require('node:http')
const { Server } = require('socket.io')
const { WebSocketServer } = require('ws-new')

const server = createServer((_request, response) => {
  response.write('first')
  setTimeout(() => response.end('second'), 50)
}).listen(3000)

new Server(server).on('connection', (socket) => socket.on('hello', (acknowledge) => acknowledge()))
new WebSocketServer({ port: 3001 }).on('connection', (socket) => socket.on('error', console.error))
