import { rolesOf } from '../../nodes/system/system-node.ts'
import type { System } from '../../nodes/system/system.ts'
import type { Panel } from '../cluster/system/containers.ts'

/** A chart for each gauge. Roles that depend on the parameters have none, because a dashboard is written without them. */
export function panelsOfGauges(definition: System): readonly Panel[] {
  const roles = typeof definition.roles === 'function' ? [] : Object.values(rolesOf(definition, undefined))
  return roles.flatMap(({ gauges = {} }) => Object.entries(gauges).map(([query, { help }]) => ({ title: help, query })))
}
