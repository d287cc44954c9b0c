import type { FaultMenu } from '../explore/scenario/scenario.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import type { FaultKind } from '../sim/faults/faults.ts'
import { type Definition, listServers } from './definition.ts'
import { isTab } from './role-check.ts'
import { BROWSER_ROLE, USUAL_TAB_FAULT_KINDS } from '../sim/faults/tab-faults.ts'
import { GATEWAY_FAULT_KINDS } from '../sim/faults/connection-faults.ts'

/** The faults that any distributed system must expect. */
const COMMON_KINDS: readonly FaultKind[] = [
  'loss',
  'duplication',
  'delay',
  'reordering',
  'partition',
  'one-way-partition',
  'clog',
  'slow-link',
  'stream-reset',
  'idle-drop',
  'pause',
  'slow-process',
  'slow-sync',
  'clock-skew',
]
/** Each role opts into these, because an object that keeps its data in memory would always fail. */
const CRASH_KINDS: readonly FaultKind[] = ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery']

export function createFaultModel(definition: Definition): FaultMenu {
  const model = createGeneralModel(definition)
  if (!definition.roles.some(isTab)) return model
  const servers = listServers(definition)
  // Tabs alone have no network to disturb.
  const generalKinds = servers.length > 0 ? model.kinds! : (['pause', 'clock-skew'] as const)
  return {
    ...model,
    kinds: definition.faults?.kinds ?? [...generalKinds, ...USUAL_TAB_FAULT_KINDS],
    sparedRoles: [...(model.sparedRoles ?? []), BROWSER_ROLE],
  }
}

function createGeneralModel(definition: Definition): FaultMenu {
  const { name, roles, services, gateway, maxSilenceMs, faults = {} } = definition
  const crashing = [...roles, ...services].filter(({ crashes }) => crashes === true).map((one) => one.name)
  const isUntargeted = (kind: FaultKind): boolean =>
    CRASH_KINDS.includes(kind) && crashing.length === 0 && !(kind in (faults.roles ?? {}))
  const untargeted = faults.kinds?.find(isUntargeted)
  if (untargeted !== undefined)
    throw new UsageError(
      'bad-scenario',
      `defineAsyncScenario(${name}): faults.kinds has "${untargeted}", but no role has crashes: true.`,
    )
  const ofDeployment: readonly FaultKind[] = [
    ...(gateway === true ? GATEWAY_FAULT_KINDS : []),
    ...(maxSilenceMs === undefined ? [] : (['dead-connection'] as const)),
  ]
  // Only roles are checked for noticing a dead connection, and only if there is a limit.
  const watched = maxSilenceMs === undefined ? [] : roles.map((role) => role.name)
  const ofCrashes = Object.fromEntries([...CRASH_KINDS, 'deploy'].map((kind) => [kind, crashing]))
  return {
    kinds: [...COMMON_KINDS, ...ofDeployment, ...CRASH_KINDS].filter((kind) => !isUntargeted(kind)),
    quorumRole: roles[0]!.name,
    lostForGood: 0,
    cutsForGood: false,
    ...faults,
    roles: { ...ofCrashes, 'dead-connection': watched, ...faults.roles },
    // The idle periods of async nodes take the place of the gaps that programs get.
    bounds: { idleMs: 0, ...faults.bounds },
  }
}
