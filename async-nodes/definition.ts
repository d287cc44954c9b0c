/** Validates the definition of a scenario of async nodes, and resolves its files. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { faultMenu, someKnown, someProperties } from '../explore/scenario/checked-scenario.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import { aPartOfANetwork } from '../sim/checked-options.ts'
import type { AnyMachine } from '../sim/machine/machine.ts'
import {
  aFactor,
  aFlag,
  aFunction,
  aMoment,
  anyText,
  aProbability,
  aRecord,
  aText,
  type Check,
  fits,
  listOf,
  mustPass,
  record,
  valuesOf,
  wholeFrom,
} from '../sim/validation/checked.ts'
import { globalScopeOf, type Scope } from '../nodejs/host/own-globals.ts'
import type { ProgramSpec } from '../nodejs/host/program-spec.ts'
import { fakeMachine } from '../nodejs/fake-machine.ts'
import { type InlineFake, isInlineFake } from '../nodejs/helpers/inline-fake.ts'
import { machineOf } from '../nodejs/machine.ts'
import { pathOf, specOf } from '../nodejs/program-options.ts'
import { buildPage, expectPage } from './browser/page/build.ts'
import { ServedSite } from './browser/page/served-site.ts'
import { needsBuild, Site } from './browser/page/site.ts'
import { explores, findExploreMistake } from './explore-option.ts'
import { aRole, DEFINED_AT, isAddress, isFile, isTab } from './role-check.ts'
import { aStartDate } from './start-date.ts'
import type { AsyncFake, AsyncScenarioDefinition, AsyncService, AsyncScenarioOptions, Role } from './types.ts'
import { MAX_TIMEOUT_MS } from '../nodejs/host/timers.ts'

export interface ResolvedRole extends Role {
  readonly name: string
  /** Its `file` is the one that defines `start`. */
  readonly spec: ProgramSpec
  /** Builds the role's page, unless the build is cached. */
  readonly build?: () => void
  /** The files of the role's page, which are read on the first call. */
  readonly site?: () => Site | ServedSite
  /** Set if `page` is an address, from which a node serves it. */
  readonly address?: string
  /** The file of its page, which another tool may have built. */
  readonly entries?: readonly string[]
}

export interface ResolvedService {
  readonly name: string
  readonly machine: () => AnyMachine
  readonly crashes: boolean | undefined
  readonly file?: string
  /** Its main module, and the modules among its arguments. */
  readonly entries?: readonly string[]
}

export interface Definition extends Omit<AsyncScenarioDefinition, 'roles' | 'services'> {
  readonly roles: readonly ResolvedRole[]
  readonly services: readonly ResolvedService[]
  readonly gateway: boolean
  readonly maxSilenceMs: number | false
  /** The file that has the definition. */
  readonly file: string
  /** The global object of the file that has the definition. */
  readonly realm: Scope
}

/** Longer than the usual heartbeats and timeouts, and about as long as a user waits. */
const DEFAULT_MAX_SILENCE_MS = 60_000

const HOST_NAME = /^[a-z][\w.-]*$/i

const aServiceKind = fits(
  "a program, such as { run: './server.ts' }, a database, such as postgres(), or a fake, such as httpFake()",
  (value) => 'run' in Object(value) || 'machine' in Object(value),
)
/** `specOf` validates the values of a program's options. */
const PROGRAM_OPTIONS = [
  'env',
  'envFile',
  'preload',
  'cwd',
  'modules',
  'commands',
  'arguments',
  'projectFiles',
  'files',
  'host',
  'disk',
]
const aProgram = record({
  required: { run: fits('the path of a file', isFile) },
  optional: { crashes: aFlag, ...Object.fromEntries(PROGRAM_OPTIONS.map((name) => [name, () => undefined])) },
})
const aService: Check = (value) =>
  isInlineFake(value) ? undefined : (aServiceKind(value) ?? ('machine' in Object(value) ? aRecord : aProgram)(value))

const aDefinition = record({
  required: { name: aText, roles: valuesOf(aRole) },
  optional: {
    about: anyText,
    services: valuesOf(aService),
    actions: wholeFrom(0),
    durationMs: aFactor,
    startDate: aStartDate,
    timeoutMs: aFactor,
    maxRecoveryMs: aMoment,
    mayFail: aFunction,
    known: someKnown,
    always: valuesOf(aFunction),
    eventually: valuesOf(aFunction),
    gateway: aFlag,
    maxSilenceMs: (value) => (value === false ? undefined : aFactor(value)),
    shared: listOf(fits('an object or a function', (value) => Object(value) === value)),
    workLimit: aFactor,
    exactlyOnce: aFunction,
    properties: someProperties,
    newcomer: aFlag,
    longOutages: aFlag,
    decode: aFunction,
    faults: faultMenu,
    network: aPartOfANetwork,
    evidence: aProbability,
  },
})

/** The stack of `call` identifies the file that defines the scenario. */
export function resolveDefinition(given: AsyncScenarioOptions, call: Error): Definition {
  const owner = `defineAsyncScenario(${given?.name ?? ''})`
  mustPass(aDefinition, given, 'bad-scenario', owner)
  const mistake = findMistake(given)
  if (mistake !== undefined) throw new UsageError('bad-scenario', `${owner}: ${mistake}`)
  return {
    ...given,
    gateway: given.gateway ?? true,
    maxSilenceMs: given.maxSilenceMs ?? DEFAULT_MAX_SILENCE_MS,
    file: pathOf(undefined, call),
    realm: globalScopeOf(given),
    roles: Object.entries(given.roles).map(([name, one]) => resolveRole(name, one, call)),
    services: Object.entries(given.services ?? {}).map(([name, one]) => resolveService(name, one, given, call)),
  }
}

export function hasActions({ actions = {} }: Role): boolean {
  return Object.keys(actions).length > 0
}

/** The names of the roles and services that are not tabs. */
export function listServers({ roles, services }: Definition): readonly string[] {
  return [...roles.filter((one) => !isTab(one)), ...services].map(({ name }) => name)
}

function findMistake(given: AsyncScenarioOptions): string | undefined {
  const roles = Object.values(given.roles)
  if (roles.length === 0) return 'roles is empty. Define at least one role.'
  const invalid = Object.keys({ ...given.roles, ...given.services }).find((name) => !HOST_NAME.test(name))
  if (invalid !== undefined)
    return `"${invalid}" cannot be a host name. Start with a letter, and use only letters, digits, "-", "_" and ".".`
  const unserved = findUnservedPage(given)
  if (unserved !== undefined) return unserved
  if (roles.some(explores)) return findExploreMistake(given)
  const tooLong = (['durationMs', 'maxSilenceMs'] as const).find((name) => Number(given[name]) > MAX_TIMEOUT_MS)
  if (tooLong !== undefined) return `${tooLong} is ${given[tooLong]}, but the limit is ${MAX_TIMEOUT_MS} (24 days).`
  if (given.faults?.kinds?.includes('dead-connection') === true && given.maxSilenceMs === false)
    return 'faults.kinds has "dead-connection", but maxSilenceMs is false.'
  const hasRead = roles.some(({ read }) => read !== undefined)
  if (given.exactlyOnce !== undefined && !hasRead) return 'exactlyOnce needs a role with read.'
  if (roles.some(hasActions)) return undefined
  if ((given.actions ?? 0) > 0) return 'the option actions is set, but no role has actions.'
  const hasCheck = hasRead || (given.always ?? given.eventually ?? given.properties) !== undefined
  return hasCheck || given.actions === 0
    ? undefined
    : 'no role has actions. Add some, or set actions: 0 to check only how the nodes start and reconnect.'
}

function findUnservedPage({ roles, services }: AsyncScenarioOptions): string | undefined {
  const servers = Object.entries(roles).filter(([, role]) => !isTab(role))
  const hosts = [...servers.flatMap(listHostNames), ...Object.keys(services ?? {})]
  const addresses = Object.values(roles).flatMap(({ page }) => (isAddress(page) ? new URL(String(page)) : []))
  const unserved = addresses.find(({ hostname }) => !hosts.some((host) => host.toLowerCase() === hostname))
  if (unserved === undefined) return undefined
  return `no node serves the page ${unserved.href}. Its host must be the name of a service or a role, as in page: 'http://${hosts[0] ?? 'web'}:3000/'.`
}

/** The name of a role with a count is a host too, behind a gateway. */
function listHostNames([name, { count = 0 }]: readonly [string, Role]): readonly string[] {
  return [name, ...Array.from({ length: count }, (_, index) => `${name}${index + 1}`)]
}

function resolveRole(name: string, given: Role, call: Error): ResolvedRole {
  const definedAt = (Reflect.get(given, DEFINED_AT) as Error | undefined) ?? call
  const file = typeof given.start === 'function' ? undefined : given.start
  const spec = { ...specOf(file, given, definedAt), exports: {}, isAsyncNode: true, isTab: isTab(given) }
  if (given.page === undefined) return { ...given, name, spec }
  if (isAddress(given.page)) {
    let served: ServedSite | undefined
    const site = (): ServedSite => (served ??= new ServedSite(pathOf(undefined, definedAt)))
    return { ...given, name, spec, address: String(given.page), site }
  }
  const entry = pathOf(given.page, definedAt)
  if (!existsSync(entry)) throw new UsageError('no-such-file', `There is no page ${entry}.`)
  expectPage(spec)
  let site: Site | undefined
  // The explorer must know which controls the style sheets hide.
  const options = { keepsStyles: explores(given) }
  const build = (): void => void (needsBuild(entry) && buildPage(entry, spec, options))
  return { ...given, name, spec, build, entries: [entry], site: () => (site ??= new Site(entry, spec, options)) }
}

function resolveService(
  name: string,
  service: AsyncService | AsyncFake,
  definition: object,
  call: Error,
): ResolvedService {
  if ('isFake' in service) {
    const spec = { ...specOf(undefined, {}, call), exports: {}, testScope: globalScopeOf(definition) }
    const machine = (): AnyMachine =>
      fakeMachine(name, service as InlineFake, spec, { acceptsAnyPort: true, needsAllRoutes: true })
    return { name, machine, crashes: false }
  }
  if ('machine' in service) return { name, machine: () => service.machine(name), crashes: false }
  const spec = specOf(service.run, service, call)
  const modules = spec.arguments.filter((one) => /\.[cm]?js$/.test(one)).map((one) => resolve(spec.place.root, one))
  const entries = [spec.file, ...modules.filter((one) => existsSync(one))]
  return { name, machine: () => machineOf(spec), crashes: service.crashes, file: spec.file, entries }
}
