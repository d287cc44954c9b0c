/** What the HTTP API and `petrel client` say about the servers, and about a request without an answer. */
import type { AskedOutcome, ServerStatus } from '../raft/messages/asking.ts'
import { NO_SESSION } from '../raft/messages/refusal.ts'
import type { ShownAnswer } from './definition.ts'

export interface ShownFailure extends Omit<ShownAnswer, 'outcome'> {
  readonly outcome: 'failed' | 'unknown'
}

export function showFailure(result: AskedOutcome): ShownFailure {
  if (result.outcome === 'failed') {
    // A session is internal, and opening one is only the first step that needs a quorum.
    const explanation = result.reason === NO_SESSION ? 'no leader with a quorum answered in time' : result.reason
    return { outcome: 'failed', text: `not done: ${explanation}`, document: result }
  }
  const reason = result.outcome === 'unknown' ? result.reason : 'another answer came'
  return {
    outcome: 'unknown',
    text: `${reason}: the request may have taken effect, or may still do so`,
    document: { reason },
  }
}

function serversOf(result: AskedOutcome): readonly ServerStatus[] {
  return result.outcome === 'status' ? result.servers : []
}

/** Shows the server with the highest term among those that claim to be the leader. */
export function showLeader(result: AskedOutcome): ShownAnswer {
  const [latest] = serversOf(result)
    .filter(({ status }) => status?.role === 'leader')
    .sort((one, other) => other.status!.term - one.status!.term)
  if (latest === undefined) return { outcome: 'no', text: 'nobody leads', document: { leader: null } }
  const { term } = latest.status!
  return { outcome: 'yes', text: `${latest.server} leads in term ${term}`, document: { leader: latest.server, term } }
}

export function showStatus(result: AskedOutcome): ShownAnswer {
  const servers = serversOf(result)
  const lines = servers.map(({ server, status }) =>
    status === null
      ? `${server}  does not answer`
      : `${server}  ${status.role.padEnd(13)}  term ${status.term}  log ${status.lastIndex}  committed ${status.commitIndex}  applied ${status.lastApplied}`,
  )
  const isServed = 2 * servers.filter(({ status }) => status !== null).length > servers.length
  return { outcome: isServed ? 'yes' : 'no', text: lines.join('\n'), document: { servers } }
}
