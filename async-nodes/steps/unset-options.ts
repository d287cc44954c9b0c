import type { DeploymentOption } from '../../explore/scenario/survey.ts'
import type { Definition } from '../definition.ts'
import type { NamedKind } from './kind-names.ts'

/** The options that would add faults to these kinds of step. `gateway: false` counts as set. */
export function listUnsetOptions(
  { gateway, maxSilenceMs, roles }: Definition,
  kinds: readonly NamedKind[],
): readonly DeploymentOption[] {
  const exposed = kinds.filter(({ carrier }) => carrier !== undefined && carrier !== 'mesh')
  const hasHttp = exposed.some(({ carrier }) => carrier !== 'other')
  const hasClient = exposed.some(({ isFromClient, aim }) => isFromClient && roles.some(({ name }) => name === aim.role))
  return [
    ...(hasHttp && gateway === undefined ? (['gateway'] as const) : []),
    ...(hasClient && maxSilenceMs === undefined ? (['maxSilenceMs'] as const) : []),
  ]
}
