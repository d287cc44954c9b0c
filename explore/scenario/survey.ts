import type { StepAim } from '../../sim/faults/step-aims.ts'
import type { Millis } from '../../sim/machine/machine.ts'

/** The steps that one role takes at one place in its code. */
export interface StepKind {
  readonly aim: Pick<StepAim, 'type' | 'name' | 'site' | 'peerRole'> & { readonly role: string }
  /** What carries the step, unless it is local or a datagram. A `socket` is a WebSocket or a stream of events. */
  readonly carrier?: 'http' | 'socket' | 'mesh' | 'other' | undefined
  /** Whether its node has opened the connection. */
  readonly isFromClient: boolean
  /** When its steps came, up to the first few after the last action. */
  readonly timesMs: readonly Millis[]
  /** The actions that its steps came next after. Empty if the kind does not recur with actions. */
  readonly actions: readonly { readonly role: string; readonly action: string }[]
  /** The longest time for which its next step was awaited, after an action or an earlier step. */
  readonly lagMs: Millis
}

/** The options of a scenario that turn on further faults. */
export type DeploymentOption = 'gateway' | 'maxSilenceMs'

/** What a run of async nodes without faults has shown. Their faults are planned from it. */
export interface Survey {
  /** In the order of their first steps. */
  readonly kinds: readonly StepKind[]
  /** The lengths of the nodes' timers that an ordinary fault may outlast. */
  readonly timeoutsMs: readonly Millis[]
  /** The lengths of long outages, shortest first. Empty if they are turned off. */
  readonly outagesMs: readonly Millis[]
  /** The lengths of the periods in which no user acts. */
  readonly idlePeriodsMs: readonly Millis[]
  /** The longest time through which all nodes can run at an acceptable cost. */
  readonly affordableMs: Millis
}

/** How often one kind of step has met a fault. */
export interface StepCoverage {
  /** For example `customer: POST /orders (client.ts:16)`. */
  readonly name: string
  /** False for a write to storage, and for the use of a browser's locks or channels. */
  readonly isTraffic: boolean
  /** The number of runs in which such a step met a fault. */
  readonly runsWithFault: number
}

/** What one run has tried. */
export interface RunCoverage {
  readonly steps: readonly StepCoverage[]
  /** The options that would affect these steps, and that the scenario does not set. */
  readonly unsetOptions: readonly DeploymentOption[]
}
