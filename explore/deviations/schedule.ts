import type { Fault } from '../../sim/faults/faults.ts'

/** A fault whose end a run may still choose. */
export interface OpenFault {
  /** The fault's index in its schedule. */
  readonly index: number
  /** When the fault began, or when its message would have arrived. */
  readonly sinceUs: number
  /** The latest end that the fault model allows. */
  readonly latestEndUs: number
  /** True for a late message that cannot be lost, so that every run must deliver it. */
  readonly mustEnd: boolean
}

/** The decisions of a run up to some time. From there on, the run follows the natural schedule. */
export interface Schedule {
  readonly faults: readonly Fault[]
  readonly open: readonly OpenFault[]
  /** When each of the first operations begins. */
  readonly startsUs: readonly number[]
  readonly deviations: number
  /** The time of the last decision. Later decisions come after it, so that no run is reached twice. */
  readonly decidedUntilUs: number
}

export function naturalSchedule(decidedUntilUs: number): Schedule {
  return { faults: [], open: [], startsUs: [], deviations: 0, decidedUntilUs }
}

export function withFault(schedule: Schedule, fault: Fault, atUs: number, open?: Omit<OpenFault, 'index'>): Schedule {
  const index = schedule.faults.length
  return {
    faults: [...schedule.faults, fault],
    open: open === undefined ? schedule.open : [...schedule.open, { index, ...open }],
    startsUs: schedule.startsUs,
    deviations: schedule.deviations + 1,
    decidedUntilUs: atUs,
  }
}

export function withStart(schedule: Schedule, atUs: number): Schedule {
  return { ...schedule, startsUs: [...schedule.startsUs, atUs], decidedUntilUs: atUs }
}

/** Ends a partition or a pause, or delivers a late message. */
export function withEnd(schedule: Schedule, ending: OpenFault, atUs: number): Schedule {
  const lastsMs = (atUs - ending.sinceUs) / 1000
  return {
    ...schedule,
    faults: schedule.faults.map((fault, index) => (index === ending.index ? lasting(fault, lastsMs) : fault)),
    open: schedule.open.filter((one) => one !== ending),
    decidedUntilUs: atUs,
  }
}

function lasting(fault: Fault, forMs: number): Fault {
  if (!('message' in fault)) return { ...fault, forMs } as Fault
  const { id, atMs, message } = fault
  return { kind: 'slow-message', id, atMs, message, byMs: forMs }
}
