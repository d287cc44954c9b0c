/** Checks that steady traffic does not cost a connection, as it does if each message postpones a heartbeat. */
import { seconds } from '../../explore/run/recovery.ts'
import type { PlannedOperation } from '../../explore/scenario/scenario.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import type { ActionRecord } from '../run/actions.ts'
import type { EndedConnection } from '../run/connection-log.ts'
import type { RunInput } from '../run/nodes.ts'
import type { RunState } from '../run/process.ts'
import type { Baseline } from './baseline.ts'
import type { Finding } from './finding.ts'
import { QuietRun } from './quiet-run.ts'

/** A comparison runs for this many times as long as the connection has lasted, because lifetimes have jitter. */
const TIMES_THE_LIFETIME = 2

/**
 * Applies to a run without faults in which one action keeps coming. The connection must survive both when nobody acts and when
 * the same actions come in one burst. Otherwise it has a lifetime, or an action ends it on purpose.
 */
export function findLostToTraffic(
  input: RunInput,
  state: RunState,
  world: World,
  baseline: Baseline,
): Finding | undefined {
  const { faults = [], seed } = world.options
  if (faults.length > 0 || world.effects.has('loss') || world.effects.has('duplication')) return undefined
  const timed = new Map(input.operations.filter(({ isFinal }) => isFinal !== true).map((one) => [one.id, one]))
  const listBefore = ({ atMs }: EndedConnection): readonly ActionRecord[] =>
    [...state.actions.values()].filter(({ startMs }) => startMs <= atMs)
  const lost = state.log.endedConnections.find((ended) => {
    const actions = listBefore(ended)
    return actions.every(({ id }) => timed.has(id)) && isSteady(actions, ended.atMs, baseline)
  })
  if (lost === undefined) return undefined
  const endsWith = (operations: readonly PlannedOperation[]): boolean => {
    const run = new QuietRun({ ...input, operations }, { seed })
    const isComplete = run.use(() => run.runTo(TIMES_THE_LIFETIME * lost.atMs))
    const isAlike = ({ role, route }: EndedConnection): boolean => role === lost.role && route === lost.route
    return !isComplete || run.state.log.endedConnections.some(isAlike)
  }
  const before = listBefore(lost).map(({ id }) => timed.get(id)!)
  // The last action keeps its time, in case what it does depends on the clock.
  const inBurst = before.map((one) => (one === before.at(-1) ? one : { ...one, atMs: before[0]!.atMs }))
  if (endsWith([]) || endsWith(inBurst)) return undefined
  return {
    shape: 'loses a connection to traffic',
    kind: `${lost.role}, loses a connection to traffic`,
    summary: `${lost.node} loses its connection (${lost.route}) at ${seconds(lost.atMs)} without any fault, while actions keep coming`,
    nodes: [lost.node],
    because: [
      'It keeps that connection when no node acts, and when the same actions come in one burst.',
      'Look for a heartbeat that each message postpones, or a timeout that only a heartbeat resets.',
    ],
  }
}

/** Traffic can postpone a timer only if it outlasts the usual burst of actions, and has no gap as long as the timer. */
function isSteady(actions: readonly ActionRecord[], endMs: Millis, { longestTimerMs, activeMs }: Baseline): boolean {
  const timesMs = actions.map(({ startMs }) => startMs)
  if (timesMs.length < 2 || timesMs.at(-1)! - timesMs[0]! <= activeMs) return false
  const isOneAction = actions.every(({ role, action }) => role === actions[0]!.role && action === actions[0]!.action)
  return isOneAction && timesMs.every((atMs, index) => (timesMs[index + 1] ?? endMs) - atMs < longestTimerMs)
}
