import {
  aCount,
  aFlag,
  aFunction,
  aRecord,
  aText,
  anyText,
  type Check,
  type Fields,
  fits,
  listOf,
  mustPass,
  oneOf,
  record,
} from '../../sim/validation/checked.ts'
import { aKindOfFault } from '../../sim/faults/checked-faults.ts'
import { aDeployment, aNetwork, aPartOfANetwork } from '../../sim/checked-options.ts'
import { isSystem } from '../../nodes/system/system.ts'
import { NODE_FAULTS } from './node-faults.ts'
import { topologyOf } from './topology.ts'
import type { FaultMenu, Scenario } from './scenario.ts'

const settings: Fields = {
  nodes: aCount,
  clients: aCount,
  operations: aCount,
  durationMs: fits('a number of milliseconds above 0', (value) => typeof value === 'number' && value > 0),
}

/** Unknown fields are allowed, because a scenario may define settings of its own. */
export const someSettings = record({ optional: { ...settings, bug: aText }, open: true })
const allSettings = record({ required: settings, optional: { bug: aText }, open: true })

/** The recovery phase must not be empty, or liveness would never be checked. */
const aFractionBelowOne = fits(
  'a fraction of the run, at least 0 and below 1, such as 0.6',
  (value) => typeof value === 'number' && value >= 0 && value < 1,
)
const aShare = fits('a fraction from 0 to 1', (value) => typeof value === 'number' && value >= 0 && value <= 1)

const names = listOf(aText)
const aPositiveMs = fits('a number of milliseconds above 0', (value) => typeof value === 'number' && value > 0)
const aDuration = fits(
  'a finite number of milliseconds, 0 or more',
  (value) => Number.isFinite(value) && (value as number) >= 0,
)
const rates = fits(
  'a range of positive clock rates, [min, max], such as [0.99, 1.01]',
  (value) => Array.isArray(value) && value.length === 2 && value[0] > 0 && value[0] <= 1 && value[1] >= 1,
)

const isSize = (value: unknown): boolean => aCount(value) === undefined
const isSizeRange = (value: unknown): boolean =>
  Array.isArray(value) && value.length === 2 && value.every(isSize) && value[0] <= value[1]
const sizesByRole = fits(
  'an object with a number of bytes or a range [min, max] for each role, such as { server: 65536 }',
  (value) =>
    aRecord(value) === undefined && Object.values(value as object).every((size) => isSize(size) || isSizeRange(size)),
)

/** The mapped type makes the compiler report a field that has no validator. */
const faultModelFields: { readonly [Field in keyof FaultMenu]-?: Check } = {
  kinds: listOf(aKindOfFault),
  without: listOf(aKindOfFault),
  bounds: record({
    optional: {
      clockRate: rates,
      clockOffsetMs: aPositiveMs,
      outageMs: aPositiveMs,
      graceMs: aDuration,
      idleMs: aDuration,
    },
  }),
  roles: record({ optional: Object.fromEntries(NODE_FAULTS.map((kind) => [kind, names])) }),
  sparedRoles: names,
  quorumRole: aText,
  lostForGood: aCount,
  cutsForGood: aFlag,
  partialCutsForGood: aFlag,
  oldDiskRoles: names,
  emptyDiskRoles: names,
  diskBytes: sizesByRole,
  rollbacks: (value) => (typeof value === 'string' ? oneOf(['unfinished'])(value) : aFlag(value)),
  moments: names,
  leads: aText,
  maxDown: (value) => (typeof value === 'string' ? oneOf(['minority'])(value) : aCount(value)),
  recovered: aText,
  memberChanges: listOf(oneOf(['add', 'remove', 'replace', 'transfer'])),
}
export const faultMenu = record({ optional: faultModelFields })

const aClient: Check = (value) =>
  value === undefined
    ? { at: '', words: 'is missing; it must be a function. For servers alone, set "defaults: { clients: 0 }"' }
    : aFunction(value)
const aVariant = record({ required: { id: aText }, open: true })
const PROPERTIES: ReadonlySet<unknown> = new Set(['always', 'eventually', 'sometimes', 'history'])
const aProperty = fits(
  'a property created by always(…), eventually(…), sometimes(…), afterwards(…), bounded() or linearizable(model)',
  (value) => {
    if (typeof value !== 'object' || value === null) return false
    const { kind, name, check } = value as Readonly<Record<string, unknown>>
    if (kind === 'bounded') return true
    return PROPERTIES.has(kind) && typeof name === 'string' && typeof check === 'function'
  },
)
export const someProperties = listOf(aProperty)

export const someKnown = listOf(
  fits(
    'a non-empty string or a regular expression',
    // A test runner may have a RegExp class of its own.
    (value) =>
      Object.prototype.toString.call(value) === '[object RegExp]' || (typeof value === 'string' && value !== ''),
  ),
)

const common: Fields = {
  known: someKnown,
  bugs: listOf(aVariant),
  controls: listOf(aVariant),
  goingOn: aRecord,
  real: record({ optional: { socketRules: aFlag }, open: true }),
  system: aText,
  prepare: aFunction,
  maxRecoveryMs: aDuration,
  isOperatorCommand: aFunction,
}

const workload: Fields = {
  operation: aFunction,
  properties: (value) => (typeof value === 'function' ? undefined : someProperties(value)),
}

const ofEveryDefinition: Fields = {
  about: anyText,
  services: fits(
    'an object such as { db: postgres() }, whose names are lower-case host names other than n1, c1 and so on',
    (value) =>
      aRecord(value) === undefined &&
      Object.entries(value as object).every(
        ([name, service]) => /^(?![nc]\d+$)[a-z][a-z\d_.-]*$/.test(name) && typeof service?.machine === 'function',
      ),
  ),
  deployment: aDeployment,
  defaults: someSettings,
  network: aPartOfANetwork,
  faults: faultMenu,
  calmAt: aFractionBelowOne,
  evidence: aShare,
  hiddenState: aFlag,
  ...common,
}

/** Validates the argument of `defineScenario`. */
export const scenarioDefinition = record({
  required: { name: aText, server: aFunction, client: aClient, ...workload },
  optional: {
    protocol: aRecord,
    upgradedServer: aFunction,
    upgradedProtocol: aRecord,
    peers: aFunction,
    ...ofEveryDefinition,
  },
})

export const systemScenarioDefinition = record({
  required: { name: aText, ...workload },
  optional: {
    ...ofEveryDefinition,
    system: aRecord,
    upgradedSystem: fits('the result of defineSystem', isSystem),
    parameters: (value) => (typeof value === 'function' ? undefined : aRecord(value)),
    client: aFunction,
    oddRequests: aFlag,
  },
})

/** Validates a hand-written `Scenario`, which may have additional members. */
const wholeScenario = record({
  required: {
    name: aText,
    defaults: allSettings,
    network: aNetwork,
    calmAt: aFractionBelowOne,
    evidence: aShare,
    workload: aFunction,
    topology: aFunction,
    faults: faultMenu,
    properties: aFunction,
  },
  optional: {
    about: anyText,
    firstOperation: aCount,
    nodesAreGiven: aFlag,
    hiddenState: aFlag,
    explainTrace: aFunction,
    nodeWords: aFunction,
    ...common,
  },
  open: true,
})

/** Scenarios that have passed validation. It is requested for every run. */
const checked = new WeakSet<Scenario>()

/** Throws a `UsageError` for the first mistake that would make a scenario crash or check nothing. */
export function checkScenario(scenario: Scenario): void {
  if (checked.has(scenario)) return
  const { name } = scenario ?? {}
  const owner = typeof name === 'string' ? `the scenario ${name}` : 'the scenario'
  mustPass(wholeScenario, scenario, 'bad-scenario', owner)
  mustPass(someProperties, scenario.properties(scenario.defaults), 'bad-scenario', `the properties of ${owner}`)
  checkRoles(scenario, owner)
  checked.add(scenario)
}

const aTopology = record({ required: { nodes: listOf(aRecord) }, open: true })

/** Nodes can depend on the seed, so a role is valid if any of this many seeds has it. */
const SEEDS = 16

function checkRoles(scenario: Scenario, owner: string): void {
  const { quorumRole, sparedRoles = [], oldDiskRoles = [], emptyDiskRoles = [], roles = {} } = scenario.faults
  const known = new Set<string>()
  for (let seed = 1; seed <= SEEDS; seed++) {
    const topology = topologyOf(scenario, seed, scenario.defaults, [])
    mustPass(aTopology, topology, 'bad-scenario', `the topology of ${owner}`)
    for (const { role } of topology.nodes) known.add(role)
  }
  // If the defaults give no nodes, the caller is expected to supply the settings.
  if (known.size === 0) return
  const aRole = oneOf([...known])
  const faultModel = record({
    optional: {
      quorumRole: aRole,
      sparedRoles: listOf(aRole),
      oldDiskRoles: listOf(aRole),
      emptyDiskRoles: listOf(aRole),
      roles: allOf(aRole),
      diskBytes: listOf(aRole),
    },
  })
  const diskBytes = Object.keys(scenario.faults.diskBytes ?? {})
  const named = { quorumRole, sparedRoles, oldDiskRoles, emptyDiskRoles, roles, diskBytes }
  mustPass(faultModel, named, 'bad-scenario', `the faults of ${owner}`)
}

function allOf(check: Check): Check {
  const lists = listOf(check)
  return record({ optional: Object.fromEntries(NODE_FAULTS.map((kind) => [kind, lists])) })
}
