import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { findPipeline } from '../../systems/pipelines.ts'

// oxlint-disable-next-line typescript/no-explicit-any -- each command declares the type of its options, and is loaded later
type ParsedOptions = any

/** The commands that run a system as real processes. Each loads its code on demand, and resolves to its exit code. */
export interface Implementation {
  readonly setup: (options: ParsedOptions) => Promise<number>
  readonly up: (options: ParsedOptions) => Promise<number>
  readonly node: (id: string | undefined, options: ParsedOptions) => Promise<number>
  /** @param hasName whether `--name` was given, and is not just its default */
  readonly client: (words: readonly string[], options: ParsedOptions, hasName: boolean) => Promise<number>
}

export function implementationOf(name: string): Implementation {
  const pipeline = findPipeline(name)
  return pipeline === undefined ? ofCluster(name) : ofPipeline(pipeline)
}

function ofCluster(name: string): Implementation {
  return {
    setup: async (options) => (await import('../cluster/setup.ts')).setupCommand(name, options),
    up: async (options) => (await import('../cluster/up.ts')).upCommand(name, options),
    node: async (id, options) => (await import('../cluster/node.ts')).nodeCommand(name, id, options),
    client: async (words, options, hasName) =>
      (await import('../cluster/client.ts')).clientCommand(name, words, { ...options, hasName }),
  }
}

function ofPipeline(pipeline: PipelineEntry): Implementation {
  return {
    setup: async (options) => (await import('../pipeline/set-up.ts')).pipelineSetupCommand(pipeline, options),
    up: async (options) => (await import('../pipeline/up.ts')).pipelineUpCommand(pipeline, options),
    node: async (id, options) => (await import('../pipeline/node.ts')).pipelineNodeCommand(pipeline, id, options),
    client: async (words, options) =>
      (await import('../pipeline/client.ts')).pipelineClientCommand(pipeline, words, options),
  }
}
