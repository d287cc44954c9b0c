import { always, type AlwaysProperty } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { MonitorMessage } from '../messages/messages.ts'
import type { ComputerState } from '../trial/computer.ts'
import type { Policy } from './decisions.ts'
import { computerState } from './looking.ts'

/** The process on each computer, and when it started by that computer's clock. */
type Processes = Map<NodeId, { readonly process: ComputerState['process']; readonly startedMs: Millis }>

/** Stop requests from the fault phase may still arrive for this long. */
const DRAIN_MS = 3_000
/** The network always loses some pings, so a correct monitor occasionally stops a healthy process. */
const MAX_MISTAKES = 2

export function healthyProcessesStay(policy: Policy): AlwaysProperty {
  const detectionMs = (policy.maxFailedAttempts - 1) * policy.checkIntervalMs
  return always<{ readonly processes: Processes; mistakes: number }>(
    'healthy processes are left running',
    ({ truth }, memory, changed) => {
      const { id } = changed
      const state = computerState(changed)
      const before = memory.processes.get(id)
      if (truth === undefined || state === undefined || before?.process === state.process) return undefined
      const nowMs = truth.clockMs(id)
      memory.processes.set(id, { process: state.process, startedMs: nowMs })
      const received = truth.received()
      const wasHealthy = before?.process?.hangs === false && nowMs - before.startedMs > detectionMs
      if (!wasHealthy || received?.message?.type !== 'StopProcess' || truth.recoveryMs() < DRAIN_MS) return undefined
      // On a network slower than the timeout, no monitor can tell a healthy process from a dead one.
      if (truth.maxRoundTripMs() > policy.pingTimeoutMs) return undefined
      return ++memory.mistakes > MAX_MISTAKES
        ? `${received.from} stopped the healthy ${id}: ${memory.mistakes} healthy processes were stopped after the faults had ended`
        : undefined
    },
    () => ({ processes: new Map(), mistakes: 0 }),
  )
}

/** A node reports its true uptime, on which monitors rely. A duplicated ping may have several correct replies. */
export const uptimeIsTrue: AlwaysProperty<{
  readonly processes: Processes
  readonly uptimesMs: Map<number, Millis[]>
}> = always(
  'health checks report the true uptime',
  ({ truth }, { processes, uptimesMs }, changed) => {
    const { id } = changed
    const running = computerState(changed)?.process
    if (truth === undefined || running === undefined) return undefined
    if (processes.get(id)?.process !== running) processes.set(id, { process: running, startedMs: truth.clockMs(id) })
    const received = truth.received()
    const message = received?.message as MonitorMessage | undefined
    if (message?.type === 'health/Ping') {
      const ping = message.message.id
      uptimesMs.set(ping, [...(uptimesMs.get(ping) ?? []), truth.clockMs(id) - processes.get(id)!.startedMs])
    }
    if (message?.type !== 'health/Ok') return undefined
    const { id: ping, upMs } = message.message
    const trueMs = uptimesMs.get(ping)
    return trueMs === undefined || trueMs.some((ms) => Math.abs(ms - upMs) < 1)
      ? undefined
      : `${received!.from} reported an uptime of ${Math.round(upMs)} ms after running for ${Math.round(trueMs[0]!)} ms`
  },
  () => ({ processes: new Map(), uptimesMs: new Map<number, Millis[]>() }),
)
