import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { AnySystem } from '../system/system.ts'
import { readOpenNode, readParameters } from '../configuration.ts'
import type { Layout } from '../layout.ts'
import type { SetUpOptions } from './set-up.ts'

export interface OpenSetUp {
  readonly tokens?: number
  readonly replicas?: number
}

/** Converts `--tokens` and `--replicas` to setup options. */
export function openSetUp(
  system: AnySystem,
  { tokens, replicas }: OpenSetUp,
): Pick<SetUpOptions, 'tokens' | 'parameters'> {
  if (system.membership === 'fixed') return {}
  return { tokens, ...(replicas === undefined ? {} : { parameters: system.replicated(replicas) }) }
}

/** Throws if `--tokens` or `--replicas` differ from the existing setup. */
export function refuseOtherSetUp(
  layout: Layout,
  system: AnySystem,
  servers: readonly NodeId[],
  options: OpenSetUp,
): void {
  if (system.membership === 'fixed') return
  const tokens = new Set(servers.map((id) => readOpenNode(layout, system, id).tokens))
  const replicas = system.replicasOf(readParameters(layout, system))
  const isOther =
    (options.tokens !== undefined && [...tokens].some((own) => own !== options.tokens)) ||
    (options.replicas !== undefined && replicas !== options.replicas)
  if (!isOther) return
  throw new UsageError(
    'set-up-otherwise',
    `${layout.directory} is set up with ${[...tokens].join(', ')} tokens per node and ${replicas} replicas. Omit --tokens and --replicas, or use another --directory.`,
  )
}
