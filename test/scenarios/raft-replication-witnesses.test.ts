import { describe, expect, test } from 'vitest'
import { leaderCommits } from '../../nodes/raft/properties/liveness.ts'
import { lastIndex } from '../../nodes/raft/state/log.ts'
import { between, HandCluster, ofType, type OnTheWay } from './support/hand-cluster.ts'
import { get, set, Stage } from './support/stage.ts'

/** Scripted runs that expose each planted replication bug. The correct implementation passes the same scripts. */

/**
 * Figure 8 of the Raft paper: in term 3, n1 commits a term 1 entry by counting replicas. n5 overwrites it in term 4.
 */
function figure8(bug?: string): HandCluster {
  const cluster = new HandCluster({ bug, maxEntriesPerMessage: 1 })
  cluster.elect('n1', 'n2', 'n3')
  cluster.deliver()
  cluster.ask('n1', 'a')
  cluster.take()
  cluster.elect('n5', 'n3', 'n4')
  cluster.take()
  cluster.elect('n1', 'n2', 'n3')
  cluster.take()
  // After rejecting the later entries, n2 and n3 receive the term 1 entry but not the term 3 no-op.
  cluster.heartbeat('n1')
  cluster.deliver(({ from, to }) => {
    const among = [from, to].every((id) => ['n1', 'n2', 'n3'].includes(id))
    return among && (to === 'n1' || lastIndex(cluster.state(to).log) < 2)
  })
  cluster.take()
  cluster.elect('n5', 'n2', 'n3', 'n4')
  cluster.deliver(({ from, to }) => from !== 'n1' || to !== 'n1')
  return cluster
}

/** n2 starts its term with an entry from n1 that is on a majority but not known to be committed. */
function uncommittedTail(bug?: string): HandCluster {
  const cluster = new HandCluster({ bug })
  cluster.elect('n1', 'n2', 'n3')
  cluster.deliver()
  cluster.ask('n1', 'a')
  cluster.deliver(({ from, to }) => from === 'n1' && (to === 'n2' || to === 'n3'))
  cluster.take()
  cluster.elect('n2', 'n3', 'n4')
  cluster.deliver()
  cluster.heartbeat('n2')
  cluster.deliver()
  return cluster
}

/** n2 is the only follower with three entries from n1, and replies to a heartbeat from n3 that covers only index 1. */
function staleTail(bug?: string): HandCluster {
  const cluster = new HandCluster({ bug })
  cluster.elect('n1', 'n2', 'n3')
  cluster.deliver()
  for (const value of ['a', 'b', 'c']) cluster.ask('n1', value)
  cluster.deliver(({ from, to }) => from === 'n1' && to === 'n2')
  cluster.take()
  cluster.elect('n3', 'n4', 'n5')
  cluster.deliver(between('n3', 'n4'))
  cluster.take()
  cluster.heartbeat('n3')
  cluster.deliver(({ from, to, message }) =>
    from === 'n3' ? to === 'n2' && isHeartbeat(message) : from === 'n2' && to === 'n3',
  )
  cluster.take()
  cluster.elect('n1', 'n2', 'n5')
  return cluster
}

/** n2 has its own entries from terms 2 and 3 at indexes where n1 writes different ones in term 4. */
function alternatingTerms(bug?: string): HandCluster {
  const cluster = new HandCluster({ bug })
  cluster.elect('n1', 'n2', 'n3')
  cluster.deliver()
  for (let lead = 0; lead < 2; lead++) {
    cluster.elect('n2', 'n4', 'n5')
    cluster.take()
  }
  cluster.elect('n1', 'n3', 'n4')
  cluster.take(({ to }) => to !== 'n3')
  // n2 matches the first entry, and receives only the last of the following messages.
  cluster.heartbeat('n1')
  cluster.deliver(({ from, to, message }) => (from === 'n1' ? to === 'n2' && isHeartbeat(message) : from === 'n2'))
  cluster.ask('n1', 'a')
  cluster.ask('n1', 'b')
  const last = cluster.take(({ from, to }) => from === 'n1' && to === 'n2').at(-1)!
  cluster.give(last)
  cluster.deliver(({ from }) => from === 'n2')
  cluster.take(({ to }) => to === 'n2')
  cluster.deliver(between('n1', 'n3'))
  cluster.take()
  cluster.elect('n2', 'n4', 'n5')
  return cluster
}

function isHeartbeat(message: OnTheWay['message']): boolean {
  return message.type === 'AppendEntries' && (message['entries'] as unknown[]).length === 0
}

/** n2's acknowledgement from term 1 arrives when n1 leads again in term 3, after n2 has discarded those entries. */
function lateReply(bug?: string): HandCluster {
  const cluster = new HandCluster({ bug })
  cluster.elect('n1', 'n2', 'n3')
  cluster.deliver()
  cluster.ask('n1', 'a')
  cluster.ask('n1', 'b')
  cluster.deliver(({ from, to }) => from === 'n1' && to === 'n2')
  const late = cluster.take(ofType('AppendEntriesReply'))
  cluster.take()
  cluster.elect('n3', 'n4', 'n5')
  cluster.deliver()
  cluster.elect('n1', 'n2', 'n3')
  cluster.deliver(between('n1', 'n4'))
  cluster.take()
  for (const letter of late) cluster.give(letter)
  cluster.take()
  cluster.elect('n5', 'n2', 'n3')
  return cluster
}

/** n1 accepts two writes while partitioned. n2's entries overwrite them while the clients are still waiting. */
function overwritten(bug?: string): Stage {
  const stage = new Stage({
    bug,
    timeoutsMs: [100, 200, 5_000, 5_000, 5_000],
    operations: [
      { client: 'c1', at: 320, server: 'n1', input: set('a') },
      { client: 'c1', at: 330, server: 'n1', input: set('b') },
      { client: 'c2', at: 900, server: 'n2', input: set('c') },
      { client: 'c2', at: 3_000, server: 'n2', input: get },
    ],
  })
  stage.world.run(300)
  stage.world.inject({
    kind: 'partition',
    groups: [
      ['n1', 'c1.1', 'c1.2'],
      ['n2', 'n3', 'n4', 'n5', 'c2.3', 'c2.4'],
    ],
    forMs: 700,
  })
  // Drop retries from n1's clients, so that they can only get a response to the first request.
  stage.rule(({ from, message, atMs }) =>
    message.type === 'ClientRequest' && from.startsWith('c1') && atMs > 400 ? 'drop' : 'pass',
  )
  stage.world.run(4_000)
  return stage
}

describe('each planted replication bug fails a script that correct Raft passes', () => {
  test('R06: an entry from an earlier term that was committed by counting replicas is overwritten (figure 8)', () => {
    const cluster = figure8('R06')
    expect(cluster.broken).toContain('leader completeness')
    expect(cluster.broken).toContain('state machine safety')
    expect(figure8().broken).toEqual([])
    expect(figure8().leaders).toContain('n5')
  })

  test('R07: a leader with an uncommitted entry of its predecessor never commits again', () => {
    const stuck = uncommittedTail('R07')
    expect(leaderCommits.check(stuck.view, [], undefined)).toBe(
      'n2 leads and has committed up to 1, its term begins at 3',
    )
    expect(leaderCommits.check(uncommittedTail().view, [], undefined)).toBeUndefined()
  })

  test('R09: a follower acknowledges stale entries, which the leader counts as copies of its own', () => {
    expect(staleTail('R09').broken).toContain('leader completeness')
    expect(staleTail().broken).toEqual([])
    expect(staleTail().leaders).toContain('n1')
  })

  test('R10: a guessed match index counts as a replica of an entry that the follower lacks', () => {
    expect(alternatingTerms('R10').broken).toContain('leader completeness')
    expect(alternatingTerms().broken).toEqual([])
    expect(alternatingTerms().leaders).toContain('n2')
  })

  test('R12: a reply from an earlier term commits an entry that only two of five servers have', () => {
    expect(lateReply('R12').broken).toContain('leader completeness')
    expect(lateReply().broken).toEqual([])
    expect(lateReply().leaders).toContain('n5')
  })

  test('R20: a client whose entry was overwritten receives the result of another command', () => {
    expect(overwritten('R20').answers).toEqual(['info', null, null, 'c'])
    expect(overwritten('R20').contradiction).toBeDefined()
    expect(overwritten().answers).toEqual(['info', 'info', null, 'c'])
    expect(overwritten().contradiction).toBeUndefined()
  })

  test('R32: a server keeps entries that conflict with the leader after a partition', () => {
    expect(overwritten('R32').broken).toContain('state machine safety')
    expect(overwritten().broken).toEqual([])
  })
})
