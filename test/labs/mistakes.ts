import { readFileSync } from 'node:fs'

/** A typical mistake, as edits to a reference solution, and the stage that teaches it. */
export interface Mistake {
  readonly lab: 'kv' | 'raft'
  readonly stage: string
  readonly name: string
  readonly edits: Readonly<Record<string, string>>
}

export function editedSolution(lab: Mistake['lab'], edits: Mistake['edits']): string {
  let source = readFileSync(new URL(`solutions/${lab}/${lab}.ts`, import.meta.url), 'utf8')
  for (const [from, to] of Object.entries(edits)) {
    if (!source.includes(from)) throw new Error(`The ${lab} solution does not contain: ${from}`)
    source = source.replace(from, to)
  }
  return source
}

const kv = (stage: string, name: string, edits: Mistake['edits']): Mistake => ({ lab: 'kv', stage, name, edits })
const raft: typeof kv = (...args) => ({ ...kv(...args), lab: 'raft' })

export const MISTAKES: readonly Mistake[] = [
  kv('retries', 'never retries', { "ctx.setTimer('retry', 100)": '' }),
  kv('retries', 'ignores a repeated request', { 'seq < lastSeq': 'seq <= lastSeq' }),
  kv('duplicates', 'does not deduplicate', { 'seq !== lastSeq': 'true' }),
  kv('duplicates', 'answers a duplicate with the current value', {
    'state.last.get(client).result': 'state.values.get(operation.key)',
  }),
  kv('duplicates', 'accepts any reply', { ' || seq !== state.seq': '' }),
  kv('reordering', 'recognizes only the latest request', { 'if (seq < lastSeq) return': '' }),
  kv('server-crashes', 'forgets the duplicate table', { 'return state': 'state.last.clear(); return state' }),
  kv('server-crashes', 'replies before syncing', {
    'syncJournal(state.journal, ctx.disk)': '',
    'ctx.send(client, reply)': '$&; syncJournal(state.journal, ctx.disk)',
  }),
  kv('reordering', 'remembers only the last 64 requests', {
    'if (seq < lastSeq) return': `state.recent ??= []
      if (seq < lastSeq && state.recent.slice(-64).includes(client + seq)) return
      if (seq !== lastSeq) state.recent.push(client + seq)`,
  }),
  kv('server-crashes', 'recovers only the last 500 records', { 'of records': 'of records.slice(-500)' }),
  kv('server-crashes', 'records a value and its request separately', {
    'appendRecord(state.journal, ctx.disk, { client, seq, operation })': `appendRecord(state.journal, ctx.disk, { operation })
      appendRecord(state.journal, ctx.disk, { client, seq, operation: { ...operation, action: 'get' } })`,
  }),
  kv('client-crashes', 'reuses sequence numbers', { "readAtomically(ctx.disk, 'seq') ?? 0": '0' }),
  raft('election', 'uses a fixed timeout', { '[150, 300]': '200' }),
  raft('election', 'draws its timeout only once', {
    'const resetElection': 'let drawn\n$&',
    '[150, 300]': '(drawn ??= ctx.random.integer(150, 300))',
  }),
  raft('re-election', 'ignores the term of responses', {
    'm.term > s.term': "$& && ['append', 'request-vote'].includes(m.type)",
  }),
  raft('election', 'votes twice in a term', { '(s.votedFor ?? from) === from': 'true' }),
  raft('election', 'sends one heartbeat only', { "ctx.setTimer('heartbeat', 50)": '' }),
  raft('re-election', 'counts votes of earlier terms', { 'm.term !== s.term || !m.granted': '!m.granted' }),
  raft('re-election', 'counts a duplicated vote', { 's.votes.add(from)': 's.votes.add(s.votes.size)' }),
  raft('re-election', 'does not step down', { "role: 'follower', term: m.term": 'term: m.term' }),
  raft('replication', 'replies before replicating', {
    'return broadcast(s, ctx)': 'commitTo(s, ctx, lastIndex(s)); $&',
  }),
  raft('log-repair', 'votes for an outdated log', { ' && isUpToDate': '' }),
  raft('log-repair', 'compares logs by length only', { 'm.lastTerm - s.log.at(-1).term || ': '' }),
  raft('log-repair', 'skips the term in the consistency check', {
    's.log[m.prev]?.term !== m.prevTerm': '!s.log[m.prev]',
  }),
  raft('log-repair', 'truncates on every append', { 'let index = m.prev': '$&; s.log.length = index + 1' }),
  raft('log-repair', 'commits entries of earlier terms (Figure 8)', {
    'store(s, ctx, s.log.length, { term: s.term })': '',
    ' && s.log[m.index].term === s.term': '',
  }),
  raft('log-repair', 'accepts entries from an earlier term', { 'm.term < s.term': 'false' }),
  raft('log-repair', 'accepts acknowledgements from earlier terms', {
    "if (s.role !== 'leader' || m.term !== s.term) return":
      "if (s.role !== 'leader') return; m.index = Math.min(m.index, lastIndex(s))",
  }),
  raft('log-repair', 'keeps matchIndex from an earlier term', {
    'match: each(0)': 'match: s.match ?? each(0)',
    's.match[from] + 1': 'm.index + 1',
  }),
  raft('log-repair', 'assumes that a response is for the latest request', {
    's.acked[from] = ': 'if (m.ok) m.index = lastIndex(s); $&',
  }),
  raft('log-repair', 'logs neither retries nor a no-op entry', {
    'store(s, ctx, s.log.length, { term: s.term })': '',
    'else store(': `else if (s.sessions[client]?.seq === seq) send(s, ctx, client, { type: 'reply', ...s.sessions[client] })
      else if (!s.log.some((entry) => entry.client === client && entry.seq === seq)) store(`,
  }),
  raft('persistence', 'forgets its term', { '{ term: s.term, votedFor': '{ votedFor' }),
  raft('persistence', 'recovers only 200 records', { 'of records': 'of records.slice(0, 200)' }),
  raft('persistence', 'forgets its vote', { ', votedFor: s.votedFor': '' }),
  raft('persistence', 'forgets its log', { 'appendRecord(s.journal, ctx.disk, { index, entry })': '' }),
  raft('persistence', 'sends before syncing', {
    'syncJournal(s.journal, ctx.disk)': '',
    'ctx.send(to, { ...message, term: s.term })': '$&; syncJournal(s.journal, ctx.disk)',
  }),
  raft('exactly-once', 'does not deduplicate', { 'seq > (s.sessions[client]?.seq ?? 0)': 'true' }),
  raft('exactly-once', 'answers a retry with the current value', {
    '...s.sessions[client] }': 'seq, value: s.values[operation.key] }',
  }),
  raft('exactly-once', 'looks for duplicates in the last 64 entries only', {
    'seq > (s.sessions[client]?.seq ?? 0)':
      '!s.log.slice(0, s.commit).slice(-64).some((entry) => entry.client === client && entry.seq === seq)',
  }),
  raft('reads', 'reads before its first commit', { 'if (s.log[s.commit].term !== s.term) return': '' }),
  raft('reads', 'trusts a heartbeat from before the read', { 's.acked[peer] > round': 's.acked[peer] >= round' }),
  raft('reads', 'relies on a lease', {
    's.round++': 's.round = ctx.now',
    's.acked[peer] > round': 's.acked[peer] > ctx.now - 140',
  }),
  raft('reads', 'reads without confirming leadership', { ' && isConfirmed(s.reads[0])': '' }),
  raft('reads', 'uses a read index without a no-op entry', {
    'store(s, ctx, s.log.length, { term: s.term })': '',
    'if (s.log[s.commit].term !== s.term) return': '',
  }),
]
