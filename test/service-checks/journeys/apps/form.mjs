// A correct service that answers every form with a redirect.
import { createServer } from 'node:http'

async function pageFor({ headers }) {
  if (headers.cookie === undefined || headers.origin !== `http://${headers.host}`) return '/login'
  const { ok } = await fetch('http://bank:3000/charges', { method: 'POST' })
  if (!ok) throw new Error('the bank has refused')
  return '/receipt'
}

createServer(async (request, response) => {
  const location = await pageFor(request).catch(() => '/cart?error=bank')
  response.writeHead(302, { location }).end()
}).listen(3000)
