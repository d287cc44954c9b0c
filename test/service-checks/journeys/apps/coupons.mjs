// Any GET redeems a coupon, and POST /crash answers before it throws.
import { createServer } from 'node:http'

createServer(async ({ url }, response) => {
  if (url !== '/crash') await fetch('http://bank:3000/redemptions', { method: 'POST' }).catch(() => {})
  response.end()
  if (url === '/crash') throw new Error('after the response')
}).listen(3000)
