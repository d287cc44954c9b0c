/** Finds the nodes that never start even without faults, so that no run has to restart them until its end. */
import { withoutNames } from '../../explore/run/fingerprint.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import type { RunState } from '../run/process.ts'
import { listWords } from './message-words.ts'

/** The error with which a start fails without faults, by role or service, and without its numbers. */
export type FailingStarts = ReadonlyMap<string, string>

/** A node that has failed this often in a row has not just lost a race with its server. */
const QUICK_RESTARTS = 10
/** Each later restart waits for this share of the time so far, so that about twenty more cover two minutes. */
const BACK_OFF_SHARE = 0.25
/** A service that exits within this time has not started. */
const SERVICE_START_MS = 15_000
const SHOWN_OUTPUT_LINES = 3

interface Attempts {
  readonly incarnation: number
  readonly startedAtMs: Millis
  /** The failures in a row, including that of this incarnation. */
  failures: number
  error: string | undefined
  hasEnded: boolean
}

/** Follows the starts of a run without faults, and slows down the restarts of a node that keeps failing. */
export class StartLog {
  private readonly attempts = new Map<SimulatedNode, Attempts>()

  /** Call this after each event of a node. */
  handled(node: SimulatedNode, state: RunState, world: World): void {
    const { nowMs } = world
    let latest = this.attempts.get(node)
    if (latest?.incarnation !== node.incarnation) {
      const { failures = 0, error } = latest ?? {}
      latest = { incarnation: node.incarnation, startedAtMs: nowMs, failures, error, hasEnded: false }
      this.attempts.set(node, latest)
    }
    if (node.up || latest.hasEnded) return
    const error = this.isStarting(node, state, nowMs) ? findStartError(node, state, world) : undefined
    Object.assign(latest, { error, failures: error === undefined ? 0 : latest.failures + 1, hasEnded: true })
    node.restartAfterMs = latest.failures >= QUICK_RESTARTS ? BACK_OFF_SHARE * nowMs : undefined
  }

  /** The nodes whose start has failed the run, or keeps failing. */
  listFailing(state: RunState, { nowMs, findings }: World): FailingStarts {
    const failing = new Map<string, string>()
    for (const [node, { error, failures, hasEnded }] of this.attempts) {
      if (error === undefined || !(hasEnded || this.isStarting(node, state, nowMs))) continue
      const isFinal = findings.length > 0 ? findings[0]!.node === node.id : failures >= QUICK_RESTARTS
      if (isFinal) failing.set(node.role, withoutNames(error))
    }
    return failing
  }

  private isStarting(node: SimulatedNode, { processes }: RunState, nowMs: Millis): boolean {
    const process = processes.get(node.id)
    return process === undefined ? nowMs - this.attempts.get(node)!.startedAtMs < SERVICE_START_MS : !process.hasStarted
  }
}

/** Fails the run if this node has just stopped with the error that it always has without faults. */
export function reportFailingStart(node: SimulatedNode, failing: FailingStarts, state: RunState, world: World): void {
  if (node.up || node.ended || !failing.has(node.role)) return
  const error = findStartError(node, state, world)
  if (error === undefined || withoutNames(error) !== failing.get(node.role)) return
  const output = state.processes.has(node.id) ? [] : node.output.slice(-SHOWN_OUTPUT_LINES)
  const because = ['It never starts in a run without any fault either.', ...output.map((line) => `It printed: ${line}`)]
  const shape = `start of ${node.role} fails`
  const details = { place: undefined, shape, kind: `${shape}: ${listWords(error).join(' ')}`, because }
  world.finding('nodes start and actions finish', `start failed: ${error}`, node, undefined, details)
}

/** Why a node that is down has failed to start. For a service, that is the reason for its exit. */
function findStartError(node: SimulatedNode, { processes }: RunState, world: World): string | undefined {
  const stop = world.processes.stops.at(-1)
  if (stop?.node !== node || stop.incarnation !== node.incarnation) return undefined
  const process = processes.get(node.id)
  return process === undefined ? stop.reason : process.startError
}
