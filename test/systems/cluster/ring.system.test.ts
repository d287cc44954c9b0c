import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { nodeByItself } from '../../../systems/ring/node-by-itself.ts'
import type { OwnWords, ServerWishes } from '../../../systems/cluster/system/options.ts'
import { reservePorts } from '../../support/ports.ts'
import { defaultDhtParameters } from '../../../nodes/dht-kv/parameters.ts'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { fetchOnce } from '../../support/fetch-once.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { isAlive, processesIn, running } from './support/running.ts'
import { EXTENDED, sized } from '../../support/extended.ts'

interface Shown {
  readonly nodeId: string
  readonly uri: string
  readonly tokens: readonly unknown[]
}

interface Copy {
  readonly isReplica: boolean
  readonly values: readonly string[] | null
}

describe('petrel up dht-kv', { timeout: 120_000 }, () => {
  test('restarts killed nodes with their identity, leaves departed nodes down and stops all together', async () => {
    const folder = join(temporaryFolder(), 'ring')
    const [base] = await reservePorts(1)
    const words = ['up', 'dht-kv', '--nodes', '3', '--tokens', '8', '--directory', folder]
    const up = running([...words, '--base-port', String(base)])
    for (const id of ['n1', 'n2', 'n3']) await up.says(new RegExp(`^${id} +is a member of the ring$`, 'm'))
    const url = (place: number): string => `http://127.0.0.1:${base! + place}`
    /** Retry on 503, which nodes return while they disagree about a key's owner. */
    const ask = async (place: number, body: object): Promise<void> => {
      const status = async (): Promise<number> =>
        (await fetchOnce(url(place), { method: 'POST', body: JSON.stringify(body) }).catch(() => ({ status: 503 })))
          .status
      let last = 503
      await expect.poll(async () => (last = await status()), { timeout: 20_000 }).not.toBe(503)
      expect(last).toBe(200)
    }
    const events = async (): Promise<readonly Shown[]> =>
      (await (await fetchOnce(`${url(0)}/events`)).json()) as readonly Shown[]
    await expect.poll(async () => (await events()).length, { timeout: 20_000 }).toBe(3)
    expect((await events()).map(({ tokens }) => tokens.length)).toEqual([8, 8, 8])
    await ask(0, { type: 'PUT', key: 'k', value: 'v' })

    const before = await events()
    const killed = processesIn(up.text()).get('n2')!
    process.kill(killed, 'SIGKILL')
    await up.says(/^n2 +was killed \(SIGKILL\); starts again$/m)
    await until(() => processesIn(up.text()).get('n2') !== killed)
    await ask(1, { type: 'GET', key: 'k' })
    expect(await events()).toEqual(before)

    expect((await fetchOnce(`${url(2)}/shutdown`, { method: 'POST' })).status).toBe(200)
    await up.says(/^n3 +ended; stays down$/m)
    await ask(1, { type: 'GET', key: 'k' })
    expect(petrel(folder, words)).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('is already in use by another petrel up'),
    })
    up.signal('SIGINT')
    expect(await up.closed).toBe(0)
    expect([...processesIn(up.text()).values()].filter(isAlive)).toEqual([])
    expect(['n1', 'n2', 'n3'].filter((id) => existsSync(join(folder, 'data', id, 'lock')))).toEqual([])
    expect(petrel(folder, [...words, '--tokens', '9'])).toMatchObject({
      status: 64,
      stderr: expect.stringContaining('is set up with 8 tokens per node and 3 replicas'),
    })
  })

  test.runIf(EXTENDED)('supports adding, replacing and removing nodes', async () => {
    const folder = join(temporaryFolder(), 'ring')
    const [base] = await reservePorts(1)
    const up = running([
      'up',
      'dht-kv',
      '--nodes',
      '3',
      '--directory',
      folder,
      '--base-port',
      String(base),
      '--no-restart',
    ])
    for (const id of ['n1', 'n2', 'n3']) await up.says(new RegExp(`^${id} +is a member of the ring$`, 'm'))
    const client = async (...words: readonly string[]) => {
      const { status, stdout } = await petrelInProcess(folder, [
        'client',
        'dht-kv',
        ...words,
        '--directory',
        folder,
        '--json',
      ])
      return [status, JSON.parse(stdout)]
    }
    const put = { method: 'POST', body: JSON.stringify({ type: 'PUT', key: 'k', value: 'v' }) }
    await expect
      .poll(async () => (await fetchOnce(`http://127.0.0.1:${base}`, put)).status, { timeout: 20_000 })
      .toBe(200)
    expect(await client('add')).toEqual([0, expect.objectContaining({ outcome: 'yes', server: 'n4' })])
    process.kill(processesIn(up.text()).get('n2')!, 'SIGKILL')
    await up.says(/^n2 +was killed/m)
    expect(await client('replace', 'n2')).toEqual([0, expect.objectContaining({ server: 'n5' })])
    // An operator repeats a command whose outcome is unknown, which must not add n6.
    expect(await client('replace', 'n2')).toEqual([0, expect.objectContaining({ server: 'n5' })])
    const keys = Array.from({ length: sized(20, 100) }, (_, place) => `key ${place}`)
    const post = (path: string, body: object) =>
      fetchOnce(`http://127.0.0.1:${base! + 2}${path}`, { method: 'POST', body: JSON.stringify(body) })
    for (const key of keys) {
      const status = async () => (await post('/', { type: 'PUT', key, value: 'v' })).status
      await expect.poll(status, { timeout: 20_000 }).toBe(200)
    }
    expect(await client('remove', 'n1')).toEqual([0, expect.objectContaining({ outcome: 'yes' })])
    // The removal is acknowledged only after the handover, so no key has lost a replica.
    for (const key of keys) {
      const { copies } = (await (await post('/copies', { key })).json()) as { readonly copies: readonly Copy[] }
      expect(copies.filter(({ isReplica }) => isReplica).map(({ values }) => values)).toEqual([['v'], ['v'], ['v']])
    }
    expect(up.text()).toMatch(/^n1 +has left the ring$/m)
    const [status, { members }] = await client('status')
    expect([status, members.map(({ node }: { readonly node: string }) => node).sort()]).toEqual([0, ['n3', 'n4', 'n5']])
    expect(await client('remove', 'n9')).toEqual([69, expect.objectContaining({ outcome: 'failed' })])
    const get = { method: 'POST', body: JSON.stringify({ type: 'GET', key: 'k' }) }
    expect(await (await fetchOnce(`http://127.0.0.1:${base! + 2}`, get)).json()).toMatchObject({ value: 'v' })
    up.signal('SIGINT')
    expect(await up.closed).toBe(0)
  })

  test.runIf(EXTENDED)('records nodes that replay without divergence', async () => {
    const folder = join(temporaryFolder(), 'ring')
    const [base] = await reservePorts(1)
    const record = join(folder, 'recording')
    const words = ['up', 'dht-kv', '--nodes', '2', '--directory', folder, '--base-port', String(base)]
    const up = running([...words, '--record', record])
    for (const id of ['n1', 'n2']) await up.says(new RegExp(`^${id} +is a member of the ring$`, 'm'))
    const body = JSON.stringify({ type: 'PUT', key: 'k', value: 'v' })
    const put = async (): Promise<number> =>
      (await fetchOnce(`http://127.0.0.1:${base! + 1}`, { method: 'POST', body })).status
    await expect.poll(put, { timeout: 20_000 }).toBe(200)
    up.signal('SIGINT')
    expect(await up.closed).toBe(0)
    const { status, stdout } = petrel(folder, ['replay', record])
    expect([status, stdout]).toEqual([0, expect.stringMatching(/without divergence|no divergence|as recorded/i)])
  })
})

describe('petrel node dht-kv', () => {
  test('reports a data directory or port that is in use or belongs to another node', async () => {
    const folder = temporaryFolder()
    const [port, other] = await reservePorts(2)
    const node = (...words: readonly string[]): ReturnType<typeof petrel> =>
      petrel(folder, ['node', 'dht-kv', ...words])
    const first = running(['node', 'dht-kv', '--port', String(port), '--data', 'disk', '--new-cluster'], folder)
    await first.says(/"msg":"ring settled"/)
    expect(node('--port', String(other), '--data', 'disk')).toMatchObject({ status: 69 })
    expect(node('--port', String(port))).toMatchObject({
      status: 69,
      stderr: expect.stringContaining("can't listen at"),
    })
    first.signal('SIGTERM')
    expect(await first.closed).toBe(0)
    expect(node('--port', String(other), '--data', 'disk')).toMatchObject({
      status: 69,
      stderr: expect.stringContaining(`this data belongs to the ring member at http://127.0.0.1:${port}`),
    })
  })

  test('warns about an unresponsive seed, keeps retrying and exits on Ctrl-C', async () => {
    const folder = temporaryFolder()
    const [port, dead] = await reservePorts(2)
    const seed = `http://127.0.0.1:${dead}`
    const node = running(['node', 'dht-kv', '--port', String(port), '--seeds', seed, '--data', 'disk'], folder)
    await node.says(new RegExp(`has not joined a ring yet: no seed has responded at ${seed}. `))
    const body = JSON.stringify({ type: 'GET', key: 'k' })
    expect((await fetchOnce(`http://127.0.0.1:${port}`, { method: 'POST', body })).status).toBe(503)
    const first = running(['node', 'dht-kv', '--port', String(dead), '--data', 'first', '--new-cluster'], folder)
    await node.says(/"msg":"ring settled"/)
    for (const one of [node, first]) one.signal('SIGINT')
    expect([await node.closed, await first.closed]).toEqual([0, 0])
  })

  test.each<readonly [OwnWords & ServerWishes, RegExp]>([
    [{ host: 'https://a:1' }, /^--host: "https:\/\/a:1" is not a valid node URL. Use the form http:/],
    [{ host: `http://${'a'.repeat(60)}:1` }, /is too long/],
    [{ seeds: ['a:1'] }, /^--seeds: "a:1" is not a valid node URL/],
    [{ listen: ['somewhere'] }, /^--listen: "somewhere" is not a valid address/],
    [{ replicas: 2, parameters: 'params.json' }, /^--replicas cannot be combined/],
    [{ parameters: '/nowhere/params.json' }, /params\.json is missing/],
    [{ bug: 'D99' }, /D99/],
  ])('refuses %j', (words, expectedError) => {
    expect(() => nodeByItself(dhtKvSystem, words)).toThrow(expectedError)
  })

  test('rejects inconsistent parameters and derives addresses from its options', () => {
    const folder = temporaryFolder()
    const file = join(folder, 'params.json')
    writeFileSync(file, JSON.stringify({ ...defaultDhtParameters, WRITE_QUORUM: 4 }))
    expect(() => nodeByItself(dhtKvSystem, { parameters: file })).toThrow(/"WRITE_QUORUM": must not exceed REPLICAS/)
    const listening = (words: OwnWords): unknown => {
      const { self, listen, peers, dataDirectory } = nodeByItself(dhtKvSystem, words)
      return [self, listen, Object.keys(peers!), dataDirectory]
    }
    const disk = join('petrel-data', 'dht-kv', '8080')
    expect(listening({})).toEqual(['http://127.0.0.1:8080', [{ host: '127.0.0.1', port: 8080 }], [], disk])
    // A node's own URL among the seeds is not treated as a peer.
    expect(listening({ port: 81, seeds: ['http://127.0.0.1:81', 'http://b:1'], data: 'd' })).toEqual([
      'http://127.0.0.1:81',
      [{ host: '127.0.0.1', port: 81 }],
      ['http://b:1'],
      'd',
    ])
    expect(listening({ host: 'http://node.example:80', port: 8080, listen: ['0.0.0.0', '[::]:90'] })).toEqual([
      'http://node.example:80',
      [
        { host: '0.0.0.0', port: 8080 },
        { host: '::', port: 90 },
      ],
      [],
      disk,
    ])
  })
})
