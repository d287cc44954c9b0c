import { SYSTEM_NAMES } from '../../systems/index.ts'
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

/** A name that is not bundled can only be that of a user's scenario. */
export function implementationOf(name: string): Implementation {
  const pipeline = findPipeline(name)
  if (pipeline !== undefined) return ofPipeline(pipeline)
  return SYSTEM_NAMES.includes(name) ? ofCluster(name) : ofScenario(name)
}

function ofCluster(name: string): Implementation {
  return {
    setup: async (options) => (await import('../cluster/setup.ts')).setupCommand(name, options),
    up: async (options) => (await import('../cluster/up.ts')).upCommand(name, options),
    node: async (id, options) => (await import('../cluster/node.ts')).nodeCommand(name, id, options),
    client: async (words, options) => (await import('../cluster/client.ts')).clientCommand(name, words, options),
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

function ofScenario(name: string): Implementation {
  return {
    // A scenario has no setup. That of a cluster refuses the name, and lists the bundled systems.
    setup: ofCluster(name).setup,
    up: async (options) => (await import('../cluster/scenario/up.ts')).scenarioUpCommand(name, options),
    node: async (id, options) => (await import('../cluster/scenario/node.ts')).scenarioNodeCommand(name, id, options),
    client: async (words, options, hasName) => {
      const { scenarioClientCommand } = await import('../cluster/scenario/client.ts')
      return scenarioClientCommand(name, words, { ...options, name: hasName ? options.name : undefined })
    },
  }
}
