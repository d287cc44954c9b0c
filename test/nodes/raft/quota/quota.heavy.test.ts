import { describe, expect, test } from 'vitest'
import { raftKvOptions, raftKvProtocol } from '../../../../nodes/deployments/raft-kv.ts'
import { type Dictionary, type DictionaryCommand, MAX_VALUE_LENGTH } from '../../../../nodes/dictionary/dictionary.ts'
import { raftServerWithBug } from '../../../../nodes/raft/bugs/index.ts'
import { raftSessionPool } from '../../../../nodes/raft/clients/session-pool.ts'
import type { AskedOutcome } from '../../../../nodes/raft/messages/asking.ts'
import type { RaftMessage } from '../../../../nodes/raft/messages/messages.ts'
import type { RaftOptions } from '../../../../nodes/raft/state/raft.ts'
import type { RaftState } from '../../../../nodes/raft/state/state.ts'
import { formatServer } from '../../../../nodes/raft/storage/persistence.ts'
import type { AnyMachine, Context } from '../../../../sim/machine/machine.ts'
import { World } from '../../../../sim/world.ts'

const KIB = 1024
const SERVERS = ['n1', 'n2', 'n3']
const VALUE = 'v'.repeat(MAX_VALUE_LENGTH)
const FOREVER_MS = 1e9
const FULL = { outcome: 'failed', reason: expect.stringMatching(/^the store is full: .*Delete data/) }
const OK = { outcome: 'ok' }

type Changed = Partial<RaftOptions> & { readonly bug?: string }

/** Three servers with the deployed settings, and a gateway through which the test sends commands. */
class Store {
  readonly world: World
  private readonly results: AskedOutcome[] = []
  private readonly commands: DictionaryCommand[] = []

  constructor(diskBytes: Readonly<Record<string, number>>, changed: (server: string) => Changed = () => ({})) {
    const options = raftKvOptions({ servers: SERVERS })
    const server = (id: string) => ({
      id,
      role: 'server',
      disk: formatServer(id),
      machine: () => raftServerWithBug({ ...options, ...changed(id) }),
    })
    const pool = raftSessionPool({ ...options, serverTimeoutMs: 500, timeToRetryMs: 5_000, usesStreams: true })
    this.world = new World({
      seed: 1,
      protocol: raftKvProtocol(),
      nodes: [
        ...SERVERS.map(server),
        { id: 'gateway', role: 'gateway', machine: () => pool },
        { id: 'user', role: 'gateway', machine: () => this.user() },
      ],
      faults: Object.entries(diskBytes).map(([node, capacityBytes], id) => {
        return { id, kind: 'small-disk', node, capacityBytes, atMs: 0, forMs: FOREVER_MS } as const
      }),
    })
    this.wait(2_000)
  }

  wait(ms: number): void {
    this.world.run(this.world.nowMs + ms)
  }

  ask(command: DictionaryCommand): AskedOutcome {
    this.commands.push(command)
    this.world.run(this.world.nowMs + 10_000, () => this.results.length > 0)
    return this.results.pop()!
  }

  set(key: string, value = VALUE): AskedOutcome {
    return this.ask({ action: 'set', key, value })
  }

  /** Writes until a write does not succeed, and returns the number of keys. */
  fill(): number {
    for (let keys = 0; keys < 200; keys++) if (this.set(`key ${keys}`).outcome !== 'ok') return keys
    return Infinity
  }

  state(server: string): RaftState<Dictionary> {
    return this.world.state<RaftState<Dictionary>>(server)!
  }

  restart(servers = SERVERS): void {
    for (const node of servers) this.world.inject({ kind: 'kill', node, restartAfterMs: 10 })
    this.wait(3_000)
  }

  private user(): AnyMachine {
    const onTimer = (_state: null, ctx: Context<RaftMessage, 'look'>): void => {
      for (const command of this.commands.splice(0)) ctx.send('gateway', { type: 'Ask', id: 0, command })
      ctx.setTimer('look', 20)
    }
    return {
      start: (ctx) => (onTimer(null, ctx), null),
      onTimer,
      onMessage: (_state, _ctx, _from, { result }) => void this.results.push(result),
    }
  }
}

const onAll = (bytes: number): Record<string, number> => Object.fromEntries(SERVERS.map((id) => [id, bytes]))

describe('a store at its quota', () => {
  test.each<[string, () => Store]>([
    ['every disk', () => new Store(onAll(500 * KIB))],
    ['every heap', () => new Store({}, () => ({ heapBytes: 1_600 * KIB }))],
    ...SERVERS.map((id): [string, () => Store] => [`the disk of ${id}`, () => new Store({ [id]: 500 * KIB })]),
  ])('of %s refuses growth, and takes writes again after a deletion', (_limit, create) => {
    const store = create()
    expect(store.fill()).toBe(12)
    store.restart()
    expect(store.ask({ action: 'get', key: 'key 0' })).toEqual({ ...OK, answer: VALUE })
    expect(store.set('key 0', 'w'.repeat(MAX_VALUE_LENGTH))).toMatchObject(OK)
    expect(store.set('more')).toEqual(FULL)
    expect(store.ask({ action: 'delete', key: 'key 1' })).toMatchObject(OK)
    expect(store.set('other')).toMatchObject(OK)
    store.wait(500)
    expect(store.state('n1').data.has('more')).toBe(false)
    for (const server of SERVERS) expect(store.state(server).data).toEqual(store.state('n1').data)
  })

  test('compacts its log under overwrites of many times its disk', () => {
    const store = new Store(onAll(300 * KIB))
    const keys = store.fill()
    for (let write = 0; write < 100; write++) expect(store.set(`key ${write % keys}`)).toMatchObject(OK)
    expect(store.world.findings).toEqual([])
  })

  test('lets values grow a little further than it lets keys be added', () => {
    const store = new Store(onAll(500 * KIB))
    for (const key of ['a', 'b', 'c']) store.set(key, '')
    store.fill()
    expect(['a', 'b', 'c'].map((key) => store.set(key).outcome)).toEqual(['ok', 'failed', 'failed'])
  })

  test('does not claim that a write had no effect if an earlier attempt got no answer', () => {
    const store = new Store(onAll(500 * KIB))
    store.fill()
    const leader = SERVERS.find((id) => store.state(id).role === 'leader')!
    store.world.inject({ kind: 'pause', node: leader, forMs: 3_000 })
    expect(store.set('more')).toEqual({ outcome: 'unknown', reason: expect.stringContaining('the store is full') })
  })
})

test('servers that have filled their disks without a quota start, and deletions make room again', () => {
  let changed: Changed = { bug: 'no-quota' }
  const store = new Store(onAll(1_000 * KIB), () => changed)
  for (let key = 0; key < 110; key++) store.set(`key ${key}`)
  changed = {}
  store.restart()
  expect(store.ask({ action: 'get', key: 'key 0' })).toEqual({ ...OK, answer: VALUE })
  expect(store.set('more')).toEqual(FULL)
  for (let key = 5; key < 110; key++) expect(store.ask({ action: 'delete', key: `key ${key}` })).toMatchObject(OK)
  store.wait(1_000)
  for (let write = 0; write < 20; write++) expect(store.set('more')).toMatchObject(OK)
})

test('a follower that returns to more data than its disk holds lags, and catches up after deletions', () => {
  const store = new Store({ n3: 150 * KIB }, () => ({ snapshotAfterEntries: 10, snapshotTrailingEntries: 0 }))
  // The next leader never hears of its quota.
  store.world.inject({ kind: 'kill', node: 'n3', restartAfterMs: 10_000 })
  store.restart(['n1', 'n2'])
  for (let key = 0; key < 30; key++) expect(store.set(`key ${key}`)).toMatchObject(OK)
  store.wait(8_000)
  expect(store.state('n3').data.size).toBe(0)
  expect(store.set('more')).toEqual(FULL)
  for (let key = 1; key < 30; key++) store.ask({ action: 'delete', key: `key ${key}` })
  store.wait(2_000)
  expect([...store.state('n3').data.keys()]).toEqual(['key 0'])
})
