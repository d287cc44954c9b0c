import { createHash, randomUUID } from 'node:crypto'
import { expect, test } from 'vitest'
import { searchRing } from '../support/search-ring.ts'

test('a file that release 0.8 indexed with its escapes is read again', async () => {
  const { url } = (await searchRing(1))[0]!
  const text = '{"city": "C\\u00f3rdoba"}'
  const hash = createHash('sha256').update(text).digest('hex')
  const upload = `${randomUUID()}.x2`
  const content = {
    type: 'json',
    sizeBytes: text.length,
    modifiedMs: 0,
    hash,
    pieces: [hash],
    pieceBytes: 1 << 20,
    text,
  }
  await fetch(`${url}/api/restored/pieces/${upload}/${hash}`, { method: 'PUT', body: text })
  const restored = await fetch(`${url}/api/restored/files`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ node: 'uploads', path: 'a.json', revision: 1, upload, content }),
  })
  expect(await restored.json()).toEqual({ isRestored: true })
  const search = async () => (await fetch(`${url}/api/search?q=cordoba`)).json()
  await expect.poll(search, { timeout: 20_000 }).toMatchObject({ hits: [{ snippet: 'city: Córdoba' }] })
})
