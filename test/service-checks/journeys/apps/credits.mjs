// A service with one bug: spending reads the credits and then writes them, without a lock.
import { createHash, createHmac } from 'node:crypto'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

export const hashOf = (password) => createHash('sha256').update(password).digest('hex')
export const signatureOf = (content) => createHmac('sha256', process.env.JWT_SECRET).update(content).digest('base64url')
export const AVATAR = Buffer.of(0, 255, 39, 92)

function nameIn(authorization = '') {
  const [header, claims, signature] = authorization.slice('Bearer '.length).split('.')
  if (signature !== signatureOf(`${header}.${claims}`)) return undefined
  const { sub, exp } = JSON.parse(Buffer.from(claims, 'base64url'))
  return exp * 1000 > Date.now() ? sub : undefined
}

export function creditsServer(store, sendMail) {
  async function statusFor(request, body) {
    if (request.url === '/login') return (await store.find(body.name))?.password === hashOf(body.password) ? 200 : 401
    const account = await store.find(nameIn(request.headers.authorization) ?? '')
    if (!account) return 401
    const isIntact = AVATAR.equals(Buffer.isBuffer(account.avatar) ? account.avatar : account.avatar.buffer)
    if (!isIntact || account.ends < new Date()) return 403
    if (request.url === '/invitations') await sendMail()
    else await store.setCredits(account.name, account.credits - body.amount)
    return 200
  }
  return createServer(async (request, response) => {
    const status = await statusFor(request, await json(request)).catch(() => 500)
    response.writeHead(status).end('{}')
  })
}
