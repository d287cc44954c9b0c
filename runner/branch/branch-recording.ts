import type { Scenario, Settings } from '../../explore/scenario/scenario.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { readRecording, type RecordedIncarnation } from '../../runtime/recording/read-recording.ts'
import {
  otherCodeOf,
  type RecordedByOther,
  type RecordingDivergence,
  type ReplayRecordingOptions,
} from '../../runtime/recording/replay/replay-recording.ts'
import { eventsBefore, type BranchPoint } from './branch-point.ts'
import { branchScenario } from './branch-scenario.ts'
import { castingOf, type Casting } from './casting.ts'
import { consistentCut, type Cut } from './cut.ts'
import { momentAt } from './moment.ts'
import { findRequesters } from './outside-calls.ts'
import { surveyOf, type Survey } from './survey.ts'

export interface BranchRecordingOptions extends Pick<ReplayRecordingOptions, 'codeOf' | 'codeFile'> {
  /** The scenario, or a function from the recorded system's name to it. Its node names must match the recording. */
  readonly scenario: Scenario | ((system: string) => Scenario)
  /** Where to branch. */
  readonly at: BranchPoint
  /** Overrides for the scenario's default settings. */
  readonly settings?: Partial<Settings>
}

/** A recording that is ready to continue in simulation. */
export interface RecordingBranch extends Casting {
  /** A scenario that starts from the recorded state. Run and shrink it like any other. */
  readonly scenario: Scenario
  readonly cut: Cut
  /** The number of the last event before the branch, and how many the recording has. */
  readonly event: number
  readonly events: number
  /** Set if different code made the recording. The current code behaved identically up to the branch. */
  readonly otherCode?: RecordedByOther | undefined
}

/** Thrown when the replay differs from the recording before it reaches the branch point. */
export class RecordingDiverged extends Error {
  override readonly name = 'RecordingDiverged'
  readonly divergence: RecordingDivergence

  constructor(divergence: RecordingDivergence) {
    const { number, event, self, handler, difference } = divergence
    super(`The recording diverges at event #${number} (event ${event} of ${self}, ${handler}): ${difference}.`)
    this.divergence = divergence
  }
}

/**
 * Replays a recording up to a consistent cut and returns a scenario that continues from there. State, timers, disks and
 * in-flight messages come from the recording. The network, faults, clocks, clients and fakes come from the scenario.
 *
 * @throws UsageError if the recording is damaged, does not contain the branch point, or does not match the scenario.
 * @throws {@link RecordingDiverged} if the replay diverges before the cut.
 */
export function branchRecording(directory: string, options: BranchRecordingOptions): RecordingBranch {
  const { codeOf, at, settings = {} } = options
  const incarnations = readRecording(directory)
  const { system } = incarnations[0]!.segments[0]!.head
  const scenario = typeof options.scenario === 'function' ? options.scenario(system) : options.scenario
  const survey = surveyOf(incarnations, codeOf)
  const event = pointIn(survey, at)
  const cut = consistentCut(survey, event)
  const casting = castingOf(scenario, momentAt(incarnations, codeOf, survey, cut), settings)
  return {
    ...casting,
    scenario: branchScenario(scenario, casting, {
      all: namesIn(incarnations, survey),
      requesters: findRequesters(survey),
    }),
    cut,
    event,
    events: survey.order.length,
    otherCode: otherCodeOf(incarnations, options.codeFile),
  }
}

/** Resolves the branch point, which must come before any divergence. */
function pointIn(survey: Survey, at: BranchPoint): number {
  const { divergence } = survey
  if (divergence === undefined) return eventsBefore(at, survey)
  if (at === 'end') throw new RecordingDiverged(divergence)
  try {
    return eventsBefore(at, survey)
  } catch {
    throw new RecordingDiverged(divergence)
  }
}

/** Returns the names of the recorded nodes and of all nodes that they exchanged messages with. */
function namesIn(incarnations: readonly RecordedIncarnation[], { logs }: Survey): ReadonlySet<NodeId> {
  const names = new Set(incarnations.map(({ self }) => self))
  for (const { sent, heard } of logs.values()) for (const { peer } of [...sent, ...heard]) names.add(peer)
  return names
}
