/** Assigns the stages of a pipeline to worker processes. */
import type { Pipeline, Stage } from '../pipeline/declaration/pipeline.ts'
import type { NodeId } from '../../sim/machine/machine.ts'

export const WORKER_KINDS = ['filter', 'join', 'aggregate'] as const

type DedicatedKind = (typeof WORKER_KINDS)[number]
/** A plain `worker` runs the stages that have no dedicated workers. */
type WorkerKind = DedicatedKind | 'worker'

/** The number of dedicated workers of each kind. */
export type Scale = Partial<Record<DedicatedKind, number>>

export interface WorkerCounts {
  readonly workers: number
  readonly scale?: Scale | undefined
}

export interface ScalablePipeline {
  readonly pipeline: (instances: number) => Pipeline
}

export interface WorkerProcess {
  readonly id: NodeId
  readonly kind: WorkerKind
  /** Counted from 0 within its kind. */
  readonly instance: number
}

const KINDS_BY_STAGE: Readonly<Record<Stage['kind'], DedicatedKind>> = {
  filter: 'filter',
  group: 'filter',
  join: 'join',
  aggregate: 'aggregate',
  top: 'aggregate',
}

export function workersOf({ workers, scale = {} }: WorkerCounts): readonly WorkerProcess[] {
  const ofKind = (kind: WorkerKind, length = 0): WorkerProcess[] =>
    Array.from({ length }, (_, instance) => ({ id: `${kind}-${instance + 1}`, kind, instance }))
  return [...ofKind('worker', workers), ...WORKER_KINDS.flatMap((kind) => ofKind(kind, scale[kind]))]
}

/** Partitions each large stage across the workers that run it. */
export function scaledPipeline(system: ScalablePipeline, { workers, scale = {} }: WorkerCounts): Pipeline {
  const pipeline = system.pipeline(workers)
  const stages = Object.entries(pipeline.stages).map(([name, stage]) => {
    const dedicated = scale[KINDS_BY_STAGE[stage.kind]]
    return [name, dedicated === undefined ? stage : system.pipeline(dedicated).stages[name]!]
  })
  return { ...pipeline, stages: Object.fromEntries(stages) }
}

/** The names of the stages whose queues a kind of worker consumes. A stateless stage without instances has no queue. */
export function stagesOf({ stages }: Pipeline, scale: Scale | undefined, kind: WorkerKind): readonly string[] {
  return Object.keys(stages).filter((name) => {
    const stage = stages[name]!
    const dedicated = KINDS_BY_STAGE[stage.kind]
    const hasQueue = dedicated !== 'filter' || stage.instances !== undefined
    return hasQueue && kind === (scale?.[dedicated] === undefined ? 'worker' : dedicated)
  })
}
