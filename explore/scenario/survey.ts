import type { StepAim } from '../../sim/faults/step-aims.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'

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
  /** The most peers to which one node has sent such a step at once, if that is more than one. */
  readonly fanOut?: number
}

/** What a run of async nodes without faults has shown. Their faults are planned from it. */
export interface Survey {
  /** In the order of their first steps. */
  readonly kinds: readonly StepKind[]
  /** The lengths of the nodes' timers that an ordinary fault may outlast. */
  readonly timeoutsMs: readonly Millis[]
  /** The lengths of long outages, shortest first. Empty if they are turned off. */
  readonly outagesMs: readonly Millis[]
  /** How many actions a busy run needs during the shortest long outage, so that no timer can fire between two. */
  readonly busyActions: number
  /** The lengths of the periods in which no user acts. */
  readonly idlePeriodsMs: readonly Millis[]
  /** The longest time through which all nodes can run at an acceptable cost. */
  readonly affordableMs: Millis
}

/** Each action has a seed for its own random choices, from 1 to this. */
export const MAX_ACTION_SEED = 0x4000_0000

/** A node that has actions. */
export interface Actor {
  readonly node: NodeId
  /** Its index among the scenario's clients. */
  readonly client: number
  readonly role: string
  /** In the order of their definition. */
  readonly actions: readonly string[]
}

/** What a planner needs in order to aim actions. */
export interface Acting {
  readonly actors: readonly Actor[]
  /** When all nodes have started, in the run without faults. */
  readonly readyMs: Millis
  /** How long an action may take before the next one of its node overlaps it. */
  readonly timeoutMs: Millis
}

/** One step of an observed run. */
export interface SeenStep {
  readonly kind: StepKind
  /** Equal for the steps that one role takes at one place in its code. */
  readonly place: string
  readonly node: NodeId
  /** The node that has opened the step's connection, or else the step's own. */
  readonly client: NodeId
  /** The role at the other end. */
  readonly server: string
  /** Whether it is the server's first message on its connection. */
  readonly isFirstReply: boolean
  readonly atMs: Millis
  /** A fault finds the step again if it waits from `fromMs` on, and lets `skip` steps of the kind pass. */
  readonly fromMs: Millis
  readonly skip: number
}

/** A timer that a node has set in an observed run. */
export interface SeenTimer extends Pick<SeenStep, 'place' | 'node' | 'atMs'> {
  readonly lengthMs: Millis
}

/** What a run has done that further faults and actions can be aimed at. Each list is in order of time. */
export interface Observations {
  readonly recoverySteps: readonly SeenStep[]
  /** The writes that another write of their node follows directly. */
  readonly writes: readonly SeenStep[]
  /** The timers that only faults lead to. */
  readonly timers: readonly SeenTimer[]
}

/** How often one kind of step has met a fault. */
export interface StepCoverage {
  /** For example `customer: POST /orders (client.ts:16)`. */
  readonly name: string
  /** False for a write to storage, and for the use of a browser's locks or channels. */
  readonly isTraffic: boolean
  /** Whether the nodes take it while they recover from a fault, as with a retry or a new handshake. */
  readonly isRecovery?: boolean | undefined
  /** The number of runs in which such a step met a fault. */
  readonly runsWithFault: number
}

/** What the user of a page with `explore` has reached in the walks without faults. */
export interface Exploration {
  /** The addresses without their ids, such as `/notes/:id`. */
  readonly screens: readonly string[]
  /** The writes that have succeeded, such as `POST /api/notes`. */
  readonly writes: readonly string[]
  /** The writes that never succeeded, each with its status. */
  readonly refusedWrites: readonly string[]
  /** The buttons that sent no write that succeeded, although their fields had been filled. */
  readonly unsentForms: readonly string[]
  readonly unusedControls: readonly string[]
}

/** What one run has tried. */
export interface RunCoverage {
  readonly steps: readonly StepCoverage[]
  readonly exploration?: Exploration
  /** 1 if the run of an explored page has a change, and could not be compared with its reference. */
  readonly missedFaults?: number
}
