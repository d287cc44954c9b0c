// Each server forwards writes to every peer over a WebSocket.
import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { text } from 'node:stream/consumers'
import { WebSocket, WebSocketServer } from 'ws'

const values = new Map()
const sockets = new Set()

function speak(socket) {
  sockets.add(socket)
  socket.on('message', (data) => values.set(...JSON.parse(data)))
  socket.on('error', (error) => console.log(error.message))
  socket.on('close', () => sockets.delete(socket))
}

function join(peer) {
  const socket = new WebSocket(`ws://${peer}:3000`, { handshakeTimeout: 200, perMessageDeflate: true })
  speak(socket)
  socket.on('close', () => setTimeout(join, 50, peer))
}

const server = createServer(async (request, response) => {
  const key = request.url.slice(1)
  if (request.method === 'PUT') {
    const { value } = JSON.parse(await text(request))
    values.set(key, value)
    for (const socket of sockets) if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify([key, value]))
  }
  response.end(JSON.stringify(values.get(key) ?? null))
}).listen(3000)
new WebSocketServer({ server, perMessageDeflate: true }).on('connection', speak)
for (const peer of ['n1', 'n2', 'n3']) if (peer < hostname()) join(peer)
