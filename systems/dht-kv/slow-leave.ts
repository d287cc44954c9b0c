import type { DhtParameters } from '../../nodes/deployments/dht-kv.ts'
import { findUnreachable } from '../../nodes/dht-kv/health.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import { passiveService, type PeerService, type ServiceHost } from '../../runtime/host/services.ts'
import type { Log } from '../../runtime/log/log.ts'
import { describeSilent } from '../cluster/deadline.ts'

/** How often a leaving node looks for members that hold it up. */
const CHECK_LEAVE_EVERY_MS = 1_000

/** Tells the operator which members keep a node from leaving. */
export function slowLeaveWarnings(parameters: DhtParameters, log: Log): PeerService {
  let host: ServiceHost
  let timer: NodeJS.Timeout | undefined
  let lastSilent: string | undefined
  const explainSlowLeave = (): void => {
    const state = host.state() as DhtState | undefined
    const silent = state?.standing === 'leaving' ? describeSilent(findUnreachable(state, parameters)) : undefined
    if (silent !== undefined && silent !== lastSilent)
      log.warn(
        {},
        `Waiting to leave: ${silent}. Start the missing members, or remove them with petrel client dht-kv remove`,
      )
    lastSilent = silent
  }
  return {
    ...passiveService,
    start: async () => {
      timer = setInterval(explainSlowLeave, CHECK_LEAVE_EVERY_MS).unref()
    },
    stop: async () => clearInterval(timer),
    attach: (attached) => {
      host = attached
    },
  }
}
