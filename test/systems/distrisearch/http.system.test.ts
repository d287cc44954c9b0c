import { createHash, randomBytes } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { until } from '../../runtime/host/support/hosted.ts'
import { gatewayOf, searchRing } from '../support/search-ring.ts'

const anyError = { error: expect.stringMatching(/^[^{]{10,}$/) }

// oxlint-disable-next-line typescript/no-explicit-any
type Reply = readonly [status: number, answer: any]

async function fetchJson(url: string, options: RequestInit = {}): Promise<Reply> {
  const response = await fetch(url, options)
  return [response.status, await response.json()]
}

function put(url: string, path: string, body: Uint8Array | string): Promise<Reply> {
  return fetchJson(`${url}/api/files?path=${encodeURIComponent(path)}&overwrite=true`, {
    method: 'PUT',
    body: body as NonNullable<RequestInit['body']>,
  })
}

describe('files over HTTP', () => {
  test('can be uploaded, searched and downloaded through different nodes, with unusual names', async () => {
    const [one, two, three, four] = await searchRing(4)
    const path = 'birds/storm "petrel" ä😀%.html'
    const text = '<p>seen before the storm</p><script>alert(1)</script>'
    const [status, file] = await put(one!.url, path, text)
    expect([status, file]).toEqual([200, expect.objectContaining({ node: 'uploads', path, type: 'html', revision: 1 })])
    expect(await fetchJson(`${two!.url}/api/search?q=before+stor*&type=html&folder=birds&thorough=true`)).toEqual([
      200,
      {
        hits: [
          expect.objectContaining({ id: file.id, path, sizeBytes: text.length, snippet: 'seen before the storm' }),
        ],
        unanswered: [],
        isWhole: true,
        durationMs: expect.any(Number),
      },
    ])
    const [, described] = await fetchJson(`${three!.url}/api/files/${file.id}`)
    expect(described).toMatchObject({ id: file.id, fileId: file.fileId, modified: file.modified })
    expect(described.copies).toHaveLength(3)
    const download = await fetch(`${four!.url}/api/files/${file.id}/download`)
    expect(await download.text()).toBe(text)
    expect(Object.fromEntries(download.headers)).toMatchObject({
      'content-type': 'application/octet-stream',
      'x-content-type-options': 'nosniff',
      'content-disposition': `attachment; filename="storm _petrel_ ___.html"; filename*=UTF-8''storm%20%22petrel%22%20%C3%A4%F0%9F%98%80%25.html`,
    })
  })

  test('keep their id when they are changed, and are gone once deleted', async () => {
    const [one, two] = await searchRing(2)
    const [, first] = await put(one!.url, 'a.txt', 'gull')
    const [, second] = await put(two!.url, 'a.txt', 'tern')
    expect([second.id, second.revision]).toEqual([first.id, 2])
    expect(second.fileId).not.toBe(first.fileId)
    const file = `${one!.url}/api/files/${first.id}`
    expect(await (await fetch(`${file}/download`)).text()).toBe('tern')
    expect((await fetchJson(`${two!.url}/api/search?q=gull&thorough=true`))[1].hits).toEqual([])
    expect((await fetchJson(file, { method: 'DELETE' }))[0]).toBe(200)
    for (const [place, method] of [file, `${file}/download`].flatMap((at) => [[at, 'GET']] as const)) {
      expect(await fetchJson(place, { method })).toEqual([404, anyError])
    }
    expect((await fetchJson(`${two!.url}/api/search?q=tern&thorough=true`))[1].hits).toEqual([])
  })

  test('support range and conditional requests', async () => {
    const [one] = await searchRing(1)
    const bytes = randomBytes(2_500_000)
    const [, file] = await put(one!.url, 'large.bin', bytes)
    const get = async (headers: Record<string, string>): Promise<readonly [number, string | null, boolean]> => {
      const response = await fetch(`${one!.url}/api/files/${file.id}/download`, { headers })
      const content = Buffer.from(await response.arrayBuffer())
      const [, first = '0', last = '-1'] = /bytes (\d+)-(\d+)/.exec(response.headers.get('content-range') ?? '') ?? []
      const wanted = response.status === 206 ? bytes.subarray(Number(first), Number(last) + 1) : bytes
      return [response.status, response.headers.get('content-range'), content.equals(wanted)]
    }
    const tag = `"${createHash('sha256').update(bytes).digest('hex')}"`
    expect(await get({})).toEqual([200, null, true])
    expect(await get({ range: 'bytes=1048570-1048580' })).toEqual([206, 'bytes 1048570-1048580/2500000', true])
    expect(await get({ range: 'bytes=-5', 'if-range': tag })).toEqual([206, 'bytes 2499995-2499999/2500000', true])
    expect(await get({ range: 'bytes=0-5', 'if-range': '"another"' })).toEqual([200, null, true])
    expect(await get({ range: 'bytes=2500000-' })).toEqual([416, 'bytes */2500000', false])
    expect(await get({ 'if-none-match': tag })).toEqual([304, null, false])
  })

  test('support resumable chunked uploads', async () => {
    const [one, two] = await searchRing(2)
    const bytes = randomBytes(3_000_000)
    const body = JSON.stringify({ path: 'x/y.bin', sizeBytes: bytes.length, modified: '2026-05-01T12:00:00Z' })
    const [status, { upload }] = await fetchJson(`${one!.url}/api/uploads`, { method: 'POST', body })
    expect(status).toBe(201)
    const place = `${one!.url}/api/uploads/${upload}`
    const send = (from: number, to: number) =>
      fetchJson(`${place}?offset=${from}`, { method: 'PUT', body: bytes.subarray(from, to) })
    expect(await send(0, 1_000_000)).toEqual([200, { received: 1_000_000 }])
    expect(await send(0, 1_000_000)).toEqual([409, anyError])
    expect(await fetchJson(place)).toEqual([
      200,
      expect.objectContaining({ received: 1_000_000, sizeBytes: 3_000_000 }),
    ])
    const [, file] = await send(1_000_000, 3_000_000)
    expect(file).toMatchObject({ received: 3_000_000, path: 'x/y.bin', modified: '2026-05-01T12:00:00.000Z' })
    const download = await fetch(`${two!.url}/api/files/${file.id}/download`)
    expect(Buffer.from(await download.arrayBuffer()).equals(bytes)).toBe(true)
    expect(await fetchJson(place)).toEqual([404, anyError])
  })

  test('reject invalid paths, queries and ids with an error message', async () => {
    const [one] = await searchRing(1)
    for (const path of ['', '/etc/passwd', 'a/../b', 'a//b', 'a\0b', 'x'.repeat(4_097)]) {
      expect([path, ...(await put(one!.url, path, 'x'))]).toEqual([path, 400, anyError])
    }
    for (const query of ['limit=0', 'limit=x', 'modifiedFrom=yesterday', 'minimumBytes=-1', 'thorough=1', 'words=a']) {
      expect([query, ...(await fetchJson(`${one!.url}/api/search?${query}`))]).toEqual([query, 400, anyError])
    }
    for (const id of ['x', 'Nzp1cGxvYWRz', '..%2F..%2Fetc']) {
      expect(await fetchJson(`${one!.url}/api/files/${id}/download`)).toEqual([404, anyError])
    }
  })

  test('are available through a gateway, even while a node is down', async () => {
    const nodes = await searchRing(3)
    const gateway = await gatewayOf(nodes)
    const closing = new AbortController()
    const { body } = await fetch(`${gateway}/api/events`, { signal: closing.signal })
    let received = ''
    const listening = (async () => {
      for await (const chunk of body!) received += Buffer.from(chunk).toString()
    })().catch(() => undefined)
    await until(() => nodes.every(({ state }) => state().subscribers.size > 0))
    const bytes = randomBytes(1_500_000)
    const [status, { id }] = await put(gateway, 'gull.bin', bytes)
    expect(status).toBe(200)
    await until(() => received.includes(id))
    closing.abort()
    await listening
    await nodes[0]!.node.kill()
    expect((await fetchJson(`${gateway}/api/search?q=gull&thorough=true`))[1].hits).toMatchObject([{ id }])
    const download = await fetch(`${gateway}/api/files/${id}/download`)
    expect(Buffer.from(await download.arrayBuffer()).equals(bytes)).toBe(true)
    expect(await fetchJson(`${gateway}/ring`)).toEqual([404, anyError])
  })

  test('emit server-sent events for file and node changes', async () => {
    const [one, two, three] = await searchRing(3)
    const closing = new AbortController()
    const response = await fetch(`${two!.url}/api/events`, { signal: closing.signal })
    let received = ''
    const listening = (async () => {
      for await (const chunk of response.body!) received += Buffer.from(chunk).toString()
    })().catch(() => undefined)
    await until(() => one!.state().subscribers.size > 0)
    const [, { id }] = await put(one!.url, 'a.txt', 'gull')
    await until(() =>
      received.includes(`event: file_indexed\ndata: {"id":"${id}","node":"uploads","path":"a.txt"}\n\n`),
    )
    await fetchJson(`${one!.url}/api/files/${id}`, { method: 'DELETE' })
    await until(() => received.includes('event: file_deleted'))
    const [, nodes] = await fetchJson(`${two!.url}/api/nodes`)
    expect(nodes.map(({ url }: { readonly url: string }) => url).sort()).toEqual(
      [one, two, three].map((n) => n!.url).sort(),
    )
    const coordinator = nodes.find(({ role }: { readonly role: string }) => role === 'COORDINATOR')
    const gone = [one!, three!].find(({ url }) => url !== coordinator.url)!
    await gone.node.kill()
    await until(() => received.includes('event: replication_required'))
    closing.abort()
    await listening
  })
})
