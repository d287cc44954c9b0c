import { createHash } from 'node:crypto'
import { appendFileSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { resourceId } from '../../../systems/distrisearch/files/resource-id.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { operatedNode } from '../support/search-operator.ts'
import { gatewayOf, searchRing } from '../support/search-ring.ts'

const sha256Of = (text: string): string => createHash('sha256').update(text).digest('hex')
const placeOf = (url: string, path: string): string => `${url}/api/files/${resourceId({ node: 'uploads', path })}`

describe('an upload never replaces a file unasked', { timeout: 120_000 }, () => {
  test('over HTTP', async () => {
    const { request, put, read } = await operatedNode()
    await put('a.txt', 'first')
    expect((await put('a.txt', 'first')).status).toBe(200)
    expect((await put('a.txt', 'second')).status).toBe(412)
    expect((await request('PUT /api/files?path=a.txt&consistency=eventual', 'second')).status).toBe(412)
    expect(await read('a.txt')).toBe('first')
    expect((await request('PUT /api/files?path=a.txt&overwrite=true', 'second')).status).toBe(200)
    expect((await put('a.txt', 'third', { 'if-match': `"${sha256Of('second')}"` })).status).toBe(200)
    expect(await read('a.txt')).toBe('third')
  })

  test('with put', async () => {
    const { run, put, read } = await operatedNode()
    const local = join(temporaryFolder({ 'a.txt': 'second' }), 'a.txt')
    await put('a.txt', 'first')
    expect(await run('put', local)).toMatchObject({
      outcome: 'failed',
      text: expect.stringContaining('overwrite=true'),
    })
    expect(await read('a.txt')).toBe('first')
    expect((await run('put', local, 'overwrite=true')).outcome).toBe('yes')
    expect((await run('put', local)).outcome).toBe('yes')
    expect(await read('a.txt')).toBe('second')
  })

  test('if the name is taken while its parts are sent', async () => {
    const { request, put, read } = await operatedNode()
    const begun = await request('POST /api/uploads', { path: 'a.txt', sizeBytes: 4 })
    const route = `PUT /api/uploads/${((await begun.json()) as { upload: string }).upload}`
    await request(`${route}?offset=0`, 'sl')
    await put('a.txt', 'fast')
    expect((await request(`${route}?offset=2`, 'ow')).status).toBe(412)
    expect(await read('a.txt')).toBe('fast')
    expect((await request(`${route}?offset=4&overwrite=true`, '')).status).toBe(200)
    expect(await read('a.txt')).toBe('slow')
  })

  test('if several race through different nodes', async () => {
    const nodes = await searchRing(3)
    const urls = [...nodes.map(({ url }) => url), await gatewayOf(nodes)]
    /** Returns the content of the one upload that has won. */
    const race = async (path: string, step: string, headers: Record<string, string>): Promise<string> => {
      const send = (url: string) => fetch(`${url}/api/files?path=${path}`, { method: 'PUT', body: step + url, headers })
      const statuses = (await Promise.all(urls.map(send))).map(({ status }) => status)
      expect([...statuses].sort()).toEqual([200, 412, 412, 412])
      const stored = await (await fetch(`${placeOf(urls[0]!, path)}/download`)).text()
      expect(stored).toBe(step + urls[statuses.indexOf(200)])
      return stored
    }
    for (let round = 0; round < 8; round++) {
      const created = await race(`${round}.txt`, 'created', {})
      await race(`${round}.txt`, 'changed', { 'if-match': `"${sha256Of(created)}"` })
    }
  })

  test('so that no acknowledged change with If-Match is lost, even while a node fails', async () => {
    const nodes = await searchRing(3)
    const urls = [nodes[0]!.url, nodes[1]!.url, await gatewayOf(nodes)]
    await fetch(`${urls[0]}/api/files?path=list.txt`, { method: 'PUT', body: 'start' })
    const read = async (url: string): Promise<string> => (await fetch(`${placeOf(url, 'list.txt')}/download`)).text()
    const acknowledged: string[] = []
    const append = async (url: string, writer: number): Promise<void> => {
      for (let turn = 0; acknowledged.length < 40; turn++) {
        const [list, word] = [await read(url), `${writer}-${turn}`]
        const change = { method: 'PUT', body: `${list} ${word}`, headers: { 'if-match': `"${sha256Of(list)}"` } }
        if ((await fetch(`${url}/api/files?path=list.txt`, change)).status !== 200) continue
        if (acknowledged.push(word) === 20) await nodes[2]!.node.kill()
      }
    }
    await Promise.all(urls.map(append))
    expect((await read(urls[0]!)).split(' ')).toEqual(expect.arrayContaining(acknowledged))
  })
})

describe('an upload is stored with the bytes that were sent', { timeout: 60_000 }, () => {
  async function halfSent(announced: object = {}) {
    const operated = await operatedNode()
    const begun = await operated.request('POST /api/uploads', { path: 'a.txt', sizeBytes: 8, ...announced })
    const { upload } = (await begun.json()) as { upload: string }
    await operated.request(`PUT /api/uploads/${upload}?offset=0`, 'abcd')
    const folder = join(dirname(operated.node.keyFile), '0/uploads', upload)
    const content = join(
      folder,
      readdirSync(folder).find((name) => name.startsWith('content'))!,
    )
    return { ...operated, route: `/api/uploads/${upload}`, content }
  }

  test('if a power loss has left zeros after the acknowledged parts', async () => {
    const { request, read, route, content } = await halfSent()
    appendFileSync(content, '\0\0')
    expect(await (await request(`GET ${route}`)).json()).toMatchObject({ received: 4 })
    await request(`PUT ${route}?offset=4`, 'efgh')
    expect(await read('a.txt')).toBe('abcdefgh')
  })

  test('or not at all, if they differ from the declared SHA-256', async () => {
    const { request, read, route, content } = await halfSent({ sha256: sha256Of('abcdefgh') })
    writeFileSync(content, 'ab\0\0')
    expect((await request(`PUT ${route}?offset=4`, 'efgh')).status).toBe(400)
    expect((await request(`PUT /api/files?path=a.txt&sha256=${sha256Of('right')}`, 'wrong')).status).toBe(400)
    expect(await read('a.txt')).toBe(404)
    expect((await request(`PUT /api/files?path=a.txt&sha256=${sha256Of('right')}`, 'right')).status).toBe(200)
  })

  test('and a part that is too long is refused as a whole', async () => {
    const { request, route } = await halfSent()
    expect((await request(`PUT ${route}?offset=4`, 'efghi')).status).toBe(413)
    expect(await (await request(`GET ${route}`)).json()).toMatchObject({ received: 4 })
  })
})

test(
  'a search says that it is incomplete if a file in its scope is only partly indexed',
  { timeout: 60_000 },
  async () => {
    const { request, put, run } = await operatedNode()
    await put('logs/server.log', `gannet ${'ok '.repeat(1_500_000)}\nshearwater\n`)
    const search = async (query: string) => (await request(`GET /api/search?${query}`)).json()
    expect(await search('q=shearwater')).toMatchObject({ hits: [], isWhole: false, hasUnsearchedText: true })
    expect(await run('search', 'shearwater')).toMatchObject({
      outcome: 'unknown',
      text: expect.stringContaining('partly'),
    })
    for (const query of ['q=gannet', 'q=shearwater&type=pdf', 'q=shearwater&folder=other', 'q=']) {
      expect([query, await search(query)]).toMatchObject([query, { isWhole: true }])
    }
  },
)
