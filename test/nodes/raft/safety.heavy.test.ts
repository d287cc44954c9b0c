import { expect, test } from 'vitest'
import type { Raft } from '../../../nodes/raft/state/raft.ts'
import { castVote, onUnsafeChange, setCommitIndex } from '../../../nodes/raft/state/safety.ts'
import { entry, newServer } from '../support/raft.ts'

function overwriteFirstEntry(server: ReturnType<typeof newServer>, leaderCommit: number): number {
  const header = { type: 'AppendEntries', round: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit }
  server.receive('n2', { ...header, term: 1, entries: [entry(1, 1)] })
  server.receive('n3', { ...header, term: 2, entries: [entry(2, 2)] })
  return server.state.log.entries[0]!.term
}

test('a server stops rather than overwrite a committed entry, unless it has a planted bug', () => {
  expect(overwriteFirstEntry(newServer(), 0)).toBe(2)
  expect(() => overwriteFirstEntry(newServer(), 1)).toThrow('the committed entry 1 would be removed')
  expect(overwriteFirstEntry(newServer({ bug: 'R14' }), 1)).toBe(2)
})

test('a commit index and a vote may be repeated, but not taken back', () => {
  const raft = { state: { term: 3, commitIndex: 2, votedFor: 'n2' }, rules: { onUnsafeChange } } as Raft
  setCommitIndex(raft, 2)
  castVote(raft, 'n2')
  expect(() => setCommitIndex(raft, 1)).toThrow('would fall from 2 to 1')
  expect(() => castVote(raft, 'n3')).toThrow('both n2 and n3')
})
