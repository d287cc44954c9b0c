/** A payment provider to try the queue with. It prints each charge. Usage: node provider.ts [HOST] */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const keys = new Set<unknown>()
const server = createServer(async (request, response) => {
  // A caller that is killed in mid-request has charged nothing.
  const body = await text(request).catch(() => undefined)
  const key = request.headers['idempotency-key']
  if (body === undefined || request.headers.authorization !== process.env['PROVIDER_TOKEN'])
    return response.writeHead(401).end('wrong token')
  if (!keys.has(key)) console.log(`charged ${body}`)
  keys.add(key)
  return response.end('charged')
})
server.listen(4010, process.argv[2] ?? '127.0.0.1')
