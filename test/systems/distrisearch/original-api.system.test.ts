import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { operatedNode } from '../support/search-operator.ts'

const sha256 = (text: string) => createHash('sha256').update(text).digest('hex')

test('a fileId names one version, for those who may read it', async () => {
  const { node, request, put } = await operatedNode()
  const { fileId } = (await (await put('año/gull.txt', 'first gull')).json()) as { fileId: string }
  expect(fileId).toBe(sha256(`7:uploads13:año/gull.txt64:${sha256('first gull')}`))
  expect(await (await request('GET /api/search?q=gull')).json()).toMatchObject({ hits: [{ fileId }] })
  expect(await (await request(`GET /api/files/${fileId}/download`)).text()).toBe('first gull')
  expect(await (await request(`GET /api/files/${fileId.toUpperCase()}`)).json()).toMatchObject({ path: 'año/gull.txt' })

  const asGuest = async () => (await fetch(`${node.url}/api/files/${fileId}/download`)).status
  expect(await asGuest()).toBe(404)
  await request('PUT /api/public-folders', { node: 'uploads', path: 'año', isPublic: true })
  expect(await asGuest()).toBe(200)

  await put('año/gull.txt', 'second gull', { 'if-match': '*' })
  expect((await request(`GET /api/files/${fileId}/download`)).status).toBe(404)
})

test('a login accepts username for name, and a bad one names the field', async () => {
  const { request } = await operatedNode()
  const password = 'correct horse'
  await request('PUT /api/accounts/ada', { password })
  const logIn = async (body: object) => (await request('POST /api/auth/login', body)).json()
  expect(await logIn({ username: 'ada', password })).toMatchObject({ name: 'ada', token: expect.any(String) })
  for (const [body, field] of [
    [{ password }, 'name'],
    [{ username: 'ada' }, 'password'],
    [{ name: 'ada', password: 7 }, 'password'],
    [{ user: 'ada', password }, 'user'],
    [{ name: 'ada', username: 'bob', password }, 'username'],
    [{ link: 'x', name: 'ada' }, 'link'],
  ] as const)
    expect(await logIn(body)).toEqual({
      error: expect.stringMatching(new RegExp(`^invalid request body: .*"${field}"`)),
    })
})
