/** What the plan of a deployed run and its actors must agree on. */
import type { FaultKind } from '../../../sim/faults/faults.ts'
import type { ScenarioInput } from '../../scenario/scenario.ts'

/** Each is announced on the host that it concerns. */
export const DEPLOYED_MOMENTS = {
  start: 'a node started',
  command: 'a command started',
  success: 'a command succeeded',
  /** Any request but a GET. */
  request: 'a request was sent',
} as const

/** The sweeps of machines cover the faults of single messages far more cheaply. */
export const DEPLOYED_FAULT_KINDS = [
  'kill',
  'power-loss',
  'crash-in-output',
  'deploy',
  'pause',
  'disk-error',
  'disk-full',
  'slow-sync',
  'partition',
  'one-way-partition',
  'stream-reset',
  'delay',
  'dns-failure',
  'clock-jump',
] as const satisfies readonly FaultKind[]

/** A long run has room for an outage that outlasts the deployed timeouts. It costs more, so most runs are short. */
export function lengthFactorOf(choose: ScenarioInput['choose']): number {
  return choose('length', [1, 1, 1, 3])
}
