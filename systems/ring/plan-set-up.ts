import { UsageError } from '../../sim/validation/usage-error.ts'
import { readParameters } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import type { SetUpPlan } from '../cluster/system/membership.ts'
import type { Addresses, SetUpFlags } from '../cluster/system/options.ts'
import { usesTls } from '../cluster/tls.ts'
import { findMembersToKeep } from './compose-members.ts'
import { nodesHere } from './node-files.ts'
import { openSetUp } from './open-set-up.ts'
import type { OpenSystem } from './system.ts'
import { foldersToMount } from './watched-folder.ts'

export function planRingSetUp(layout: Layout, system: OpenSystem, flags: SetUpFlags, planned: Addresses): SetUpPlan {
  const keptMembers = flags.force === true ? findMembersToKeep(layout, system, planned) : undefined
  const onHost = keptMembers ?? planned
  const folders = foldersToMount(layout, system, flags, Object.keys(onHost).length)
  // The setup overwrites the files that tell.
  const keptTokens = describeKeptTokens(layout, system, flags)
  return {
    onHost,
    folders,
    options: openSetUp(system, flags),
    warnings: () => [
      ...keptTokens,
      ...describeKeptMembers(system, keptMembers),
      ...describeKeptReplicas(layout, system, flags),
    ],
  }
}

/** A node stores its positions on the ring at its first start. */
function describeKeptTokens(layout: Layout, plain: OpenSystem, { tokens, force }: SetUpFlags): readonly string[] {
  if (tokens === undefined || force !== true) return []
  try {
    const system: OpenSystem = usesTls(layout) ? { ...plain, scheme: 'https' } : plain
    if (nodesHere(layout, system).every((node) => node.tokens === tokens)) return []
    return ['--tokens has no effect on nodes that have already run. To change theirs, replace them.']
  } catch (error) {
    // A repeated setup is also the way to repair a damaged configuration.
    if (error instanceof UsageError) return []
    throw error
  }
}

function describeKeptMembers({ name }: OpenSystem, members: Addresses | undefined): readonly string[] {
  if (members === undefined) return []
  return [
    `The ring keeps its members ${Object.keys(members).join(', ')} and their ports, whatever --nodes and --base-port say. Change them with petrel client ${name} add or remove.`,
  ]
}

/** A repeated setup keeps the parameters, because nodes that differ in them do not form one ring. */
function describeKeptReplicas(layout: Layout, system: OpenSystem, { replicas }: SetUpFlags): readonly string[] {
  if (replicas === undefined) return []
  const kept = system.replicasOf(readParameters(layout, system))
  if (kept === replicas) return []
  return [`--replicas has no effect on this cluster, which keeps ${kept}. Restore a backup into another --directory.`]
}
