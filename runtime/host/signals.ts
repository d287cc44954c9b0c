import { wishes } from './wishes.ts'
import type { HostEnd } from './incarnation/host.ts'
import type { HostedMachine } from './host-machine.ts'

const SIGNALS = ['SIGTERM', 'SIGINT'] as const

/** Termination signal handlers that are installed before the node exists. */
export interface HeededSignals {
  /**
   * Stops the node gracefully on the first signal, even one received earlier, and kills it on the second. Resolves when
   * the node ends for any reason, after removing the handlers.
   */
  readonly stop: (node: HostedMachine) => Promise<HostEnd>
  /** Removes the handlers, if the node failed to start. */
  readonly release: () => void
}

/**
 * Starts handling SIGTERM and SIGINT. Call it before announcing that the node is up, or an immediate signal would kill
 * the process instead of stopping it gracefully.
 */
export function heedSignals(): HeededSignals {
  let node: HostedMachine | undefined
  let requests = 0
  const isNewRequest = wishes()
  const release = (): void => {
    for (const signal of SIGNALS) process.off(signal, onSignal)
  }
  const onSignal = (signal: NodeJS.Signals): void => {
    if (!isNewRequest()) return
    requests++
    if (node !== undefined) void (requests > 1 ? node.kill() : node.stop())
    else if (requests > 1) {
      release()
      process.kill(process.pid, signal)
      // PID 1 in a container ignores signals that have no handler.
      if (process.pid === 1) process.exit()
    }
  }
  for (const signal of SIGNALS) process.on(signal, onSignal)
  const stop = async (started: HostedMachine): Promise<HostEnd> => {
    node = started
    if (requests > 0) void node.stop()
    try {
      return await node.ended
    } finally {
      release()
    }
  }
  return { stop, release }
}

/** Stops a running node gracefully when the process receives a termination signal. */
export function stopOnSignals(node: HostedMachine): Promise<HostEnd> {
  return heedSignals().stop(node)
}
