/** The text of `--scale`. */
import {
  MAX_WORKERS,
  isWorkerKind,
  keysOfScale,
  type Scale,
  stagesOf,
  WORKER_KINDS,
} from '../../nodes/deployments/workers.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PipelineSystem } from './pipeline-system.ts'

/** Parses the value of `--scale`. A stage may also be spelled as its workers are named, with hyphens. */
export function parseScale(text: string): Scale {
  const counts = new Map<string, number>()
  if (text === 'none') return {}
  for (const item of text.split(',')) {
    const [, name, digits] = /^(\w+)=(\d+)$/.exec(item.trim().replaceAll('-', '_')) ?? []
    const count = Number(digits)
    if (name === undefined || counts.has(name) || count < 1 || count > MAX_WORKERS)
      throw new UsageError(
        'bad-option',
        `--scale ${text}: expected a list such as filter=3,join=1, with each kind or stage once and 1 to ${MAX_WORKERS} workers for it.`,
      )
    counts.set(name, count)
  }
  return Object.fromEntries(counts)
}

/** Throws if the scale has workers that would run no stage of this pipeline. */
export function checkScale(system: PipelineSystem, scale: Scale): void {
  const pipeline = system.pipeline(1)
  const unknown = keysOfScale(scale).find((key) => !isWorkerKind(key) && !Object.hasOwn(pipeline.stages, key))
  const idleKind = WORKER_KINDS.find((kind) => kind in scale && stagesOf(pipeline, scale, kind).length === 0)
  const refuse = (reason: string): never => {
    const stages = Object.keys(pipeline.stages).join(', ')
    throw new UsageError('bad-option', `--scale ${formatScale(scale)}: ${reason} The stages are ${stages}.`)
  }
  if (unknown === 'group')
    refuse(
      'each batch is grouped in the process that has filtered or joined it. Scale filter or join instead, or name a stage.',
    )
  if (unknown !== undefined) refuse(`${system.name} has no stage ${unknown}. The kinds are ${WORKER_KINDS.join(', ')}.`)
  if (idleKind !== undefined)
    refuse(`each ${idleKind} runs inside another stage or has workers of its own. Remove ${idleKind}, or name a stage.`)
}

export function formatScale(scale: Scale = {}): string {
  const items = keysOfScale(scale).map((key) => `${key}=${scale[key]}`)
  return items.length === 0 ? 'none' : items.join(',')
}
