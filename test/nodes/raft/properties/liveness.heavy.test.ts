import { describe, expect, test } from 'vitest'
import type { ClusterView, NodeView } from '../../../../checks/property.ts'
import { followersCatchUp } from '../../../../nodes/raft/properties/liveness.ts'
import { emptyState, type RaftState } from '../../../../nodes/raft/state/state.ts'
import { raftKv } from '../../../../scenarios/raft-kv.ts'
import { firstViolation, misjudging } from '../../support/altered.ts'

/** A view of a leader and a responsive follower with the given commit indexes. */
function viewOf(committed: { readonly leader: number; readonly follower: number }): ClusterView {
  const blank = emptyState({ path: 'journal', length: 0, syncedLength: 0 }, new Map(), ['n1', 'n2'])
  const leader = {
    ...blank,
    role: 'leader',
    term: 1,
    commitIndex: committed.leader,
    leadership: { followers: [{ id: 'n2', ackedRound: 7 }], round: 7 },
  }
  const nodes: NodeView[] = [leader, { ...blank, term: 1, commitIndex: committed.follower }].map((state, place) => ({
    id: `n${place + 1}`,
    role: 'server',
    up: true,
    incarnation: 1,
    state,
  }))
  return { nowMs: 0, nodes, node: (id) => nodes.find((node) => node.id === id) }
}

describe('followers catch up', () => {
  const checkEach = (...seen: { leader: number; follower: number }[]) => {
    const goals = followersCatchUp.memory!()
    return seen.map((committed) => followersCatchUp.check(viewOf(committed), [], goals))
  }

  test('holds when a follower stays one entry behind an advancing leader', () => {
    expect(checkEach({ leader: 10, follower: 9 }, { leader: 20, follower: 19 }).at(-1)).toBeUndefined()
  })

  test('fails when a follower makes no progress', () => {
    expect(checkEach({ leader: 10, follower: 9 }, { leader: 20, follower: 9 }).at(-1)).toBe(
      'n2 has come to entry 9 of 10 that are committed',
    )
  })
})

test('detects a leader that waits forever for a new server while still serving clients', () => {
  const neverGivingUp = misjudging(({ leadership }: RaftState) => {
    if (leadership?.joining) leadership.joining.checkedRound = -1
  })
  expect(firstViolation(raftKv, neverGivingUp, 500)?.property).toBe('a new server that does not answer is given up')
})
