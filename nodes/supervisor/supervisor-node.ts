import type { Machine, NodeId } from '../../sim/machine/machine.ts'
import type { SupervisorMessage } from './messages.ts'

/**
 * Exposes a host's supervisor to remote machines. It forwards their requests, and notifies each of status changes in
 * the processes that it has asked about.
 *
 * @param supervisor The in-process service that manages the processes.
 * @param starts The processes to start immediately.
 * @param watchers The machines to notify of changes in every process, whether they have asked about it or not.
 */
export function supervisorNode(
  supervisor: NodeId,
  starts: readonly string[] = [],
  watchers: readonly NodeId[] = [],
): Machine<Map<string, Set<NodeId>>, SupervisorMessage> {
  return {
    start: (ctx) => {
      for (const name of starts) ctx.send(supervisor, { type: 'StartProcess', name })
      return new Map()
    },
    onMessage: (askers, ctx, from, message) => {
      const { name } = message
      if (message.type !== 'ProcessChanged') {
        askers.set(name, (askers.get(name) ?? new Set()).add(from))
        ctx.send(supervisor, message)
      } else if (from === supervisor) {
        const recipients = new Set([...(askers.get(name) ?? []), ...watchers])
        for (const recipient of recipients) ctx.send(recipient, message)
        if (message.status === 'unknown') askers.delete(name)
      }
    },
  }
}
