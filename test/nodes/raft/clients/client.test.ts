import { describe, expect, test } from 'vitest'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { type ClientOperation, raftClient, type RaftClientState } from '../../../../nodes/raft/clients/client.ts'
import { HandDriven } from '../../support/hand-driven.ts'

const operations: ClientOperation[] = [
  { id: 10, atMs: 0, input: { action: 'set', key: 'x', value: 'a' } },
  { id: 13, atMs: 100, input: { action: 'get', key: 'x' } },
  { id: 16, atMs: 150, input: { action: 'set', key: 'x', value: 'b' } },
]

function client(begun: readonly number[] = [], self = 'c1'): HandDriven<RaftClientState> {
  const machine = raftClient({
    servers: ['n1', 'n2', 'n3'],
    operations,
    stateMachine: dictionary,
    serverTimeoutMs: 150,
    timeToRetryMs: 2_000,
  })
  return new HandDriven<RaftClientState>(machine, self, undefined, (ctx) =>
    begun.forEach((id) => ctx.begunBefore.add(id)),
  )
}

function reply(of: HandDriven<RaftClientState>, outcome: object) {
  return of.receive(of.state.server!, {
    type: 'ClientReply',
    session: of.state.session,
    serial: of.state.serial,
    ...outcome,
  })
}

describe('a Raft client', () => {
  test('sends its first operation and starts the retry and give-up timers', () => {
    const { ctx } = client()
    expect(ctx.histories).toEqual(['invoke 10'])
    expect(ctx.sent).toMatchObject([{ message: { type: 'ClientRequest', serial: 11, command: { value: 'a' } } }])
    expect(ctx.timers.get('retry')).toBe(150)
    expect(ctx.timers.get('give up')).toBe(2_000)
  })

  test('chooses its first and second server uniformly', () => {
    const first = new Map<string, number>()
    const next = new Map<string, number>()
    const countIn = (counts: Map<string, number>, key: string): unknown => counts.set(key, (counts.get(key) ?? 0) + 1)
    for (let number = 1; number <= 900; number++) {
      const one = client([], `c${number}`)
      const asked = one.state.server!
      countIn(first, asked)
      countIn(next, `${asked} ${one.fire('retry')[0]!.to}`)
    }
    // Expect about 300 per server and 150 per pair.
    expect([...first.values()].filter((times) => times > 240 && times < 360)).toHaveLength(3)
    expect([...next.values()].filter((times) => times > 100 && times < 200)).toHaveLength(6)
  })

  test('picks a new random server per operation while the leader is unknown', () => {
    const stuck = Array.from({ length: 60 }, (_, number) => {
      const one = client([], `c${number}`)
      const asked = new Set([one.state.server!])
      for (const _operation of operations.slice(1)) {
        one.fire('give up')
        one.fire('next')
        asked.add(one.state.server!)
      }
      return asked.size === 1
    })
    // One client in nine picks the same server three times by chance.
    expect(stuck.filter(Boolean).length).toBeLessThan(20)
  })

  test('sends the next operation when it is due, with a higher serial', () => {
    const one = client()
    reply(one, { status: 'ok', answer: null })
    expect(one.ctx.histories).toEqual(['invoke 10', 'ok 10 null'])
    expect(one.ctx.timers.get('next')).toBe(100)
    expect(one.fire('next')).toMatchObject([{ message: { serial: 14, command: { action: 'get' } } }])
  })

  test('follows a redirect with the same serial and keeps using that leader', () => {
    const one = client()
    const asked = one.state.server!
    const named = ['n1', 'n2', 'n3'].find((id) => id !== asked)!
    expect(reply(one, { status: 'not leader', leader: named })).toMatchObject([{ to: named, message: { serial: 11 } }])
    reply(one, { status: 'ok', answer: null })
    expect(one.fire('next')).toMatchObject([{ to: named }])
  })

  test('backs off when two servers redirect to each other', () => {
    const one = client()
    const asked = one.state.server!
    const named = ['n1', 'n2', 'n3'].find((id) => id !== asked)!
    reply(one, { status: 'not leader', leader: named })
    expect(reply(one, { status: 'not leader', leader: asked })).toEqual([])
    expect(one.ctx.timers.get('retry')).toBe(30)
  })

  test('remembers every server named in a redirect, even one that it does not follow', () => {
    const one = client()
    reply(one, { status: 'not leader', leader: 'n6' })
    expect(reply(one, { status: 'not leader', leader: 'n7' })).toEqual([])
    const asked = new Set(Array.from({ length: 60 }, () => one.fire('retry')[0]!.to))
    expect([...asked].sort()).toEqual(['n1', 'n2', 'n3', 'n6', 'n7'])
  })

  test('asks another server when one does not answer in time', () => {
    const one = client()
    const asked = one.state.server!
    const [next] = one.fire('retry')
    expect(next!.to).not.toBe(asked)
    expect(next!.message.serial).toBe(11)
  })

  test('ignores redirects from other servers and replies to other requests', () => {
    const one = client()
    const other = ['n1', 'n2', 'n3'].find((id) => id !== one.state.server)!
    const late = { type: 'ClientReply', session: one.state.session, serial: 11, status: 'not leader', leader: null }
    expect(one.receive(other, late)).toEqual([])
    one.receive(one.state.server!, { ...late, serial: 0, status: 'ok', answer: 'old' })
    one.receive(one.state.server!, { ...late, session: 'another', status: 'ok', answer: 'old' })
    expect(one.ctx.histories).toEqual(['invoke 10'])
  })

  test('records a timed-out set as indeterminate and a timed-out get as failed', () => {
    const one = client()
    one.fire('give up')
    expect(one.ctx.histories).toEqual(['invoke 10', 'info 10 no answer in time'])
    one.fire('next')
    one.fire('give up')
    expect(one.ctx.histories.slice(2)).toEqual(['invoke 13', 'fail 13 no answer in time'])
  })

  test('records a refusal as a definite failure', () => {
    const one = client()
    reply(one, { status: 'refused', reason: 'too long' })
    expect(one.ctx.histories).toEqual(['invoke 10', 'fail 10 too long'])
  })

  test('switches servers when its connection breaks', () => {
    const one = client()
    const asked = one.state.server!
    one.ctx.sent = []
    one.machine.onPeer!(one.state, one.ctx, asked, 'down')
    expect(one.ctx.sent).toHaveLength(1)
    expect(one.ctx.sent[0]!.to).not.toBe(asked)
  })

  test('resumes after a crash with the next unstarted operation and a new session', () => {
    const one = client([10, 13])
    expect(one.ctx.histories).toEqual(['invoke 16'])
    expect(one.state.session).toMatch(/^c1\./)
    expect(client([10, 13, 16]).ctx.histories).toEqual([])
  })
})
