import { createServer } from 'node:http'

/** Retries, because the bank may be unreachable. Without an idempotency key, a retry can charge twice. */
async function charge(order: string): Promise<boolean> {
  const headers: Record<string, string> = process.env['IDEMPOTENT'] ? { 'idempotency-key': order } : {}
  for (let attempt = 0; attempt < 3; attempt++) {
    const request = { method: 'POST', headers, body: JSON.stringify({ order }), signal: AbortSignal.timeout(1000) }
    const response = await fetch(`${process.env['BANK']}/charges`, request).catch(() => undefined)
    if (response?.ok) return true
  }
  return false
}

createServer(async (request, response) => {
  response.statusCode = (await charge(request.url!.split('/')[2]!)) ? 200 : 502
  response.end()
}).listen(3000)
