// A suite as teams write them: it inserts rows, signs tokens and mocks the mail.
import assert from 'node:assert'
import { once } from 'node:events'
import { AVATAR, creditsServer, hashOf, signatureOf } from './credits.mjs'
import { openStore } from './store.mjs'

function tokenOf(sub, lifetimeSeconds) {
  const parts = [{ alg: 'HS256' }, { sub, exp: Math.floor(Date.now() / 1000) + lifetimeSeconds }]
  const content = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${content}.${signatureOf(content)}`
}

/** Runs one test against a service of its own. */
export async function withService(url, name, body) {
  const store = await openStore(url)
  await store.clear()
  const ends = new Date(Date.now() + 30 * 86_400_000)
  await store.insert({ name, password: hashOf('planted-password-1'), credits: 10, avatar: AVATAR, ends })
  await store.insert({
    name: 'former',
    password: '',
    credits: 10,
    avatar: AVATAR,
    ends: new Date(Date.now() - 86_400_000),
  })
  const server = creditsServer(store, async () => {}).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const expectStatus = async (status, path, data, token) => {
    const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
      body: JSON.stringify(data),
    })
    assert.equal(response.status, status)
  }
  try {
    await body(expectStatus, tokenOf)
  } finally {
    server.close()
    server.closeAllConnections()
    await store.close()
  }
}
