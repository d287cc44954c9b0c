import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const charges: unknown[] = []
const keys = new Set<unknown>()

createServer(async (request, response) => {
  if (request.method === 'GET') return response.end(JSON.stringify(charges))
  const charge = await json(request).catch(() => undefined)
  if (charge === undefined) return response.writeHead(400).end()
  const key = request.headers['idempotency-key']
  if (key === undefined || !keys.has(key)) charges.push(charge)
  keys.add(key)
  return response.writeHead(201).end(JSON.stringify(charge))
}).listen(3000)
