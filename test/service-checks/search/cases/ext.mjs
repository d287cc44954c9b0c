// A stand-in for an outside system. It honours idempotency keys, and GET /keys/KEY says whether it has seen one.
import { createServer } from 'node:http'
const seen = new Map()
createServer((request, response) =>
  request.resume().on('end', () => {
    if (request.method === 'GET') return response.end(JSON.stringify(seen.get(request.url.split('/')[2]) ?? null))
    const key = request.headers['idempotency-key'] ?? crypto.randomUUID()
    if (!seen.has(key)) seen.set(key, { id: `x_${crypto.randomUUID()}` })
    response.end(JSON.stringify(seen.get(key)))
  }),
).listen(3000)
