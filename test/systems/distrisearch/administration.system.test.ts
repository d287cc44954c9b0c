import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { operatedNode } from '../support/search-operator.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { searchAccess } from '../../../systems/distrisearch/access/operator.ts'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'

const password = 'correct horse'

test('logging out or removing the account revokes the token and closes its event stream', async () => {
  const { node, request, put } = await operatedNode()
  await request('PUT /api/accounts/ada', { password })
  const [, link] = (await searchAccess.loginLink(node.keyFile, node.url)).split('#login=')
  for (const credentials of [{ link }, { name: 'ada', password }]) {
    const { token } = (await (await request('POST /api/auth/login', credentials)).json()) as { token: string }
    const login = { authorization: `Bearer ${token}` }
    const { body } = await request('GET /api/events', undefined, login)
    let events = ''
    const closed = body!
      .pipeTo(new WritableStream({ write: (bytes) => void (events += Buffer.from(bytes).toString()) }))
      .catch(() => undefined)
    await put('before.txt', '')
    await expect.poll(() => events, { timeout: 20_000 }).toContain('before.txt')
    await ('link' in credentials
      ? request('POST /api/auth/logout', undefined, login)
      : request('DELETE /api/accounts/ada'))
    await put('after.txt', '')
    await closed
    expect(events).not.toContain('after.txt')
    expect((await request('GET /api/nodes', undefined, login)).status).toBe(401)
  }
})

test('conflicting changes to accounts and public folders are refused, and successful ones are audited', async () => {
  const { node, request, run, read } = await operatedNode()
  await request('PUT /api/accounts/ada', { password, role: 'admin' })
  expect((await request('PUT /api/accounts/ada', { password, role: 'user' }, { 'if-none-match': '*' })).status).toBe(
    412,
  )
  expect((await request('PUT /api/accounts/adda', { password }, { 'if-match': '*' })).status).toBe(412)
  expect((await run('users')).text).toBe('ada  admin')
  for (const folder of ['site', 'site/news']) await run('publish', `uploads/${folder}`)
  expect(await run('unpublish', 'uploads/site/drafts')).toMatchObject({
    outcome: 'failed',
    text: expect.stringContaining('public folder uploads/site;'),
  })
  await run('unpublish', 'uploads/site')
  expect(await (await request('GET /api/public-folders')).json()).toEqual([])
  await run('put', join(temporaryFolder({ a: 'a' }), 'a'))
  await read('a')
  await node.node.stop()
  const folder = join(dirname(node.keyFile), '0', 'audit')
  const log = readdirSync(folder)
    .map((day) => readFileSync(join(folder, day), 'utf8'))
    .join('')
  for (const part of [
    'ada (role: admin)',
    'uploads/site (public)',
    'uploads/site (private)',
    ':upload","resource":"uploads/a',
    'download","resource":"uploads/a',
  ])
    expect(log).toContain(part)
})

test('extraction problems are reported, and control characters are escaped', async () => {
  const { run, put } = await operatedNode()
  expect((await run('put', join(temporaryFolder({ 'a.bin': '\0\0\0' }), 'a.bin'))).warning).toContain('binary')
  await put('two\nlines', 'red \u001b[2J')
  expect((await run('problems')).text).toMatch(/^uploads\/a.bin: .*binary.*$/)
  expect((await run('search', 'bin')).text).toContain('binary')
  expect((await run('search', 'red')).text).toBe('uploads/two\\u000alines  (8 B)\n    red \\u001b[2J')
})

test('paths are normalized, and writes honour preconditions and consistency levels', async () => {
  const { run, put, read, request } = await operatedNode()
  await put('Año/café'.normalize('NFC'), 'NFC')
  expect((await put('Año/café'.normalize('NFD'), 'NFD')).status).toBe(412)
  await put('Año/café'.normalize('NFD'), 'NFD', { 'if-match': '*' })
  for (const folder of ['Año', 'uploads/Año'.normalize('NFD'), 'uploads'])
    expect((await run('search', 'cafe', `folder=${folder}`)).document['hits']).toHaveLength(1)
  expect(await read('Año/café'.normalize('NFD'))).toBe('NFD')

  const { hash } = (await (await put('a', 'one', { 'if-none-match': '*' })).json()) as { hash: string }
  expect((await put('a', 'two', { 'if-none-match': '*' })).status).toBe(412)
  const rivals = await Promise.all(['x', 'y'].map((text) => put('a', text, { 'if-match': `"${hash}"` })))
  expect(new Set(rivals.map(({ status }) => status))).toEqual(new Set([200, 412]))
  expect(
    (
      await request(`DELETE /api/files/${resourceId({ node: 'uploads', path: 'a' })}`, undefined, {
        'if-match': '"stale"',
      })
    ).status,
  ).toBe(412)

  for (const [level, status] of [
    ['STRONG', 200],
    ['eventual', 202],
    ['other', 400],
  ] as const)
    expect((await request(`PUT /api/files?path=b&overwrite=true&consistency=${level}`, level)).status).toBe(status)
  await expect.poll(() => read('b'), { timeout: 20_000 }).toBe('eventual')
  expect((await run('delete', 'uploads/b', 'consistency=strong')).outcome).toBe('yes')
})

test('JSON-RPC serves calls, batches and notifications', async () => {
  const { node, put, request } = await operatedNode()
  const call = (method: string, params?: object) => ({ jsonrpc: '2.0', id: method, method, params })
  const send = async (body: string | object) => (await request('POST /api/rpc', body)).json()
  await put('a', 'bird')
  expect(await send([call('search', { q: 'bird', limit: 1 })])).toMatchObject([
    { id: 'search', result: { hits: [{ path: 'a' }] } },
  ])
  expect(await send([call('nothing'), call('files.get'), call('files.delete', { id: 'x' })])).toMatchObject(
    [-32_601, -32_602, 404].map((code) => ({ error: { code } })),
  )
  expect(await send('{')).toMatchObject({ error: { code: -32_700 } })
  expect(await send('[null]')).toMatchObject([{ error: { code: -32_600 } }])
  expect((await request('POST /api/rpc', { jsonrpc: '2.0', method: 'nodes.list' })).status).toBe(204)
  expect((await fetch(`${node.url}/api/rpc`, { method: 'POST' })).status).toBe(401)
})
