import type { RunPlan } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import type { AnyMachine, Random } from '../../sim/machine/machine.ts'

/** An assignment for `petrel lab`: the default export of `lab.ts`, in a folder that also has a `skeleton` folder. */
export interface Lab {
  readonly title: string
  /** The file of a submission that the grader loads, such as `raft.ts`. */
  readonly entry: string
  readonly stages: readonly LabStage[]
}

/** A part of a lab. It earns all its points if every run passes, and none otherwise. */
export interface LabStage {
  /** The name in reports and for `--stage`. Use lowercase letters, digits and `-`. */
  readonly name: string
  readonly points: number
  /** The number of seeds to run. */
  readonly runs: number
  /**
   * Builds the test. Each of its `sometimes` properties must be reached in at least a tenth of the runs. The socket rules
   * apply only if it sets `real: { socketRules: true }`.
   */
  readonly scenario: (submission: Submission) => Scenario
  /** Adjusts the generated plan of each run, for example to script its faults. */
  readonly plan?: (plan: RunPlan, random: Random) => RunPlan
}

/** A student's code. */
export interface Submission {
  /**
   * Loads a private copy of the code, and calls the exported factory `name` with `setup`. Call it each time a node starts,
   * so that module variables are not shared between nodes and do not survive a crash.
   */
  machine(name: string, setup?: object): SubmittedMachine
}

/** A student's state machine. Its messages are copied, and its context has no access to the history. */
export interface SubmittedMachine extends AnyMachine {
  readonly onTimer: NonNullable<AnyMachine['onTimer']>
  /** Calls an additional handler that the lab requires, as `name(state, ctx, ...args)`. */
  call(name: string, state: unknown, ...args: unknown[]): unknown
}

/** Identifies a submission to a lab. */
export interface LabConfigOptions {
  /** The name of a bundled lab, or the path of a lab's folder. */
  readonly lab: string
  /** The path of the submission's entry file. */
  readonly program: string
  /** The URL that both paths are relative to: `import.meta.url`. */
  readonly base: string
}
