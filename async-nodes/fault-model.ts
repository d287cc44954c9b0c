import type { FaultMenu } from '../explore/scenario/scenario.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import type { FaultKind } from '../sim/faults/faults.ts'
import { type Definition, listServers } from './definition.ts'
import { isTab } from './role-check.ts'
import { BROWSER_ROLE, USUAL_TAB_FAULT_KINDS } from '../sim/faults/tab-faults.ts'
import { GATEWAY_FAULT_KINDS } from '../sim/faults/connection-faults.ts'
import type { Storing } from './checks/storing.ts'
import { allowedKinds } from '../explore/faults/fault-menu.ts'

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
/** An object that keeps its data in memory would always fail after these, so only some roles get them. */
const CRASH_KINDS = ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery'] as const
const RESTART_KINDS = [...CRASH_KINDS, 'deploy'] as const
/** Any browser refuses a write now and then. The other faults of its storage destroy data, so a scenario must list them. */
const REFUSED_WRITE_KINDS: readonly FaultKind[] = ['storage-abort', 'storage-full']
const NOTHING_STORED: Storing = { onDisk: [], inDatabase: [], inBrowser: [] }

/** The faults of a scenario. Default crashes and full storage need `storing`, which a run without faults supplies. */
export function createFaultModel(definition: Definition, storing: Storing = NOTHING_STORED): FaultMenu {
  const model = createGeneralModel(definition, storing)
  if (!definition.roles.some(isTab)) return model
  const servers = listServers(definition)
  // Tabs alone have no network to disturb.
  const generalKinds = servers.length > 0 ? model.kinds! : (['pause', 'clock-skew'] as const)
  const storageKinds = storing.inBrowser.length > 0 ? REFUSED_WRITE_KINDS : []
  return {
    ...model,
    kinds: definition.faults?.kinds ?? [...generalKinds, ...USUAL_TAB_FAULT_KINDS, ...storageKinds],
    sparedRoles: [...(model.sparedRoles ?? []), BROWSER_ROLE],
  }
}

/** Throws a `UsageError` if the scenario lists a kind of crash that can hit no node. */
export function refuseUntargetedCrashes(definition: Definition, storing: Storing): void {
  const { name, faults = {} } = definition
  const untargeted = faults.kinds?.find((kind) => isUntargeted(kind, definition, storing))
  if (untargeted === undefined) return
  throw new UsageError(
    'bad-scenario',
    `defineAsyncScenario(${name}): faults.kinds has "${untargeted}", but no role stores data or has crashes: true.`,
  )
}

/** The roles whose processes a fault of this model can end. */
export function listRestarting({ roles }: Definition, model: FaultMenu): readonly string[] {
  const kinds = allowedKinds({ menu: model, nemesis: undefined })
  const crashing = RESTART_KINDS.flatMap((kind) => (kinds.includes(kind) ? (model.roles?.[kind] ?? []) : []))
  const reloading = kinds.includes('reload') || kinds.includes('close') ? roles.filter(isTab) : []
  return [...crashing, ...reloading.map(({ name }) => name)]
}

function listCrashing({ roles, services }: Definition, { onDisk, inDatabase }: Storing): readonly string[] {
  const stores = (name: string): boolean => onDisk.includes(name) || inDatabase.includes(name)
  return [...roles, ...services].filter(({ name, crashes }) => crashes ?? stores(name)).map(({ name }) => name)
}

function isUntargeted(kind: FaultKind, definition: Definition, storing: Storing): boolean {
  const hasOwnRoles = kind in (definition.faults?.roles ?? {})
  return CRASH_KINDS.some((crash) => crash === kind) && !hasOwnRoles && listCrashing(definition, storing).length === 0
}

function createGeneralModel(definition: Definition, storing: Storing): FaultMenu {
  const { roles, gateway, maxSilenceMs, faults = {} } = definition
  const crashing = listCrashing(definition, storing)
  // A process that does not handle the error of a full disk exits, which is a crash.
  const filling = crashing.filter((name) => storing.onDisk.includes(name))
  const ofDeployment: readonly FaultKind[] = [
    ...(gateway ? GATEWAY_FAULT_KINDS : []),
    ...(maxSilenceMs === false ? [] : (['dead-connection'] as const)),
    ...(filling.length === 0 ? [] : (['disk-full'] as const)),
  ]
  // Only roles are checked for noticing a dead connection, and only if there is a limit.
  const watched = maxSilenceMs === false ? [] : roles.map((role) => role.name)
  const ofCrashes = Object.fromEntries(RESTART_KINDS.map((kind) => [kind, crashing]))
  const ofFullDisks = faults.kinds === undefined && { 'disk-full': filling }
  return {
    kinds: [...COMMON_KINDS, ...ofDeployment, ...CRASH_KINDS].filter(
      (kind) => !isUntargeted(kind, definition, storing),
    ),
    quorumRole: roles[0]!.name,
    lostForGood: 0,
    cutsForGood: false,
    ...faults,
    roles: { ...ofCrashes, ...ofFullDisks, 'dead-connection': watched, ...faults.roles },
    // The idle periods of async nodes take the place of the gaps that programs get.
    bounds: { idleMs: 0, ...faults.bounds },
  }
}
