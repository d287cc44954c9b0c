import { createServer } from 'node:http'
import { Server } from 'socket.io'
import { createAdapter } from '@socket.io/redis-streams-adapter'
import { Redis } from 'ioredis'
const log = (error) => console.log('error event:', error.message)
const http = createServer((_, response) => {
  for (let i = 1; i <= 30; i++) setTimeout(() => io.emit('n', i), 100 + i * 50)
  response.end()
})
const io = new Server(http, {
  adapter: createAdapter(new Redis('redis://db').on('error', log)),
  connectionStateRecovery: {},
})
io.on('connection', (socket) => socket.recovered || socket.emit('hello'))
http.listen(3000)
if (process.env.WARM) setTimeout(() => io.emit('warm-up'), 500)
