import { eventually, type Property } from '../../../checks/property.ts'
import type { Pipeline } from '../../../nodes/pipeline/declaration/pipeline.ts'

/** Self-checks are off, because they would restart a session that has lost a batch and so hide the loss. */
export const LESSON_PIPELINE = {
  broker: 'broker',
  selfChecks: false,
  heartbeatMs: 1_000,
  backoffMs: [10, 300],
} as const
/** One batch at a time is easier to follow. */
export const LESSON_CLIENT = { gateway: 'gateway', window: 1, askEveryMs: 1_000 } as const

export const resultsArrive: Property = eventually('the client gets its results', (_view, history) =>
  history.some(({ outcome }) => outcome === 'ok') ? undefined : 'c1 has no results',
)

/** The part of a pipeline that computes one answer, and counts rejected rows as every pipeline must. */
export function onlyAnswer(pipeline: Pipeline, name: string): Pipeline {
  const answers = { [name]: pipeline.answers[name]!, refused: pipeline.answers['refused']! }
  const needed = new Set([answers[name]!.from])
  for (const stageName of needed) {
    const stage = pipeline.stages[stageName]
    if (stage !== undefined) needed.add(stage.from)
    if (stage?.kind === 'join') needed.add(stage.table)
  }
  return {
    ...pipeline,
    sources: pipeline.sources.filter((source) => needed.has(source.name)),
    stages: Object.fromEntries(Object.entries(pipeline.stages).filter(([stageName]) => needed.has(stageName))),
    answers,
  }
}
