import type { DictionaryCommand } from '../../../nodes/dictionary/dictionary.ts'
import type { RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import type { TraceEvent } from '../../../sim/events/trace.ts'

const SHOWN_NOTES: ReadonlySet<string> = new Set([
  'became candidate',
  'became leader',
  'log conflict',
  'session expired',
])

/** Names the events of Raft that the lessons talk about. Heartbeats and disk syncs have no name, and are folded. */
export function raftEventWords(event: TraceEvent, cause: TraceEvent | undefined): string | undefined {
  const note = event.notes.find((one) => SHOWN_NOTES.has(one.event))
  if (note !== undefined) return note.event
  if (event.kind === 'timer') return event.label === 'retry' ? 'times out, retries' : undefined
  if (event.message === undefined) return undefined
  const stepsDown = event.notes.some((one) => one.event === 'became follower')
  return messageWords(event.body as RaftMessage, cause) ?? (stepsDown ? 'became follower' : undefined)
}

function messageWords(message: RaftMessage, cause: TraceEvent | undefined): string | undefined {
  switch (message.type) {
    case 'RequestVote':
    case 'PreVote':
      return message.type
    case 'RequestVoteReply':
      return message.granted ? 'vote granted' : 'vote refused'
    case 'PreVoteReply':
      return message.granted ? 'would vote' : 'would not vote'
    case 'AppendEntries':
      return message.entries.length > 0 ? message.type : undefined
    case 'AppendEntriesReply':
      if (!message.success) return 'append refused'
      return cause?.wrote === true ? `stored up to ${message.matchIndex}` : undefined
    case 'ClientRequest': {
      const { action, key } = message.command as DictionaryCommand
      return `request ${action} ${key}`
    }
    case 'ClientReply':
      return message.status === 'ok' ? 'reply' : message.status
    default:
      return undefined
  }
}
