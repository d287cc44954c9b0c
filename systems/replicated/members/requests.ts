import type { Answered, Ask, AskedOutcome } from '../../../nodes/raft/messages/asking.ts'
import type { Changed, Members, SystemMembers } from '../system.ts'

/** The requests that read and change the Raft cluster's membership. */
export const raftMembers: SystemMembers = {
  look: {
    message: (id) => ({ type: 'Ask', id, command: null }) satisfies Ask,
    read: (answer) => membersIn((answer as Answered).result),
  },
  change: (change) => ({
    message: (id) => ({ type: 'Ask', id, command: change }) satisfies Ask,
    read: (answer) => changedBy((answer as Answered).result),
  }),
}

export function membersIn(result: AskedOutcome): Members {
  const heard = result.outcome === 'status' ? result.servers : []
  const answering = heard.filter(({ status }) => status !== null).map(({ server }) => server)
  const [latest] = heard
    .flatMap(({ server, status }) => (status?.role === 'leader' ? [{ server, status }] : []))
    .sort((one, other) => other.status.term - one.status.term)
  return {
    leader: latest?.server ?? null,
    servers: latest?.status.servers ?? heard.map(({ server }) => server),
    answering,
    addresses: latest?.status.addresses ?? {},
  }
}

function changedBy(result: AskedOutcome): Changed {
  if (result.outcome === 'ok') return { outcome: 'ok' }
  if (result.outcome === 'failed') return result
  return { outcome: 'unknown', reason: result.outcome === 'unknown' ? result.reason : 'another answer came' }
}
