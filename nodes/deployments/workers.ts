/** Assigns the stages of a pipeline to worker processes. */
import type { Pipeline, Stage } from '../pipeline/declaration/pipeline.ts'
import type { NodeId } from '../../sim/machine/machine.ts'

export const MAX_WORKERS = 64
export const WORKER_KINDS = ['filter', 'join', 'aggregate'] as const

type DedicatedKind = (typeof WORKER_KINDS)[number]
/** The kind of worker that runs the stages without dedicated workers. */
export const PLAIN_WORKER = 'worker'

/** The number of dedicated workers, by kind of stage or by a stage's name. A stage that is named leaves its kind. */
export type Scale = Readonly<Record<string, number>>

export interface WorkerCounts {
  readonly workers: number
  readonly scale?: Scale | undefined
}

export interface ScalablePipeline {
  readonly pipeline: (instances: number) => Pipeline
}

export interface WorkerProcess {
  readonly id: NodeId
  /** A key of the scale, or {@link PLAIN_WORKER}. */
  readonly kind: string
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

export function isWorkerKind(name: string): name is DedicatedKind {
  return WORKER_KINDS.some((kind) => kind === name)
}

/** The keys of a scale, in an order that does not depend on how it was written. */
export function keysOfScale(scale: Scale): readonly string[] {
  const stages = Object.keys(scale).filter((name) => !isWorkerKind(name))
  return [...WORKER_KINDS.filter((kind) => kind in scale), ...stages.sort()]
}

export function workersOf({ workers, scale = {} }: WorkerCounts): readonly WorkerProcess[] {
  const ofKind = (kind: string, length: number): WorkerProcess[] => {
    // In containers an id is also a host name, which cannot contain an underscore.
    const prefix = kind.replaceAll('_', '-')
    return Array.from({ length }, (_, instance) => ({ id: `${prefix}-${instance + 1}`, kind, instance }))
  }
  return [...ofKind(PLAIN_WORKER, workers), ...keysOfScale(scale).flatMap((kind) => ofKind(kind, scale[kind]!))]
}

/** Partitions each large stage across the workers that run it. A stage that the scale names is partitioned in any case. */
export function scaledPipeline(system: ScalablePipeline, { workers, scale = {} }: WorkerCounts): Pipeline {
  const pipeline = system.pipeline(workers)
  const stages = Object.entries(pipeline.stages).map(([name, stage]) => {
    if (Object.hasOwn(scale, name)) return [name, { ...stage, instances: scale[name] }]
    const dedicated = scale[KINDS_BY_STAGE[stage.kind]]
    return [name, dedicated === undefined ? stage : system.pipeline(dedicated).stages[name]!]
  })
  return { ...pipeline, stages: Object.fromEntries(stages) }
}

/** The names of the stages whose queues a kind of worker consumes. A stateless stage without instances has no queue. */
export function stagesOf({ stages }: Pipeline, scale: Scale, kind: string): readonly string[] {
  return Object.keys(stages).filter((name) => {
    if (Object.hasOwn(scale, name)) return kind === name
    const stage = stages[name]!
    const dedicated = KINDS_BY_STAGE[stage.kind]
    const hasQueue = dedicated !== 'filter' || stage.instances !== undefined
    return hasQueue && kind === (scale[dedicated] === undefined ? PLAIN_WORKER : dedicated)
  })
}
