import { expect, test } from 'vitest'
import { Keeper } from '../../../commands/learn/keeper.ts'
import { Viewer } from '../../../commands/learn/viewer.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import { sha1OfText } from '../../../nodes/ring/sha1.ts'
import { catalogueOf } from '../../../runner/project/lessons.ts'
import { lessons } from '../../../scenarios/lessons/index.ts'

/** Checks the claims in the text of the DHT lessons against their runs. */

/** Plays a lesson with the correct answers until a page contains the given text. */
function viewerAt(number: number, told: string): Viewer {
  const lesson = lessons.get(number)!
  const viewer = new Viewer(lesson.title, new Keeper(catalogueOf(lesson), lesson.scenario), lesson.plan, lesson)
  while (viewer.isOnTheWay || !viewer.teaching!.story.join().includes(told)) {
    if (viewer.isOnTheWay) viewer.tick()
    else viewer.press(viewer.teaching!.rightKey)
  }
  return viewer
}

/** The status text next to each server's name. */
function beside({ session }: Viewer, lesson: number): readonly string[] {
  const { nodeWords } = lessons.get(lesson)!
  return session.frame.nodes.flatMap(({ id, state }) => nodeWords!(state, id))
}

test('lesson 11: keys are placed by their hashes, both with mod N and on the ring', () => {
  const first = viewerAt(11, 'hash mod N')
  for (const name of ['john', 'bill', 'jane', 'steve', 'kate'])
    expect(first.teaching!.story[0]).toContain(`${name} ${Number.parseInt(sha1OfText(name)[0]!, 16)}`)
  expect(beside(first, 11)).toEqual(['bill steve', 'john kate', 'jane', 'nothing'])
  expect(beside(viewerAt(11, 'has nothing'), 11)).toEqual(['bill jane kate', 'steve', 'john', 'nothing'])
  const onRing = viewerAt(11, 'Think of a clock')
  expect(beside(onRing, 11)).toEqual(['john', 'jane steve', 'bill', 'kate'])
  const { history } = onRing.session.frame.nodes[0]!.state as unknown as DhtState
  const hours = history.ring.map(({ position, owner }) => {
    return [history.members.get(owner)!.uri, Number.parseInt(position[0]!, 16)]
  })
  expect(hours).toEqual([
    ['n3', 1],
    ['n4', 7],
    ['n2', 9],
    ['n1', 10],
  ])
  expect(beside(viewerAt(11, 'n2 has given'), 11)).toEqual(['jane john steve', 'nothing', 'bill', 'kate'])
})

test('lesson 12: the Merkle tree exchange and the spread of the key match the text', () => {
  const hashesAt = (told: string): number => {
    const { playback, event } = viewerAt(12, told).session
    return (playback.event(event)!.body as { parts: readonly unknown[] }).parts.length
  }
  expect(hashesAt('five hashes')).toBe(5)
  expect(hashesAt('16 hashes')).toBe(16)
  expect(beside(viewerAt(12, 'One key was sent'), 12)[1]).toBe('61 keys, sent 1')
  const { playback, event } = viewerAt(12, 'Now all five have kate').session
  const told = playback
    .eventsUpTo(event, event)
    .filter(({ kind, label }) => kind === 'deliver' && ['Handover', 'Pulled'].includes(label))
  expect(told.map(({ peer, node }) => `${peer} ${node}`)).toEqual(['n2 n3', 'n3 n5', 'n5 n4', 'n2 n1'])
})

test('lesson 13: only a replication factor of three satisfies all four properties', () => {
  const { scenario, plan } = lessons.get(13)!
  const brokenWith = (variant: string): readonly string[] => {
    const result = executeRun(scenario, { ...plan, settings: { ...plan.settings, bug: variant } })
    return result.violations.map(({ property }) => property).sort()
  }
  expect(brokenWith('no copies')).toEqual(['availability', 'no loss', 'parallelism'])
  expect(brokenWith('two of each')).toEqual(['availability', 'no loss'])
  expect(brokenWith('three of each')).toEqual([])
  expect(brokenWith('copies everywhere')).toEqual(['low cost'])
  expect(beside(viewerAt(13, 'full replication'), 13)).toEqual(Array(4).fill('8 keys, 2 reads'))
})
