import { describe, expect, test } from 'vitest'
import { until } from '../../runtime/host/support/hosted.ts'
import { ring, settled } from '../support/ring.ts'

const anyError = { error: expect.stringMatching(/^[^{]{10,}$/) }

describe('the DHT HTTP API', () => {
  test('serves GET, PUT and DELETE on any node, with 404 for a missing key', async () => {
    const [one, two, three] = await ring(3)
    expect(await one!.post({ type: 'GET', key: '9' })).toEqual([404, { error: 'there is no such key' }])
    expect(await two!.post({ type: 'PUT', key: '9', value: 'Valor para la key 9' })).toEqual([200, {}])
    for (const node of [one!, two!, three!]) {
      expect(await node.post({ type: 'GET', key: '9' })).toEqual([
        200,
        expect.objectContaining({ value: 'Valor para la key 9', values: ['Valor para la key 9'] }),
      ])
    }
    expect(await three!.post({ type: 'PUT', key: '9', value: '' })).toEqual([200, {}])
    expect(await one!.post({ type: 'GET', key: '9' })).toEqual([200, expect.objectContaining({ value: '' })])
    expect(await one!.post({ type: 'DELETE', key: '9' })).toEqual([200, {}])
    expect((await two!.post({ type: 'GET', key: '9' }))[0]).toBe(404)
  })

  test('returns concurrent values with a context that resolves them', async () => {
    const [one, two] = await ring(2)
    const put = (value: string): unknown => ({ type: 'PUT', key: 'k', value, context: [] })
    await one!.post(put('b'))
    await two!.post(put('a'))
    const [status, answer] = await two!.post({ type: 'GET', key: 'k' })
    expect([status, answer]).toEqual([200, expect.objectContaining({ value: 'a', isComplete: true })])
    const { values, context } = answer as { readonly values: readonly string[]; readonly context: unknown }
    expect([...values].sort()).toEqual(['a', 'b'])
    expect(await one!.post({ type: 'PUT', key: 'k', value: 'ab', context })).toEqual([200, {}])
    expect(await two!.post({ type: 'GET', key: 'k' })).toEqual([200, expect.objectContaining({ values: ['ab'] })])
    // A write without a context replaces all values.
    await one!.post(put('c'))
    expect(await two!.post({ type: 'PUT', key: 'k', value: 'plain' })).toEqual([200, {}])
    expect(await one!.post({ type: 'GET', key: 'k' })).toEqual([200, expect.objectContaining({ values: ['plain'] })])
  })

  test('returns error messages with status 400, 404, 405 and 413', async () => {
    const [one] = await ring(1, { parameters: { MAX_BYTES: '1KiB' } })
    for (const body of [
      '',
      '{',
      '"GET"',
      '[]',
      '{"type":"GET"}',
      '{"type":"GET","key":1}',
      '{"type":"PUT","key":"k"}',
    ]) {
      expect([body, ...(await one!.post(body))]).toEqual([body, 400, anyError])
    }
    expect(await one!.post(Buffer.from([0x22, 0xff, 0x22]).toString('latin1'))).toEqual([400, anyError])
    expect(await one!.post({ type: 'PUT', key: 'k', value: 'ü'.repeat(513) })).toEqual([413, anyError])
    expect(await one!.post({ type: 'GET', key: 'ü'.repeat(512) })).toEqual([404, anyError])
    // JSON can encode any character as a six-character escape.
    const escaped = `{"type":"PUT","key":"k","value":"${'\\u0061'.repeat(1_024)}"}`
    expect(await one!.post(escaped)).toEqual([200, {}])
    expect(await one!.post('x'.repeat(1_000_000))).toEqual([413, anyError])
    expect(await one!.post({}, '/nowhere')).toEqual([404, anyError])
    expect(await one!.post({}, '/ring')).toEqual([405, anyError])
    expect(await one!.look('/items?after=x')).toEqual(anyError)
    expect(await one!.look('/items?limit=0')).toEqual(anyError)
    expect(await one!.look('/items?cut=many')).toEqual(anyError)
    await one!.post({ type: 'PUT', key: 'k', value: 'x'.repeat(200) })
    expect(await one!.look('/items?cut=5')).toMatchObject({
      items: [{ key: 'k', values: ['xxxxx… (200 characters)'] }],
    })
  })

  test('returns 503 without a quorum and recovers when replicas return', async () => {
    const [one, two, three] = await ring(3, { parameters: { REQUEST_TIMEOUT: '500ms' } })
    expect(await one!.post({ type: 'PUT', key: 'k', value: 'v' })).toEqual([200, {}])
    await Promise.all([two!.node.kill(), three!.node.kill()])
    expect(await one!.post({ type: 'GET', key: 'k' })).toEqual([503, anyError])
    expect(await one!.post({ type: 'PUT', key: 'k', value: 'w' })).toEqual([503, anyError])
    await three!.again()
    // The failed write may or may not have taken effect.
    await until(() => one!.state().operations.size === 0)
    // Reconnecting may take longer than the request timeout.
    const get = () => one!.post({ type: 'GET', key: 'k' })
    let [status, answer] = await get()
    for (let tries = 1; status === 503 && tries < 10; tries++) [status, answer] = await get()
    expect([status, ['v', 'w']]).toEqual([200, expect.arrayContaining([(answer as { readonly value: string }).value])])
  })

  test("removes a dead node through an administrator's event", async () => {
    const [one, two, three] = await ring(3)
    const events = (await one!.look('/events')) as readonly { readonly nodeId: string; readonly uri: string }[]
    expect(events).toHaveLength(3)
    const { nodeId } = events.find(({ uri }) => uri === three!.url)!
    const remove = { type: 'REMOVE', nodeId }
    expect(await one!.post(remove, '/events')).toEqual([400, { error: expect.stringContaining('is alive') }])
    await three!.node.kill()
    await expect.poll(async () => (await one!.post(remove, '/events'))[0], { timeout: 15_000 }).toBe(200)
    await settled([one!, two!])
    expect((await two!.look('/events')) as unknown[]).toContainEqual(
      expect.objectContaining({ type: 'REMOVE', nodeId, uri: three!.url, tokens: expect.any(Array) }),
    )
    // Any node also accepts an ADD event for a node that is not running yet.
    const event = {
      ...events[0],
      nodeId: '00000000-0000-4000-8000-000000000000',
      name: 'Dodo',
      uri: 'http://127.0.0.1:9',
    }
    expect(await two!.post({ ...event, type: 'ADD' }, '/events')).toEqual([200, {}])
    await until(() => one!.state().history.members.size === 3)
    for (const bad of [
      { ...event, type: 'ADD', uri: 'nowhere' },
      { ...event, type: 'ADD', tokens: [] },
      { type: 'MOVE' },
      'x',
    ]) {
      expect(await two!.post(bad, '/events')).toEqual([400, anyError])
    }
    expect(await two!.post({ type: 'REMOVE', nodeId: 'nobody' }, '/events')).toEqual([404, anyError])
  })

  test('keeps identities, membership and data when all nodes restart', async () => {
    const [one, two] = await ring(2, { replicas: 2 })
    await one!.post({ type: 'PUT', key: 'k', value: 'v' })
    const before = await one!.look('/events')
    await one!.node.kill()
    await two!.node.kill()
    const [first, second] = [await one!.again(), await two!.again()]
    await settled([first, second])
    expect(await first.look('/events')).toEqual(before)
    expect(await second.post({ type: 'GET', key: 'k' })).toEqual([200, expect.objectContaining({ value: 'v' })])
  })

  test('hands over all data on /shutdown, which the last node refuses', async () => {
    const [one, two] = await ring(2, { replicas: 1 })
    for (let key = 0; key < 30; key++) await one!.post({ type: 'PUT', key: `k${key}`, value: 'x'.repeat(100_000) })
    expect(await two!.post(undefined, '/shutdown')).toEqual([200, {}])
    expect(await two!.node.ended).toMatchObject({ how: 'exit', reason: 'it has left the ring' })
    expect(one!.state().items.size).toBe(30)
    expect(await one!.post(undefined, '/shutdown')).toEqual([503, anyError])
    expect(await one!.post({ type: 'GET', key: 'k7' })).toEqual([
      200,
      expect.objectContaining({ value: 'x'.repeat(100_000) }),
    ])
  })
})
