import type { Millis } from '../../sim/machine/machine.ts'

/** A step that the actors of a deployed run announce on a host, so that faults can follow it. */
export interface DeployedMoment {
  readonly note: string
  /** About how often it comes in the fault phase. */
  readonly count: number
  /** How long its work lasts. */
  readonly withinMs: Millis
}

/** What planning needs to know about a scenario that runs the deployed program. */
export interface Deployed {
  /** The system's own moments, besides those of `DEPLOYED_MOMENTS`. */
  readonly moments: readonly DeployedMoment[]
}

/** The role of a host on which people run commands. */
export const DESK_ROLE = 'desk'
/** The role of a host that stays off until the operator needs it. */
export const SPARE_ROLE = 'spare'

export const OPERATOR = 'operator'
/** A planned operation whose input has this field is a task of the actor that it names. No user's operation has it. */
export const ACTOR_FIELD = '@actor'
