import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { request } from 'node:http'
import { dirname, join } from 'node:path'
import { SignJWT, UnsecuredJWT } from 'jose'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { readKey } from '../../../runtime/tls/key-file.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { NodeClient } from '../../../systems/distrisearch/client/node-client.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { searchRing, type SearchRingNode } from '../support/search-ring.ts'

const anyError = { error: expect.stringMatching(/^[^{]{10,}$/) }

interface RequestOptions {
  readonly as?: Readonly<Record<string, string>>
  readonly body?: unknown
}

// oxlint-disable-next-line typescript/no-explicit-any
type Reply = readonly [status: number, answer: any, headers: Headers]

async function ask({ url }: SearchRingNode, words: string, { as = {}, body }: RequestOptions = {}): Promise<Reply> {
  const [method = 'GET', path = '/'] = words.split(' ')
  const response = await fetch(`${url}${path}`, {
    method,
    headers: as,
    ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  })
  const text = await response.text()
  return [response.status, text.startsWith('{') || text.startsWith('[') ? JSON.parse(text) : text, response.headers]
}

const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
const password = 'correct horse'

async function logIn(node: SearchRingNode, name: string, its = password): Promise<Record<string, string>> {
  const [status, { token }] = await ask(node, 'POST /api/auth/login', { body: { name, password: its } })
  expect(status).toBe(200)
  return bearer(token)
}

/** Two nodes with private and public files, an administrator and a user. */
async function guardedRing() {
  const [one, two] = (await searchRing(2, { hasAccounts: true })) as [SearchRingNode, SearchRingNode]
  const operator = await searchAccess.headers(one.keyFile)
  for (const [name, role] of [
    ['ada', 'admin'],
    ['Zoë', undefined],
  ] as const) {
    const place = `PUT /api/accounts/${encodeURIComponent(name)}`
    expect((await ask(one, place, { as: operator, body: { password, role } }))[0]).toBe(200)
  }
  for (const path of ['diary.txt', 'open/news.txt', 'opening.txt']) {
    const put = await ask(one, `PUT /api/files?path=${path}`, { as: operator, body: `storm in ${path}` })
    expect(put[0]).toBe(200)
  }
  const folder = { node: 'uploads', path: 'open', isPublic: true }
  expect((await ask(two, 'PUT /api/public-folders', { as: operator, body: folder }))[0]).toBe(200)
  return { one, two, operator }
}

const idOf = (path: string) => resourceId({ node: 'uploads', path })
const search = 'GET /api/search?thorough=true&q=storm'

describe('DistriSearch with accounts', () => {
  test('shows guests only public files', async () => {
    const { one, two, operator } = await guardedRing()
    const [status, found] = await ask(two, search)
    expect([status, found.hits.map(({ path }: { readonly path: string }) => path)]).toEqual([200, ['open/news.txt']])
    expect(Object.keys(found.hits[0])).not.toContain('score')
    expect((await ask(two, `${search}&limit=1`))[1].hits).toHaveLength(1)
    expect((await ask(two, 'GET /api/search?q=diary'))[1].hits).toEqual([])
    expect((await ask(two, `GET /api/files/${idOf('open/news.txt')}/download`))[1]).toBe('storm in open/news.txt')
    const missing = await ask(two, `GET /api/files/${idOf('no.txt')}`)
    for (const path of ['diary.txt', 'opening.txt']) {
      const [refusal, answer] = await ask(two, `GET /api/files/${idOf(path)}`)
      expect([refusal, answer]).toEqual([404, missing[1]])
      expect((await ask(two, `GET /api/files/${idOf(path)}/download`))[0]).toBe(404)
    }
    const folder = { node: 'uploads', path: 'open', isPublic: false }
    expect((await ask(one, 'PUT /api/public-folders', { as: operator, body: folder }))[0]).toBe(200)
    expect((await ask(two, search))[1].hits).toEqual([])
    expect((await ask(two, search, { as: operator }))[1].hits).toHaveLength(3)
  })

  test('enforces role permissions on every node', async () => {
    const { one, two, operator } = await guardedRing()
    const user = await logIn(two, 'Zoë')
    const admin = await logIn(one, 'ada')
    const file = `/api/files/${idOf('diary.txt')}`
    const forUsers = ['PUT /api/files?path=x.txt', `DELETE ${file}`, 'GET /api/nodes', 'GET /api/events']
    const forAdministrators = [
      'PUT /api/accounts/eve',
      'DELETE /api/accounts/ada',
      'PUT /api/public-folders',
      'GET /api/replication/merkle/root',
      'POST /api/replication/write',
      'GET /ring',
      'POST /events',
      'POST /shutdown',
    ]
    for (const words of [...forUsers, ...forAdministrators]) {
      expect([words, ...(await ask(one, words)).slice(0, 2)]).toEqual([words, 401, anyError])
    }
    for (const words of forAdministrators) {
      expect([words, ...(await ask(one, words, { as: user })).slice(0, 2)]).toEqual([words, 403, anyError])
    }
    expect((await ask(one, search, { as: user }))[1].hits).toHaveLength(3)
    expect((await ask(one, 'GET /ring', { as: admin }))[0]).toBe(200)
    expect((await ask(two, `DELETE ${file}`, { as: user }))[0]).toBe(200)
    // Internal records are not accessible as files.
    const record = resourceId({ node: '.access', path: 'accounts/ada' })
    for (const words of [`GET /api/files/${record}`, `DELETE /api/files/${record}`]) {
      expect((await ask(one, words, { as: operator }))[0]).toBe(404)
    }
    expect((await ask(one, 'GET /api/search?q=scrypt', { as: operator }))[1].hits).toEqual([])
  })

  test('rejects tokens that are forged, unsigned, expired, for another audience or for a changed account', async () => {
    const { one, two, operator } = await guardedRing()
    const user = await logIn(one, 'Zoë')
    const key = readKey(one.keyFile)!
    const claims = { sub: '.operator', username: 'operator', roles: ['admin'], jti: 'x' }
    const signed = (with_: Uint8Array, { alg = 'HS256', audience = 'session', exp = '1h' } = {}) =>
      new SignJWT(claims)
        .setProtectedHeader({ alg })
        .setIssuer('petrel')
        .setAudience(audience)
        .setIssuedAt()
        .setExpirationTime(exp)
        .sign(with_)
    expect((await ask(one, search, { as: bearer(await signed(key)) }))[0]).toBe(200)
    const unsigned = new UnsecuredJWT(claims).setIssuer('petrel').setAudience('session').setExpirationTime('1h')
    const [head, , signature] = user['authorization']!.slice('Bearer '.length).split('.')
    const payload = Buffer.from(JSON.stringify({ ...claims, iat: 1, exp: 9e9 })).toString('base64url')
    const tokens = [
      await signed(randomBytes(32)),
      await signed(key, { exp: '-5m' }),
      await signed(key, { audience: `login at ${one.url}` }),
      await signed(randomBytes(64), { alg: 'HS512' }),
      unsigned.setIssuedAt().encode(),
      `${head}.${payload}.${signature}`,
      'nonsense',
    ]
    for (const token of tokens) {
      for (const as of [bearer(token), { cookie: `petrel-session=${token}` }]) {
        expect((await ask(one, search, { as })).slice(0, 2)).toEqual([401, anyError])
        expect((await ask(one, `DELETE /api/files/${idOf('diary.txt')}`, { as }))[0]).toBe(401)
      }
    }
    const change = { password, newPassword: 'battery staple' }
    expect((await ask(two, 'PUT /api/auth/password', { as: user, body: { ...change, password: 'x' } }))[0]).toBe(403)
    expect((await ask(two, 'PUT /api/auth/password', { as: user, body: change }))[0]).toBe(200)
    expect((await ask(one, search, { as: user }))[0]).toBe(401)
    const again = await logIn(one, 'Zoë'.normalize('NFD'), change.newPassword)
    expect((await ask(two, search, { as: again }))[1].hits).toHaveLength(3)
    expect((await ask(two, 'DELETE /api/accounts/Zo%C3%AB', { as: operator }))[0]).toBe(200)
    expect((await ask(one, search, { as: again }))[0]).toBe(401)
  })

  test('gives the same error for a wrong name and a wrong password, and rejects names with markup', async () => {
    const { one, operator } = await guardedRing()
    const refusals = []
    for (const name of ['ada', 'eve', '../ada', '<b>ada</b>', '']) {
      refusals.push((await ask(one, 'POST /api/auth/login', { body: { name, password: 'wrong' } })).slice(0, 2))
    }
    expect(new Set(refusals.map((refusal) => JSON.stringify(refusal)))).toEqual(new Set([JSON.stringify(refusals[0])]))
    expect(refusals[0]).toEqual([401, anyError])
    for (const name of ['<b>eve</b>', '../eve', '.operator', 'x'.repeat(65)]) {
      const place = `PUT /api/accounts/${encodeURIComponent(name)}`
      expect((await ask(one, place, { as: operator, body: { password } })).slice(0, 2)).toEqual([400, anyError])
    }
    expect((await ask(one, 'PUT /api/accounts/eve', { as: operator, body: { password: 'short' } }))[0]).toBe(400)
    const folder = { node: 'uploads', path: 'open/../..', isPublic: true }
    expect((await ask(one, 'PUT /api/public-folders', { as: operator, body: folder }))[0]).toBe(400)
  })

  test('limits an address to ten login attempts per minute across all nodes', async () => {
    const { one, two, operator } = await guardedRing()
    const body = { name: 'ada', password: 'wrong' }
    const beganMs = performance.now()
    let refusal: Reply | undefined
    let tries = 0
    while (refusal === undefined) {
      const reply = await ask(tries % 2 === 0 ? one : two, 'POST /api/auth/login', { body })
      if (reply[0] === 401) tries++
      else refusal = reply
    }
    expect(refusal.slice(0, 2)).toEqual([429, anyError])
    expect(Number(refusal[2].get('retry-after'))).toBeGreaterThan(0)
    // The bucket gains one attempt every six seconds, which matters on a slow host.
    expect(tries).toBeGreaterThanOrEqual(10)
    expect(tries).toBeLessThanOrEqual(10 + (performance.now() - beganMs) / 6_000)
    expect((await ask(one, search, { as: operator }))[0]).toBe(200)
  })

  test('limits an address to 100 requests per minute and a user to 200', async () => {
    const { one, two, operator } = await guardedRing()
    const user = await logIn(one, 'Zoë')
    /** Returns the number of requests served and the maximum allowed, including the refill during the test. */
    const answered = async (requests: number, as: Readonly<Record<string, string>>, aMinute: number) => {
      const beganMs = performance.now()
      const replies = await Promise.all(Array.from({ length: requests }, () => ask(one, search, { as })))
      const refused = replies.filter(([status]) => status === 429)
      expect(refused[0]!.slice(0, 2)).toEqual([429, anyError])
      expect(refused[0]![2].get('retry-after')).toBe('1')
      const all = replies.filter(([status]) => status === 200).length
      expect(all + refused.length).toBe(requests)
      return [all, aMinute + 1 + ((performance.now() - beganMs) * aMinute) / 60_000] as const
    }
    // The login was a guest's request.
    const [ofGuest, maxForGuest] = await answered(300, {}, 100)
    expect(ofGuest).toBeGreaterThanOrEqual(99)
    expect(ofGuest).toBeLessThanOrEqual(maxForGuest)
    const [ofUser, maxForUser] = await answered(500, user, 200)
    expect(ofUser).toBeGreaterThanOrEqual(200)
    expect(ofUser).toBeLessThanOrEqual(maxForUser)
    // The other node still serves this guest, and the operator is exempt.
    expect((await ask(two, search))[0]).toBe(200)
    expect((await ask(one, search, { as: operator }))[0]).toBe(200)
    expect((await ask(one, 'GET /health/ready'))[0]).toBe(200)
    vi.stubEnv('PETREL_TOKEN', user['authorization']!.slice('Bearer '.length))
    onTestFinished(() => void vi.unstubAllEnvs())
    const client = new NodeClient([one.url])
    const wanted = Array.from({ length: 5 }, () =>
      client.json<{ readonly hits: readonly unknown[] }>('/api/search?q=storm'),
    )
    for (const { hits } of await Promise.all(wanted)) expect(hits).toHaveLength(3)
  })

  test('logs changes, logins and refusals without secrets', async () => {
    const { one, operator } = await guardedRing()
    const user = await logIn(one, 'Zoë')
    await ask(one, 'POST /api/auth/login', { body: { name: '<b>\n', password: 'hunter2hunter2' } })
    await ask(one, search, { as: user })
    await ask(one, 'POST /shutdown', { as: user })
    await ask(one, `DELETE /api/files/${idOf('diary.txt')}`)
    await ask(one, `DELETE /api/files/${idOf('diary.txt')}`, { as: user })
    await one.node.kill()
    const folder = join(dirname(one.keyFile), '0', 'audit')
    const text = readdirSync(folder)
      .map((file) => readFileSync(join(folder, file), 'utf8'))
      .join('')
    const lines = text.trimEnd().split('\n').slice(-5)
    const shown = lines.map((line) => JSON.parse(line)).map((entry) => [entry.user_id, entry.resource, entry.result])
    expect(shown).toEqual([
      ['Zoë', '/api/auth/login', 'done 200'],
      ['<b>\n', '/api/auth/login', 'refused 401'],
      ['Zoë', '/shutdown', 'refused 403'],
      ['guest', 'uploads/diary.txt', 'refused 401'],
      ['Zoë', 'uploads/diary.txt', 'done 200'],
    ])
    expect(JSON.parse(lines[0]!)).toMatchObject({ action: 'POST /api/auth/login', ip_address: '127.0.0.1' })
    for (const secret of [password, 'hunter2', user['authorization']!, operator['authorization']!]) {
      expect(text).not.toContain(secret)
    }
  })

  test('rejects an unauthorized upload before reading its body', async () => {
    const { one } = await guardedRing()
    const status = await new Promise((resolve, reject) => {
      const headers = { 'content-length': 1e12 }
      const upload = request(`${one.url}/api/files?path=x.bin`, { method: 'PUT', headers }, (response) => {
        resolve(response.statusCode)
        upload.destroy()
      })
      upload.once('error', reject)
      upload.flushHeaders()
    })
    expect(status).toBe(401)
  })

  test('accepts a login link only once and only on its own node', async () => {
    const { one, two } = await guardedRing()
    expect(statSync(one.keyFile).mode & 0o077).toBe(0)
    const [, link = ''] = (await searchAccess.loginLink(one.keyFile, one.url)).split('#login=')
    const body = { link, isBrowser: true }
    expect((await ask(two, 'POST /api/auth/login', { body }))[0]).toBe(401)
    const [status, answer, headers] = await ask(one, 'POST /api/auth/login', { body })
    expect([status, answer]).toEqual([200, { name: 'operator', roles: ['admin'], isGuest: false }])
    expect(headers.get('set-cookie')).toMatch(/; HttpOnly; SameSite=Strict; Secure$/)
    const cookie = headers.get('set-cookie')!.split(';')[0]!
    expect((await ask(two, 'GET /ring', { as: { cookie } }))[0]).toBe(200)
    const foreign = { cookie, origin: 'http://elsewhere.example' }
    expect((await ask(one, `DELETE /api/files/${idOf('diary.txt')}`, { as: foreign }))[0]).toBe(403)
    expect((await ask(one, search, { as: { cookie } }))[1].hits).toHaveLength(3)
    expect((await ask(one, 'POST /api/auth/login', { body }))[0]).toBe(401)
  })
})
