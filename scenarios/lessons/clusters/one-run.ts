import type { RunPlan } from '../../../explore/result.ts'
import type { PlannedOperation, Scenario } from '../../../explore/scenario/scenario.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

/** The options that all lesson runs share. */
export interface LessonRun<Input> {
  readonly name: string
  readonly about: string
  readonly servers: number
  readonly clients: number
  /** The workload. Client indexes start at 0. */
  readonly operations: readonly { readonly client: number; readonly atMs: number; readonly input: Input }[]
  readonly faults: readonly Fault[]
  readonly calmAtMs: number
  readonly durationMs: number
  /** The seed for the machines' random numbers. Default: 1. */
  readonly luck?: number
}

/** Constant latency makes the run easy to follow. */
const LATENCY_MS = 5
const SYNC_MS = 1

/** `n1`, `n2` … */
export function names(letter: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, place) => `${letter}${place + 1}`)
}

/** Builds a scenario with a single fixed plan. */
export function oneRun<Input>(
  run: LessonRun<Input>,
  /** The variant that the lesson starts with. */
  variant: string,
  { topology, properties }: Pick<Scenario, 'topology' | 'properties'>,
): { readonly scenario: Scenario; readonly plan: RunPlan } {
  const { name, about, faults, calmAtMs, durationMs, luck = 1 } = run
  const operations = run.operations.map(({ client, atMs, input }, id): PlannedOperation => {
    return { id, client, atMs, input: input as PlainData }
  })
  const network = { latencyMs: [LATENCY_MS, LATENCY_MS], loss: 0, duplication: 0 } as const
  const size = { nodes: run.servers, clients: run.clients, operations: operations.length, durationMs }
  const scenario: Scenario = {
    name,
    about,
    defaults: size,
    network,
    calmAt: calmAtMs / durationMs,
    workload: () => [],
    topology,
    faults: { kinds: [] },
    properties,
    evidence: 0,
  }
  const plan: RunPlan = {
    scenario: name,
    seed: 1,
    luck,
    settings: { ...size, bug: variant },
    network,
    syncMs: [SYNC_MS, SYNC_MS],
    faults,
    operations,
    calmAtMs,
    endMs: durationMs,
  }
  return { scenario, plan }
}
