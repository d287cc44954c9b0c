import type { SearchClientState } from '../../nodes/distrisearch/client/client.ts'
import type { SearchNodeState } from '../../nodes/distrisearch/state/state.ts'
import { counted } from '../../checks/plain.ts'

/** Describes any node of DistriSearch for the terminal viewer. The first line is the most important. */
export function searchNodeWords(state: unknown): readonly string[] {
  const node = state as SearchNodeState | SearchClientState
  if ('storage' in node) return serverWords(node)
  // A scenario may add other nodes, such as a dashboard.
  return 'current' in node ? clientWords(node) : []
}

function serverWords({ storage, files, control, searches, catchUp }: SearchNodeState): readonly string[] {
  const work = [
    ...(storage.standing === 'member' ? [] : [storage.standing === 'idle' ? 'not in the ring' : storage.standing]),
    ...(control.server?.role === 'leader' ? ['leader'] : []),
    ...(catchUp.isDone ? [] : ['catching up']),
    ...(searches.size === 0 ? [] : [counted(searches.size, 'search', 'searches')]),
  ]
  const indexed = `${counted(files.size, 'file')} indexed`
  return work.length === 0 ? [indexed] : [indexed, work.join(', ')]
}

/** The client that takes checkpoints has an operation too, but no searches. */
function clientWords({ current, lastSearch }: SearchClientState): readonly string[] {
  if (current !== null) return [`${current.input.action} pending`]
  if (lastSearch === undefined) return ['idle']
  return [`${counted(lastSearch.files, 'hit')}, ${lastSearch.isWhole ? 'complete' : 'INCOMPLETE'}`]
}
