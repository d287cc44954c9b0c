// The first node runs a minimal Redis server, and all nodes access it with ioredis.
import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { text } from 'node:stream/consumers'
import { Redis } from 'ioredis'
import { serve } from './support/redis-server.mjs'

if (hostname() === 'n1') serve(6379)
const redis = new Redis({ host: 'n1', retryStrategy: () => 50, maxRetriesPerRequest: 1, commandTimeout: 200 })
redis.on('error', (error) => console.log(error.message))

createServer(async (request, response) => {
  const key = request.url.slice(1)
  try {
    if (request.method === 'PUT') await redis.set(key, JSON.parse(await text(request)).value)
    response.end(JSON.stringify(await redis.get(key)))
  } catch (error) {
    response.writeHead(503).end(JSON.stringify(error.message))
  }
}).listen(3000)
