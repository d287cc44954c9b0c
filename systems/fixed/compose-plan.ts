import { apiTokenOf } from '../cluster/api-token.ts'
import { readParameters } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import type { ComposePlan, PetrelService } from '../cluster/system/containers.ts'
import type { Addresses } from '../cluster/system/options.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { CLIENT_PORT, nodeService } from '../compose/nodes.ts'
import { readServer } from './server-file.ts'

/** One container for each node. Those that serve HTTP are published, in their order, at the first addresses on the host. */
export function fixedComposePlan(layout: Layout, system: DeployedSystem, onHost: Addresses): ComposePlan {
  const { name, panels, definition, source } = system
  const unpublished = Object.values(onHost)
  const parameters: unknown = readParameters(layout, system)
  const secrets = Object.values(definition.outside ?? {}).flatMap((of) => Object.values(of(parameters).secrets ?? {}))
  // A name without a value takes it from the shell or from .env, so no secret is written here.
  const attributes = secrets.length > 0 ? { environment: [...new Set(secrets)] } : {}
  const services = Object.keys(onHost).map((node): PetrelService => {
    if (readServer(layout, system, node).http === undefined) return { ...nodeService(name, node, [node]), attributes }
    const published = { address: unpublished.shift()!, containerPort: CLIENT_PORT }
    return { ...nodeService(name, node, [node, '--allowed-hosts', node]), attributes, published }
  })
  // The token must exist on the host, where clients of the API read it.
  if (services.some(({ published }) => published !== undefined)) apiTokenOf(layout)
  return { system: name, panels, services, ...(source && { applicationFile: source.file }) }
}
