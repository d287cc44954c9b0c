import { describe, expect, test } from 'vitest'
import { dictionary } from '../../nodes/dictionary/dictionary.ts'
import { clientsServed } from '../../nodes/raft/properties/liveness.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { HandCluster, ofType } from './support/hand-cluster.ts'
import { SERVERS, set, Stage } from './support/stage.ts'

/** Scripted runs that expose each planted election bug. The correct implementation passes the same scripts. */
const LATE = 5_000

/** n1 wins with its own vote and those of n3 and n4, then loses power during a slow sync. */
function ownVoteForgotten(bug?: string): Stage {
  // With this seed, the power loss discards all unsynced data.
  const stage = new Stage({ bug, seed: 3, timeoutsMs: [100, 100, LATE, LATE, LATE] })
  stage.rule(({ message }) => (message.type === 'AppendEntries' ? 'drop' : 'pass'))
  stage.rule(({ from, to, message }) => {
    if (message.type !== 'RequestVote') return 'pass'
    return (from === 'n1' ? ['n3', 'n4'] : ['n1', 'n5']).includes(to) ? 'pass' : 'drop'
  })
  stage.world.run(95)
  stage.world.inject({ kind: 'slow-sync', node: 'n1', byMs: 60, forMs: 32 })
  stage.world.run(125)
  stage.world.inject({ kind: 'power-loss', node: 'n1', restartAfterMs: 5 })
  stage.world.run(190)
  return stage
}

/** n2's vote for n1 arrives twice, while n4 and n5 vote for n3. */
function voteTwice(bug?: string, servers = ['n1', 'n2', 'n3', 'n4', 'n5']): HandCluster {
  const cluster = new HandCluster({ bug, servers })
  cluster.timeout('n1')
  cluster.timeout('n3')
  cluster.deliver(({ from, to, message }) => message.type === 'RequestVote' && from === 'n1' && to === 'n2')
  const [vote] = cluster.take(ofType('RequestVoteReply'))
  cluster.give(vote!)
  cluster.give(vote!)
  cluster.deliver(({ from, to, message }) => (from === 'n3' || to === 'n3') && message.type.startsWith('RequestVote'))
  return cluster
}

/** The leader can still send, but permanently stops receiving. */
function leaderCannotReceive(bug?: string): { stage: Stage; goesOn: boolean } {
  const stage = new Stage({
    bug,
    timeoutsMs: [],
    options: { electionTimeoutMs: [150, 300] },
    operations: [
      { client: 'c1', at: 2_000, server: 'n2', input: set('a') },
      { client: 'c2', at: 2_500, server: 'n3', input: set('b') },
      { client: 'c1', at: 3_000, server: 'n2', input: set('c') },
    ],
  })
  stage.world.run(600)
  const leader = SERVERS.find((id) => stage.leads(id))!
  const deaf: Omit<Extract<Fault, { kind: 'one-way-partition' }>, 'id' | 'atMs'> = {
    kind: 'one-way-partition',
    from: SERVERS.filter((id) => id !== leader),
    to: [leader],
    forMs: Infinity,
  }
  stage.world.inject(deaf)
  stage.world.run(6_000)
  return { stage, goesOn: stage.leads(leader) }
}

describe('each planted election bug fails a script that correct Raft passes', () => {
  test('R02: an elected candidate forgets its own vote and helps elect another in the same term', () => {
    expect(ownVoteForgotten('R02').broken).toContain('election safety')
    expect(ownVoteForgotten().broken).toEqual([])
  })

  test('R04: a duplicated vote elects a second leader among five servers', () => {
    expect(voteTwice('R04').broken).toContain('election safety')
    expect(voteTwice().broken).toEqual([])
    expect(voteTwice().leaders).toEqual(['n3'])
  })

  test('R24: a leader that cannot receive never steps down, so no client is served', () => {
    const missing = ({ stage }: { stage: Stage }) =>
      clientsServed(400, dictionary).check(stage.view, stage.world.history.operations, undefined)
    const stuck = leaderCannotReceive('R24')
    expect(stuck.goesOn).toBe(true)
    expect(stuck.stage.answers).toEqual(['info', 'info', 'info'])
    expect(missing(stuck)).toContain('none has ended ok')
    const correct = leaderCannotReceive()
    expect(correct.goesOn).toBe(false)
    expect(correct.stage.answers).toEqual([null, 'a', 'b'])
    expect(missing(correct)).toBeUndefined()
  })
})
