import { describe, expect, test } from 'vitest'
import type { AlwaysProperty, ClusterView, NodeView } from '../../../../checks/property.ts'
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from '../../../../nodes/raft/properties/invariants.ts'
import { countedIsHeld, heldByMajority } from '../../../../nodes/raft/properties/counted-is-held.ts'
import {
  appliedKept,
  latestConfiguration,
  logFitsSnapshot,
  ownEntriesKept,
  ownVoteKept,
} from '../../../../nodes/raft/properties/kept-word.ts'
import { durability } from '../../../../nodes/raft/properties/durability-invariant.ts'
import { leaderRules } from '../../../../nodes/raft/properties/leader-rules.ts'
import { voteAskedFor, voteKept, votesCounted } from '../../../../nodes/raft/properties/votes.ts'
import { emptyLog } from '../../../../nodes/raft/state/log.ts'
import type { Entry } from '../../../../nodes/raft/messages/messages.ts'
import { emptyState, type RaftState } from '../../../../nodes/raft/state/state.ts'
import { entry } from '../../support/raft.ts'

interface Shape extends Partial<Omit<RaftState, 'log'>> {
  readonly log?: readonly Entry[]
}

/** A fake cluster that evaluates one property after each scripted change to a server. */
class FakeCluster {
  readonly nodes = new Map<string, NodeView>()
  private readonly property: AlwaysProperty
  private readonly memory: unknown

  constructor(property: AlwaysProperty) {
    this.property = property
    this.memory = property.memory()
  }

  becomes(id: string, { log = [], ...shape }: Shape, incarnation = 1): string | undefined {
    const journal = { path: '', length: 0, syncedLength: 0 }
    const state = { ...emptyState(journal, {}, []), log: { ...emptyLog(), entries: [...log] }, ...shape }
    const changed = { id, role: 'server', up: true, incarnation, state }
    this.nodes.set(id, changed)
    const view: ClusterView = { nowMs: 0, nodes: [...this.nodes.values()], node: (name) => this.nodes.get(name) }
    return this.property.check(view, this.memory, changed)
  }
}

const a = entry(1, 1)
const b = entry(1, 2)
const c = entry(2, 3)

describe('the five Raft safety properties', () => {
  test('election safety: detects two leaders in one term, even at different times', () => {
    const cluster = new FakeCluster(electionSafety)
    expect(cluster.becomes('n1', { role: 'leader', term: 1 })).toBeUndefined()
    expect(cluster.becomes('n1', { role: 'follower', term: 1 })).toBeUndefined()
    expect(cluster.becomes('n2', { role: 'leader', term: 2 })).toBeUndefined()
    expect(cluster.becomes('n3', { role: 'leader', term: 1 })).toBe('n1 and n3 both lead in term 1')
  })

  test('leader append-only: detects a leader that overwrites its log, but lets followers truncate', () => {
    const cluster = new FakeCluster(leaderAppendOnly)
    expect(cluster.becomes('n1', { role: 'leader', term: 2, log: [a, b] })).toBeUndefined()
    expect(cluster.becomes('n1', { role: 'leader', term: 2, log: [a, b, c] })).toBeUndefined()
    expect(cluster.becomes('n1', { role: 'follower', term: 3, log: [a] })).toBeUndefined()
    expect(cluster.becomes('n1', { role: 'leader', term: 4, log: [a] })).toBeUndefined()
    expect(cluster.becomes('n1', { role: 'leader', term: 4, log: [c] })).toContain('n1 changed entry 1')
  })

  test('log matching: detects a different command or preceding term at the same index and term', () => {
    const commands = new FakeCluster(logMatching)
    expect(commands.becomes('n1', { log: [a, b] })).toBeUndefined()
    expect(commands.becomes('n2', { log: [{ ...a }, { ...b }] })).toBeUndefined()
    expect(commands.becomes('n3', { log: [a, entry(1, 9)] })).toContain('the logs of n1 and n3 differ')
    const terms = new FakeCluster(logMatching)
    expect(terms.becomes('n1', { log: [a, c] })).toBeUndefined()
    expect(terms.becomes('n2', { log: [entry(2, 8), c] })).toContain('entry 2 of term 2')
  })

  test('log matching: rechecks a rewritten log', () => {
    const cluster = new FakeCluster(logMatching)
    expect(cluster.becomes('n1', { log: [a, b] })).toBeUndefined()
    expect(cluster.becomes('n2', { log: [a, c] })).toBeUndefined()
    expect(cluster.becomes('n2', { log: [entry(1, 7), b] })).toContain('differ')
  })

  test('leader completeness: detects a later leader that lacks a committed entry', () => {
    const cluster = new FakeCluster(leaderCompleteness)
    expect(cluster.becomes('n1', { role: 'leader', term: 1, log: [a, b], commitIndex: 2 })).toBeUndefined()
    expect(cluster.becomes('n2', { role: 'leader', term: 2, log: [a, b, c] })).toBeUndefined()
    expect(cluster.becomes('n3', { role: 'leader', term: 3, log: [a] })).toBe(
      'n3 leads term 3 without the committed entry 2',
    )
  })

  test('leader completeness: detects an old leader committing an entry that a newer leader lacks', () => {
    const cluster = new FakeCluster(leaderCompleteness)
    expect(cluster.becomes('n1', { role: 'leader', term: 1, log: [a] })).toBeUndefined()
    expect(cluster.becomes('n2', { role: 'leader', term: 2, log: [] })).toBeUndefined()
    expect(cluster.becomes('n1', { role: 'leader', term: 1, log: [a], commitIndex: 1 })).toContain(
      'n2 leads term 2 without',
    )
  })

  test('state machine safety: detects different entries applied at one index, even across a restart', () => {
    const cluster = new FakeCluster(stateMachineSafety)
    expect(cluster.becomes('n1', { log: [a, b], lastApplied: 2 })).toBeUndefined()
    expect(cluster.becomes('n2', { log: [{ ...a }], lastApplied: 1 })).toBeUndefined()
    expect(cluster.becomes('n1', { log: [a, b], lastApplied: 1 }, 2)).toBeUndefined()
    expect(cluster.becomes('n1', { log: [a, c], lastApplied: 2 }, 2)).toBe(
      'n1 and n1 applied different entries at index 2',
    )
  })
})

describe('per-server invariants', () => {
  const journal = { path: '', length: 1, syncedLength: 1 }

  test('a former leader must remember its own vote after a crash', () => {
    for (const forgotten of [{ term: 2 }, { term: 3, votedFor: null }, { term: 3, votedFor: 'n2' }]) {
      const cluster = new FakeCluster(ownVoteKept)
      expect(cluster.becomes('n1', { journal, role: 'leader', term: 3, votedFor: 'n1' })).toBeUndefined()
      expect(cluster.becomes('n1', { journal, term: 3, votedFor: 'n1' }, 2)).toBeUndefined()
      expect(cluster.becomes('n2', { journal, term: 2 })).toBeUndefined()
      expect(cluster.becomes('n1', { journal, ...forgotten }, 3)).toContain('n1 led term 3, and has forgotten')
      expect(cluster.becomes('n1', { journal, term: 4 }, 3)).toBeUndefined()
    }
  })

  test('an applied entry must not be truncated', () => {
    const cluster = new FakeCluster(appliedKept)
    expect(cluster.becomes('n1', { log: [a, b], lastApplied: 2 })).toBeUndefined()
    expect(cluster.becomes('n1', { log: [{ ...a }, { ...b }, c], lastApplied: 2 })).toBeUndefined()
    // After a restart, a server reapplies its log from the start.
    expect(cluster.becomes('n1', { log: [a, c], lastApplied: 0 }, 2)).toBeUndefined()
    expect(cluster.becomes('n1', { log: [a, c], lastApplied: 1 }, 2)).toBeUndefined()
    expect(cluster.becomes('n1', { log: [], lastApplied: 1 }, 2)).toBe(
      'n1 had applied entry 1 of term 1, and removed it',
    )
  })

  /** A term 3 leader whose no-op is entry 3. */
  const leader = (shape: Shape): Shape => ({
    role: 'leader',
    term: 3,
    log: [a, b, entry(3, 3), entry(3, 4), entry(3, 5)],
    leadership: { noOpIndex: 3, followers: [] } as unknown as RaftState['leadership'],
    ...shape,
  })
  const changedAt = (index: number) => ({ configuration: { index, servers: [], addresses: {} } }) as Shape

  test('a leader commits older entries only through an entry of its own term', () => {
    const cluster = new FakeCluster(leaderRules)
    expect(cluster.becomes('n1', leader({ commitIndex: 0 }))).toBeUndefined()
    expect(cluster.becomes('n1', leader({ commitIndex: 3 }))).toBeUndefined()
    expect(cluster.becomes('n2', leader({ commitIndex: 1 }))).toBeUndefined()
    expect(cluster.becomes('n2', leader({ commitIndex: 2 }))).toContain('counted who holds entry 2 of term 1')
  })

  test('a leader must not accept a reply to a round that it has not started', () => {
    const answered = (ackedRound: number) =>
      leader({
        leadership: {
          noOpIndex: 3,
          round: 2,
          followers: [{ id: 'n2', ackedRound }],
        } as unknown as RaftState['leadership'],
      })
    const cluster = new FakeCluster(leaderRules)
    cluster.becomes('n1', answered(0))
    expect(cluster.becomes('n1', answered(2))).toBeUndefined()
    expect(cluster.becomes('n1', answered(3))).toContain('took an answer of n2')
  })

  test('a membership change requires a commit in the current term and no pending change', () => {
    const early = new FakeCluster(leaderRules)
    expect(early.becomes('n1', leader({ commitIndex: 2 }))).toBeUndefined()
    expect(early.becomes('n1', leader({ commitIndex: 2, ...changedAt(4) }))).toContain(
      'before it had committed anything',
    )
    const twice = new FakeCluster(leaderRules)
    expect(twice.becomes('n1', leader({ commitIndex: 3 }))).toBeUndefined()
    expect(twice.becomes('n1', leader({ commitIndex: 3, ...changedAt(4) }))).toBeUndefined()
    expect(twice.becomes('n1', leader({ commitIndex: 3, ...changedAt(5) }))).toContain('before the last change')
  })

  test('a leader must step down once its removal is committed', () => {
    const cluster = new FakeCluster(leaderRules)
    const configuration = { index: 4, servers: ['n2', 'n3', 'n4'] }
    expect(cluster.becomes('n1', leader({ commitIndex: 3 }))).toBeUndefined()
    expect(cluster.becomes('n1', leader({ commitIndex: 3, configuration }))).toBeUndefined()
    expect(cluster.becomes('n1', leader({ commitIndex: 4, configuration }))).toContain('its own removal, and leads on')
  })

  test('matchIndex must not cover an entry that a follower in the same term lacks', () => {
    const leads = (matchIndex: number, commitIndex: number): Shape =>
      leader({
        commitIndex,
        leadership: { noOpIndex: 3, followers: [{ id: 'n2', matchIndex }] } as unknown as RaftState['leadership'],
      })
    const cluster = new FakeCluster(countedIsHeld)
    cluster.becomes('n2', { journal, term: 3, log: [a, entry(2, 2)] })
    expect(cluster.becomes('n1', leads(1, 1))).toBeUndefined()
    expect(cluster.becomes('n1', leads(2, 3))).toContain('counts on n2 for entry 2')
    expect(cluster.becomes('n1', leads(3, 4))).toContain('counts on n2 for entry 3')
    // A follower in a later term may have had its entries replaced by another leader.
    cluster.becomes('n2', { journal, term: 4, log: [a] })
    expect(cluster.becomes('n1', leads(3, 5))).toBeUndefined()
  })

  /** A leader that has committed its no-op, which n2 has stored and n3 has not. */
  const committing = (durableIndex: number, servers = ['n1', 'n2', 'n3']): Shape => {
    const followers = [
      { id: 'n2', matchIndex: 3 },
      { id: 'n3', matchIndex: 0 },
    ]
    const leadership = { noOpIndex: 3, durableIndex, followers } as unknown as RaftState['leadership']
    return leader({
      journal,
      votedFor: 'n1',
      votes: [...servers],
      commitIndex: 3,
      configuration: { index: 0, servers },
      leadership,
    })
  }

  test('a leader counts itself only for durable entries, and only as a member', () => {
    const commits = (shape: Shape) => new FakeCluster(heldByMajority).becomes('n1', shape)
    expect(commits(committing(3))).toBeUndefined()
    expect(commits(committing(2))).toBe('n1 committed entry 3 when 1 of 3 members held it')
    expect(commits(committing(3, ['n2', 'n3']))).toBe('n1 committed entry 3 when 1 of 2 members held it')
    // A wrong quorum size is left to election safety, which reports the two resulting leaders.
    expect(commits({ ...committing(2), votes: ['n1'] })).toBeUndefined()
  })

  test('the majority is also checked when a leader commits its removal and steps down in one event', () => {
    const retires = (logOfThird: readonly Entry[]) => {
      const cluster = new FakeCluster(heldByMajority)
      cluster.becomes('n2', { journal, log: [a, b, entry(3, 3)] })
      cluster.becomes('n3', { journal, log: logOfThird })
      return cluster.becomes('n1', { ...committing(3, ['n2', 'n3']), role: 'follower', leadership: null })
    }
    expect(retires([a, b, entry(3, 3)])).toBeUndefined()
    expect(retires([a, b])).toContain('1 of 2 members')
  })

  test('entries for which a leader counted itself must survive its crash', () => {
    const restarts = (durableIndex: number, term: number) => {
      const cluster = new FakeCluster(ownEntriesKept)
      cluster.becomes('n1', committing(durableIndex))
      return cluster.becomes('n1', { journal, term, log: [a, b] }, 2)
    }
    expect([restarts(2, 3), restarts(3, 4)]).toEqual([undefined, undefined])
    expect(restarts(3, 3)).toBe('n1 counted itself for entry 3 as leader of term 3, and has forgotten it')
  })

  test('a vote for the elected leader must survive a crash', () => {
    const cluster = new FakeCluster(durability)
    cluster.becomes('n1', leader({ journal, votes: ['n1', 'n2'] }))
    expect(cluster.becomes('n2', { journal, term: 3, votedFor: 'n1' }, 2)).toBeUndefined()
    expect(cluster.becomes('n2', { journal, term: 3 }, 3)).toBe('n2 has forgotten its vote for n1 in term 3')
  })

  test('a vote must go to a server that was a candidate in that term', () => {
    const cluster = new FakeCluster(voteAskedFor)
    cluster.becomes('n1', { journal, role: 'candidate', term: 2, votedFor: 'n1' })
    expect(cluster.becomes('n2', { journal, term: 2, votedFor: 'n1' })).toBeUndefined()
    expect(cluster.becomes('n3', { journal, term: 3, votedFor: 'n1' })).toContain('which stands in term 2')
    cluster.becomes('n1', { journal, term: 1 }, 2)
    expect(cluster.becomes('n4', { journal, term: 2, votedFor: 'n1' })).toBeUndefined()
  })

  test('a server must use the latest configuration in its log', () => {
    const change = { ...entry(1, 2), servers: ['n1', 'n2'] }
    const cluster = new FakeCluster(latestConfiguration)
    expect(cluster.becomes('n1', { log: [a] })).toBeUndefined()
    expect(cluster.becomes('n1', { log: [a, change] })).toContain('its latest is that of entry 2')
    expect(cluster.becomes('n1', { log: [a, change, entry(1, 3)], ...changedAt(2) })).toBeUndefined()
    expect(cluster.becomes('n1', { log: [a, c], ...changedAt(2) })).toContain('its latest is that of entry 0')
    expect(cluster.becomes('n1', { log: [a, c] })).toBeUndefined()
  })
})

describe('vote invariants', () => {
  const standing = { term: 1, votedFor: 'n1', configuration: { index: 0, servers: ['n1', 'n2', 'n3', 'n4', 'n5'] } }

  /** n2 and n3 voted for n1. n4 did not, and n5 has restarted and remembers no vote. */
  function wins(votes: string[]): string | undefined {
    const cluster = new FakeCluster(votesCounted)
    cluster.becomes('n2', standing)
    cluster.becomes('n3', standing)
    cluster.becomes('n4', {})
    cluster.becomes('n5', {}, 2)
    return cluster.becomes('n1', { ...standing, role: 'leader', votes })
  }

  test('accept a win with three distinct voters, even if one has forgotten its vote', () => {
    expect(wins(['n1', 'n2', 'n2', 'n3'])).toBeUndefined()
    expect(wins(['n1', 'n2', 'n5'])).toBeUndefined()
  })

  test('blame a candidate that counts a vote twice or counts one that was never cast', () => {
    expect(wins(['n1', 'n2', 'n2'])).toBe('n1 won term 1 by counting 3 votes of 2 servers')
    expect(wins(['n1', 'n2', 'n4'])).toBe('n1 won term 1 by a vote that n4 has not given')
  })

  test('blame a voter that votes twice in one term', () => {
    const cluster = new FakeCluster(voteKept)
    expect(cluster.becomes('n2', { term: 1, votedFor: 'n1' })).toBeUndefined()
    expect(cluster.becomes('n2', { term: 2, votedFor: 'n3' })).toBeUndefined()
    expect(cluster.becomes('n2', { term: 2, votedFor: 'n1' })).toBe('n2 voted for n3 in term 2, and took that back')
  })
})

test('lastApplied may decrease only after a crash', () => {
  const cluster = new FakeCluster(appliedKept)
  cluster.becomes('n1', { log: [a, b], lastApplied: 2 })
  expect(cluster.becomes('n1', { log: [a, b], lastApplied: 1 }, 2)).toBeUndefined()
  expect(cluster.becomes('n1', { log: [a, b], lastApplied: 0 }, 2)).toBe(
    'n1 had applied entry 1, and went back to entry 0',
  )
})

test('the log and the snapshot must agree on the term of the last included entry', () => {
  const snapshot = { lastIndex: 2, lastTerm: 2, configuration: { index: 0, servers: [] }, bytes: new Uint8Array() }
  const cluster = new FakeCluster(logFitsSnapshot)
  expect(cluster.becomes('n1', { snapshot, log: [a, c] })).toBeUndefined()
  expect(cluster.becomes('n1', { snapshot, log: [a, b] })).toBe(
    'n1 has entry 2 of term 2 in its snapshot, and of term 1 in its log',
  )
})
