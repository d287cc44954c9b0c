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

/** A cluster whose servers change as told, one at a time, under the eyes of one property. */
class Watched {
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

describe('the five invariants (RK-9)', () => {
  test('election safety: two leaders of one term, though not at one time', () => {
    const watched = new Watched(electionSafety)
    expect(watched.becomes('n1', { role: 'leader', term: 1 })).toBeUndefined()
    expect(watched.becomes('n1', { role: 'follower', term: 1 })).toBeUndefined()
    expect(watched.becomes('n2', { role: 'leader', term: 2 })).toBeUndefined()
    expect(watched.becomes('n3', { role: 'leader', term: 1 })).toBe('n1 and n3 both lead in term 1')
  })

  test('leader append-only: a leader that shortens or overwrites its log, but not a follower that later leads', () => {
    const watched = new Watched(leaderAppendOnly)
    expect(watched.becomes('n1', { role: 'leader', term: 2, log: [a, b] })).toBeUndefined()
    expect(watched.becomes('n1', { role: 'leader', term: 2, log: [a, b, c] })).toBeUndefined()
    expect(watched.becomes('n1', { role: 'follower', term: 3, log: [a] })).toBeUndefined()
    expect(watched.becomes('n1', { role: 'leader', term: 4, log: [a] })).toBeUndefined()
    expect(watched.becomes('n1', { role: 'leader', term: 4, log: [c] })).toContain('n1 changed entry 1')
  })

  test('log matching: the same index and term, and another command there or another term before', () => {
    const commands = new Watched(logMatching)
    expect(commands.becomes('n1', { log: [a, b] })).toBeUndefined()
    expect(commands.becomes('n2', { log: [{ ...a }, { ...b }] })).toBeUndefined()
    expect(commands.becomes('n3', { log: [a, entry(1, 9)] })).toContain('the logs of n1 and n3 differ')
    const terms = new Watched(logMatching)
    expect(terms.becomes('n1', { log: [a, c] })).toBeUndefined()
    expect(terms.becomes('n2', { log: [entry(2, 8), c] })).toContain('entry 2 of term 2')
  })

  test('log matching: a log that was rewritten is looked at anew', () => {
    const watched = new Watched(logMatching)
    expect(watched.becomes('n1', { log: [a, b] })).toBeUndefined()
    expect(watched.becomes('n2', { log: [a, c] })).toBeUndefined()
    expect(watched.becomes('n2', { log: [entry(1, 7), b] })).toContain('differ')
  })

  test('leader completeness: a later leader without a committed entry', () => {
    const watched = new Watched(leaderCompleteness)
    expect(watched.becomes('n1', { role: 'leader', term: 1, log: [a, b], commitIndex: 2 })).toBeUndefined()
    expect(watched.becomes('n2', { role: 'leader', term: 2, log: [a, b, c] })).toBeUndefined()
    expect(watched.becomes('n3', { role: 'leader', term: 3, log: [a] })).toBe(
      'n3 leads term 3 without the committed entry 2',
    )
  })

  test('leader completeness: an old leader commits what a later one, already at work, has not', () => {
    const watched = new Watched(leaderCompleteness)
    expect(watched.becomes('n1', { role: 'leader', term: 1, log: [a] })).toBeUndefined()
    expect(watched.becomes('n2', { role: 'leader', term: 2, log: [] })).toBeUndefined()
    expect(watched.becomes('n1', { role: 'leader', term: 1, log: [a], commitIndex: 1 })).toContain(
      'n2 leads term 2 without',
    )
  })

  test('state machine safety: different entries applied at one index, also by an incarnation that applies anew', () => {
    const watched = new Watched(stateMachineSafety)
    expect(watched.becomes('n1', { log: [a, b], lastApplied: 2 })).toBeUndefined()
    expect(watched.becomes('n2', { log: [{ ...a }], lastApplied: 1 })).toBeUndefined()
    expect(watched.becomes('n1', { log: [a, b], lastApplied: 1 }, 2)).toBeUndefined()
    expect(watched.becomes('n1', { log: [a, c], lastApplied: 2 }, 2)).toBe(
      'n1 and n1 applied different entries at index 2',
    )
  })
})

describe('what one server has done binds it', () => {
  const journal = { path: '', length: 1, syncedLength: 1 }

  test('a leader that has lost its vote for itself in a crash is named at once, be the term lost as well or not', () => {
    for (const forgotten of [{ term: 2 }, { term: 3, votedFor: null }, { term: 3, votedFor: 'n2' }]) {
      const watched = new Watched(ownVoteKept)
      expect(watched.becomes('n1', { journal, role: 'leader', term: 3, votedFor: 'n1' })).toBeUndefined()
      expect(watched.becomes('n1', { journal, term: 3, votedFor: 'n1' }, 2)).toBeUndefined()
      expect(watched.becomes('n2', { journal, term: 2 })).toBeUndefined()
      expect(watched.becomes('n1', { journal, ...forgotten }, 3)).toContain('n1 led term 3, and has forgotten')
      expect(watched.becomes('n1', { journal, term: 4 }, 3)).toBeUndefined()
    }
  })

  test('an entry that was applied may give way to a snapshot, and to no other entry', () => {
    const watched = new Watched(appliedKept)
    expect(watched.becomes('n1', { log: [a, b], lastApplied: 2 })).toBeUndefined()
    expect(watched.becomes('n1', { log: [{ ...a }, { ...b }, c], lastApplied: 2 })).toBeUndefined()
    // A server that starts again applies anew what it knows to be committed.
    expect(watched.becomes('n1', { log: [a, c], lastApplied: 0 }, 2)).toBeUndefined()
    expect(watched.becomes('n1', { log: [a, c], lastApplied: 1 }, 2)).toBeUndefined()
    expect(watched.becomes('n1', { log: [], lastApplied: 1 }, 2)).toBe(
      'n1 had applied entry 1 of term 1, and removed it',
    )
  })

  /** Leads term 3 since entry 3, its no-op. */
  const leader = (shape: Shape): Shape => ({
    role: 'leader',
    term: 3,
    log: [a, b, entry(3, 3), entry(3, 4), entry(3, 5)],
    leadership: { noOpIndex: 3, followers: [] } as unknown as RaftState['leadership'],
    ...shape,
  })
  const changedAt = (index: number) => ({ configuration: { index, servers: [], addresses: {} } }) as Shape

  test('a leader commits what is older only by an entry of its own', () => {
    const watched = new Watched(leaderRules)
    expect(watched.becomes('n1', leader({ commitIndex: 0 }))).toBeUndefined()
    expect(watched.becomes('n1', leader({ commitIndex: 3 }))).toBeUndefined()
    expect(watched.becomes('n2', leader({ commitIndex: 1 }))).toBeUndefined()
    expect(watched.becomes('n2', leader({ commitIndex: 2 }))).toContain('counted who holds entry 2 of term 1')
  })

  test('a leader takes no answer to a round that it has not begun', () => {
    const answered = (ackedRound: number) =>
      leader({
        leadership: {
          noOpIndex: 3,
          round: 2,
          followers: [{ id: 'n2', ackedRound }],
        } as unknown as RaftState['leadership'],
      })
    const watched = new Watched(leaderRules)
    watched.becomes('n1', answered(0))
    expect(watched.becomes('n1', answered(2))).toBeUndefined()
    expect(watched.becomes('n1', answered(3))).toContain('took an answer of n2')
  })

  test('a leader changes the cluster once it has committed something, and the last change with it', () => {
    const early = new Watched(leaderRules)
    expect(early.becomes('n1', leader({ commitIndex: 2 }))).toBeUndefined()
    expect(early.becomes('n1', leader({ commitIndex: 2, ...changedAt(4) }))).toContain(
      'before it had committed anything',
    )
    const twice = new Watched(leaderRules)
    expect(twice.becomes('n1', leader({ commitIndex: 3 }))).toBeUndefined()
    expect(twice.becomes('n1', leader({ commitIndex: 3, ...changedAt(4) }))).toBeUndefined()
    expect(twice.becomes('n1', leader({ commitIndex: 3, ...changedAt(5) }))).toContain('before the last change')
  })

  test('a leader that is removed leads until that is committed, and no longer', () => {
    const watched = new Watched(leaderRules)
    const configuration = { index: 4, servers: ['n2', 'n3', 'n4'] }
    expect(watched.becomes('n1', leader({ commitIndex: 3 }))).toBeUndefined()
    expect(watched.becomes('n1', leader({ commitIndex: 3, configuration }))).toBeUndefined()
    expect(watched.becomes('n1', leader({ commitIndex: 4, configuration }))).toContain('its own removal, and leads on')
  })

  test('a leader counts on no entry that a follower of its term does not hold', () => {
    const leads = (matchIndex: number, commitIndex: number): Shape =>
      leader({
        commitIndex,
        leadership: { noOpIndex: 3, followers: [{ id: 'n2', matchIndex }] } as unknown as RaftState['leadership'],
      })
    const watched = new Watched(countedIsHeld)
    watched.becomes('n2', { journal, term: 3, log: [a, entry(2, 2)] })
    expect(watched.becomes('n1', leads(1, 1))).toBeUndefined()
    expect(watched.becomes('n1', leads(2, 3))).toContain('counts on n2 for entry 2')
    expect(watched.becomes('n1', leads(3, 4))).toContain('counts on n2 for entry 3')
    // What one that has gone on to a later term holds is no matter of this leader's any more.
    watched.becomes('n2', { journal, term: 4, log: [a] })
    expect(watched.becomes('n1', leads(3, 5))).toBeUndefined()
  })

  /** It has committed its no-op, which n2 holds and n3 does not. */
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

  test('a leader counts itself only with what its disk has, and only as a member', () => {
    const commits = (shape: Shape) => new Watched(heldByMajority).becomes('n1', shape)
    expect(commits(committing(3))).toBeUndefined()
    expect(commits(committing(2))).toBe('n1 committed entry 3 when 1 of 3 members held it')
    expect(commits(committing(3, ['n2', 'n3']))).toBe('n1 committed entry 3 when 1 of 2 members held it')
    // That it takes one of three for a majority is told by the two leaders that come of it.
    expect(commits({ ...committing(2), votes: ['n1'] })).toBeUndefined()
  })

  test('nor where it steps down at once, having committed its own removal', () => {
    const retires = (logOfThird: readonly Entry[]) => {
      const watched = new Watched(heldByMajority)
      watched.becomes('n2', { journal, log: [a, b, entry(3, 3)] })
      watched.becomes('n3', { journal, log: logOfThird })
      return watched.becomes('n1', { ...committing(3, ['n2', 'n3']), role: 'follower', leadership: null })
    }
    expect(retires([a, b, entry(3, 3)])).toBeUndefined()
    expect(retires([a, b])).toContain('1 of 2 members')
  })

  test('a leader has after a crash the entries that it counted itself for, and need not have others', () => {
    const restarts = (durableIndex: number, term: number) => {
      const watched = new Watched(ownEntriesKept)
      watched.becomes('n1', committing(durableIndex))
      return watched.becomes('n1', { journal, term, log: [a, b] }, 2)
    }
    expect([restarts(2, 3), restarts(3, 4)]).toEqual([undefined, undefined])
    expect(restarts(3, 3)).toBe('n1 counted itself for entry 3 as leader of term 3, and has forgotten it')
  })

  test('a voter still knows after a crash that it has elected the leader', () => {
    const watched = new Watched(durability)
    watched.becomes('n1', leader({ journal, votes: ['n1', 'n2'] }))
    expect(watched.becomes('n2', { journal, term: 3, votedFor: 'n1' }, 2)).toBeUndefined()
    expect(watched.becomes('n2', { journal, term: 3 }, 3)).toBe('n2 has forgotten its vote for n1 in term 3')
  })

  test('a vote goes to nobody who has not stood in its term', () => {
    const watched = new Watched(voteAskedFor)
    watched.becomes('n1', { journal, role: 'candidate', term: 2, votedFor: 'n1' })
    expect(watched.becomes('n2', { journal, term: 2, votedFor: 'n1' })).toBeUndefined()
    expect(watched.becomes('n3', { journal, term: 3, votedFor: 'n1' })).toContain('which stands in term 2')
    watched.becomes('n1', { journal, term: 1 }, 2)
    expect(watched.becomes('n4', { journal, term: 2, votedFor: 'n1' })).toBeUndefined()
  })

  test('a server goes by a configuration as soon as it holds it, and no longer once it is overwritten', () => {
    const change = { ...entry(1, 2), servers: ['n1', 'n2'] }
    const watched = new Watched(latestConfiguration)
    expect(watched.becomes('n1', { log: [a] })).toBeUndefined()
    expect(watched.becomes('n1', { log: [a, change] })).toContain('its latest is that of entry 2')
    expect(watched.becomes('n1', { log: [a, change, entry(1, 3)], ...changedAt(2) })).toBeUndefined()
    expect(watched.becomes('n1', { log: [a, c], ...changedAt(2) })).toContain('its latest is that of entry 0')
    expect(watched.becomes('n1', { log: [a, c] })).toBeUndefined()
  })
})

describe('who is blamed for a vote', () => {
  const standing = { term: 1, votedFor: 'n1', configuration: { index: 0, servers: ['n1', 'n2', 'n3', 'n4', 'n5'] } }

  /** n2 and n3 have voted for n1; n4 has not, nor does n5 know of it since its crash. */
  function wins(votes: string[]): string | undefined {
    const watched = new Watched(votesCounted)
    watched.becomes('n2', standing)
    watched.becomes('n3', standing)
    watched.becomes('n4', {})
    watched.becomes('n5', {}, 2)
    return watched.becomes('n1', { ...standing, role: 'leader', votes })
  }

  test('not the candidate, where three servers have answered, however often and whatever they remember', () => {
    expect(wins(['n1', 'n2', 'n2', 'n3'])).toBeUndefined()
    expect(wins(['n1', 'n2', 'n5'])).toBeUndefined()
  })

  test('the candidate, where it counts one twice, or one that was never given', () => {
    expect(wins(['n1', 'n2', 'n2'])).toBe('n1 won term 1 by counting 3 votes of 2 servers')
    expect(wins(['n1', 'n2', 'n4'])).toBe('n1 won term 1 by a vote that n4 has not given')
  })

  test('the voter, where it gives a second in one term', () => {
    const watched = new Watched(voteKept)
    expect(watched.becomes('n2', { term: 1, votedFor: 'n1' })).toBeUndefined()
    expect(watched.becomes('n2', { term: 2, votedFor: 'n3' })).toBeUndefined()
    expect(watched.becomes('n2', { term: 2, votedFor: 'n1' })).toBe('n2 voted for n3 in term 2, and took that back')
  })
})

test('a server applies anew from the beginning only after a crash', () => {
  const watched = new Watched(appliedKept)
  watched.becomes('n1', { log: [a, b], lastApplied: 2 })
  expect(watched.becomes('n1', { log: [a, b], lastApplied: 1 }, 2)).toBeUndefined()
  expect(watched.becomes('n1', { log: [a, b], lastApplied: 0 }, 2)).toBe(
    'n1 had applied entry 1, and went back to entry 0',
  )
})

test('a log has the term of its snapshot where the two meet', () => {
  const snapshot = { lastIndex: 2, lastTerm: 2, configuration: { index: 0, servers: [] }, bytes: new Uint8Array() }
  const watched = new Watched(logFitsSnapshot)
  expect(watched.becomes('n1', { snapshot, log: [a, c] })).toBeUndefined()
  expect(watched.becomes('n1', { snapshot, log: [a, b] })).toBe(
    'n1 has entry 2 of term 2 in its snapshot, and of term 1 in its log',
  )
})
