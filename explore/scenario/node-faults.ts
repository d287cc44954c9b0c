import type { FaultKind } from '../../sim/faults/faults.ts'
import { TAB_FAULT_KINDS } from '../../sim/faults/tab-faults.ts'

/** The fault kinds that target one node, and can therefore be restricted by role. */
export const NODE_FAULTS = [
  'kill',
  'power-loss',
  'crash-in-output',
  'crash-in-recovery',
  'pause',
  'slow-process',
  'slow-sync',
  'disk-error',
  'disk-full',
  'bit-rot',
  'truncated-file',
  'lost-file',
  'lost-sync',
  'misdirected-write',
  'clock-skew',
  'clock-drift',
  'clock-jump',
  'deploy',
  'dns-failure',
  'dead-connection',
  ...TAB_FAULT_KINDS,
] as const satisfies readonly FaultKind[]
