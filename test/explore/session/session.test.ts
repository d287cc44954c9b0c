import { expect, test } from 'vitest'
import type { Playback } from '../../../explore/playback/playback.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { thinCheckpoints } from '../../../explore/run/token-content.ts'
import { type Decision, Session } from '../../../explore/session/session.ts'
import { lessons } from '../../../scenarios/lessons/index.ts'

const { scenario, plan } = lessons.get(5)!

const eventsOf = (playback: Playback) => playback.eventsUpTo(playback.length, playback.length)

/** A session positioned where n1 has just become leader and sent its first AppendEntries. */
function sessionAtLeader(): Session {
  const session = new Session(scenario, plan)
  const event = eventsOf(session.playback).find(({ notes }) => notes.some((note) => note.event === 'became leader'))!
  session.goTo(event.number)
  return session
}

function after(decision: Decision): Session {
  const session = sessionAtLeader()
  session.decide(decision)
  return session
}

/** Describes the first events after the decision. */
const nextOf = ({ playback, event }: Session, count = 1): readonly string[] =>
  eventsOf(playback)
    .slice(event, event + count)
    .map(({ kind, node, label }) => `${kind} ${node} ${label}`)

const messageTo = (node: string): number =>
  sessionAtLeader().frame.messages.find(({ to, message }) => to === node && message.type === 'AppendEntries')!.number

test('a decision creates a branch with the same past and keeps the original run', () => {
  const session = sessionAtLeader()
  const [before, at] = [session.playback, session.event]
  session.decide({ kind: 'inject', fault: { kind: 'kill', node: 'n1' } })
  expect(session.branches[0]!.playback).toBe(before)
  expect(session.event).toBe(at)
  expect(eventsOf(session.playback).slice(0, at)).toEqual(eventsOf(before).slice(0, at))
  expect(session.playback.result.traceHash).not.toBe(before.result.traceHash)
  session.show(0)
  expect(session.playback).toBe(before)
})

test('a chosen delivery or timer becomes the next event', () => {
  expect(nextOf(after({ kind: 'deliver', message: messageTo('n3') }))).toEqual(['deliver n3 AppendEntries'])
  expect(nextOf(after({ kind: 'fire-timer', node: 'n2', timer: 'election' }))).toEqual(['timer n2 election'])
})

test('drops, delays or duplicates the chosen message', () => {
  const message = messageTo('n3')
  const ends = ({ playback }: Session) =>
    eventsOf(playback)
      .filter((event) => event.message === message)
      .map(({ kind, atUs }) => [kind, atUs / 1000])
  const [[, atMs]] = ends(sessionAtLeader()) as [[string, number]]
  expect(ends(after({ kind: 'drop', message }))).toEqual([['drop', atMs]])
  expect(ends(after({ kind: 'delay', byMs: 20, message }))).toEqual([['deliver', atMs + 20]])
  expect(ends(after({ kind: 'duplicate', afterMs: 20, message }))).toEqual([
    ['duplicate', atMs],
    ['deliver', atMs],
    ['deliver', atMs + 20],
  ])
})

test('kills and restarts nodes, and creates and heals partitions', () => {
  const session = after({ kind: 'inject', fault: { kind: 'kill', node: 'n2' } })
  session.goTo(session.event + 2)
  expect(session.frame.nodes.find(({ id }) => id === 'n2')!.up).toBe(false)
  session.decide({ kind: 'start', node: 'n2' })
  expect(nextOf(session)).toEqual(['start n2 restart'])
  session.decide({ kind: 'inject', fault: { kind: 'partition', groups: [['n1'], ['n2', 'n3']], forMs: Infinity } })
  // n2 starts before the partition, because that decision was made first.
  const goToNext = (kind: string): void =>
    session.goTo(
      eventsOf(session.playback).find((event) => event.number > session.event && event.kind === kind)!.number,
    )
  goToNext('fault')
  expect(session.frame.nodes[0]!.cutOffFrom).toEqual(['n2', 'n3'])
  session.decide({ kind: 'mend-links' })
  goToNext('heal')
  expect(session.frame.nodes[0]!.cutOffFrom).toEqual([])
})

test('adds an unplanned client operation', () => {
  const session = after({ kind: 'operation', client: 0, input: { action: 'get', key: 'y' } })
  expect(session.playback.result.history.map(({ id, outcome }) => [id, outcome])).toContainEqual([4, 'ok'])
})

test('keeps several decisions at one event and replays them from a token', () => {
  const session = after({ kind: 'drop', message: messageTo('n3') })
  session.decide({ kind: 'fire-timer', node: 'n2', timer: 'election' })
  const seen = session.playback.plan
  expect(seen.forks).toHaveLength(2)
  const { traceHash, checkpoints } = executeRun(scenario, seen)
  const content = { scenario: scenario.name, seed: 1, plan: seen, code: 'abcdef0', fingerprint: undefined }
  const token = writeToken(scenario, { ...content, traceHash, checkpoints: thinCheckpoints(checkpoints) })
  expect(executeRun(scenario, readToken(scenario, token).plan).traceHash).toBe(traceHash)
})
