/** Assigns the stages of a pipeline to worker processes. */
import type { Pipeline, Stage } from '../../nodes/pipeline/declaration/pipeline.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PipelineSystem } from './pipeline-system.ts'

export const WORKER_KINDS = ['filter', 'join', 'aggregate'] as const
export const MAX_WORKERS = 64

type DedicatedKind = (typeof WORKER_KINDS)[number]
/** A plain `worker` runs the stages that have no dedicated workers. */
type WorkerKind = DedicatedKind | 'worker'

/** The number of dedicated workers of each kind. */
export type Scale = Partial<Record<DedicatedKind, number>>

export interface WorkerCounts {
  readonly workers: number
  readonly scale?: Scale | undefined
}

interface WorkerProcess {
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
export function scaledPipeline(system: PipelineSystem, { workers, scale = {} }: WorkerCounts): Pipeline {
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

/** Parses the value of `--scale`. */
export function parseScale(text: string): Scale {
  const scale: Scale = {}
  if (text === 'none') return scale
  for (const item of text.split(',')) {
    const [, name, digits] = /^(\w+)=(\d+)$/.exec(item.trim()) ?? []
    const kind = WORKER_KINDS.find((known) => known === name)
    const count = Number(digits)
    if (name === 'group')
      throw new UsageError(
        'bad-option',
        `--scale ${text}: each batch is grouped in the process that has filtered or joined it. Scale filter or join instead.`,
      )
    if (kind === undefined || kind in scale || count < 1 || count > MAX_WORKERS)
      throw new UsageError(
        'bad-option',
        `--scale ${text}: expected a list such as filter=3,join=1. The kinds are ${WORKER_KINDS.join(', ')}, each once and with 1 to ${MAX_WORKERS} workers.`,
      )
    scale[kind] = count
  }
  return scale
}

export function formatScale(scale: Scale = {}): string {
  const items = WORKER_KINDS.filter((kind) => kind in scale).map((kind) => `${kind}=${scale[kind]}`)
  return items.length === 0 ? 'none' : items.join(',')
}
