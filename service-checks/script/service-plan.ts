import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isRegExp } from 'node:util/types'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { AnyMachine, NodeId } from '../../sim/machine/machine.ts'
import { aFlag, type Check, fits, listOf, mustPass, oneOf, record } from '../../sim/validation/checked.ts'
import { machineOf } from '../../nodejs/machine.ts'
import type { ProgramSpec } from '../../nodejs/host/program-spec.ts'
import { Place } from '../../nodejs/helpers/place.ts'
import { resolveFile } from '../../nodejs/modules/resolve-file.ts'
import { type NodeProgramOptions, specOf } from '../../nodejs/program-options.ts'
import { fakeMachine } from '../../nodejs/fake-machine.ts'
import { isInlineFake } from '../../nodejs/helpers/inline-fake.ts'
import type { ServiceProvider } from '../../stores/contract/service-provider.ts'
import { TEST_NODE } from './test-node.ts'
import type { ServiceOptions, SimulationSetup } from './types.ts'

/** A validated service. */
export interface ServicePlan extends Pick<ServiceOptions, 'ready' | 'restartOnCrash'> {
  readonly name: string
  readonly nodes: readonly NodeId[]
  readonly machine: () => AnyMachine
  readonly isSpared: boolean
  readonly dependsOn: readonly string[]
  readonly provider?: ServiceProvider
  /** For a read replica, the name of its primary. */
  readonly primary?: string
  readonly file?: string
  /** The port at which all its connections arrive, if it answers on every port. */
  readonly onlyPort?: number
  /** The version that a deploy starts. */
  readonly next?: { readonly file: string; readonly machine: () => AnyMachine }
  /** The project has a `.env` file that the program does not get. */
  readonly lacksEnvFile?: boolean
}

const MAX_REPLICAS = 50
const HOST_NAME = /^[a-z](?:[\w.-]*[a-z\d])?$/i

const checkedBySpec: Check = () => undefined
/** The options that a service takes. The others are for Petrel's own deployed scenarios. */
const PROGRAM_OPTIONS: Record<Exclude<keyof NodeProgramOptions, 'isContainer' | 'finalExitCodes'>, Check> = {
  env: checkedBySpec,
  envFile: checkedBySpec,
  arguments: checkedBySpec,
  preload: checkedBySpec,
  files: checkedBySpec,
  projectFiles: checkedBySpec,
  cwd: checkedBySpec,
  modules: checkedBySpec,
  commands: checkedBySpec,
  host: checkedBySpec,
  disk: checkedBySpec,
}

/** `testSpec` describes the process of the test's body. */
export function planServices(services: NonNullable<SimulationSetup['services']>, testSpec: ProgramSpec): ServicePlan[] {
  const names = Object.keys(services)
  const providers = names.filter((name) => isProvider(services[name]) || isInlineFake(services[name]))
  const check = serviceCheck(names)
  const plans = Object.entries(services).map(([name, service]): ServicePlan => {
    const common = { name, nodes: [name], isSpared: service?.faults === false }
    if (isProvider(service)) {
      const primary = service.replicaOf && primaryName(services, name, service.replicaOf)
      const replication = primary === undefined ? { dependsOn: [] } : { dependsOn: [primary], primary }
      return { ...common, ...replication, provider: service, machine: () => service.machine(name) }
    }
    if (isInlineFake(service)) {
      const machine = (): AnyMachine => fakeMachine(name, service, testSpec)
      return { ...common, isSpared: true, dependsOn: [], onlyPort: service.port, machine }
    }
    mustPass(check, service, 'bad-option', `the service ${name}`)
    const {
      run,
      replicas = 1,
      faults: _faults,
      ready,
      dependsOn = [],
      restartOnCrash = false,
      next,
      ...options
    } = service as ServiceOptions
    const spec = specOf(entryFile(name, run, testSpec.file), { projectFiles: true, ...options }, new Error('called'))
    return {
      ...common,
      ...(replicas > 1 && { nodes: Array.from({ length: replicas }, (_, index) => `${name}-${index + 1}`) }),
      ...(ready !== undefined && { ready }),
      dependsOn: [...providers, ...dependsOn],
      file: spec.file,
      restartOnCrash,
      ...(next && {
        next: nextVersion(name, { run, ...options, ...next, env: { ...options.env, ...next.env } }, testSpec),
      }),
      lacksEnvFile: options.envFile === undefined && existsSync(resolve(spec.place.root, '.env')),
      machine: () => machineOf(spec),
    }
  })
  checkHostNames(plans)
  for (const plan of plans) checkDependencies(plans, [plan.name])
  return plans
}

function nextVersion(name: string, service: ServiceOptions, testSpec: ProgramSpec): NonNullable<ServicePlan['next']> {
  const [{ file, machine }] = planServices({ [name]: service }, testSpec) as [ServicePlan]
  return { file: file!, machine }
}

function primaryName(services: object, replica: string, primary: ServiceProvider): string {
  const names = Object.entries(services).flatMap(([name, one]) =>
    isProvider(one) && one.machine === primary.machine ? name : [],
  )
  if (names.length === 1) return names[0]!
  throw new UsageError(
    'bad-option',
    `${replica} is a replica of a database that "services" lists ${names.length} times. List it once: { db, ${replica}: db.replica() }.`,
  )
}

function isProvider(service: unknown): service is ServiceProvider {
  return typeof (service as Partial<ServiceProvider> | undefined)?.machine === 'function'
}

function isUpTo(max: number, value: unknown): boolean {
  return Number.isInteger(value) && Number(value) >= 1 && Number(value) <= max
}

function serviceCheck(names: readonly string[]): Check {
  return record({
    required: {
      run: fits('the path of a file', (value) => typeof ((value as URL | null)?.href ?? value) === 'string'),
    },
    optional: {
      replicas: fits(`an integer from 1 to ${MAX_REPLICAS}`, (value) => isUpTo(MAX_REPLICAS, value)),
      faults: aFlag,
      restartOnCrash: aFlag,
      next: record({ optional: { run: checkedBySpec, ...PROGRAM_OPTIONS } }),
      ready: fits(
        "a port, a regular expression or 'exit'",
        (value) => value === 'exit' || isRegExp(value) || isUpTo(65_535, value),
      ),
      dependsOn: listOf(oneOf(names)),
      ...PROGRAM_OPTIONS,
    },
  })
}

function entryFile(name: string, run: ServiceOptions['run'], testFile: string): string {
  const given = typeof run === 'string' ? run : run.href
  const path = given.startsWith('file:') ? fileURLToPath(given) : given
  const candidates = [...new Set([dirname(testFile), new Place(testFile).root].map((base) => resolve(base, path)))]
  const file = candidates.map((candidate) => resolveFile(candidate)).find((found) => found !== undefined)
  if (file !== undefined) return file
  throw new UsageError(
    'no-such-file',
    `The service ${name} has no entry file at ${candidates.join(' or ')}. Set "run" to the file that starts it.`,
  )
}

function checkHostNames(plans: readonly ServicePlan[]): void {
  const taken = new Set([TEST_NODE, 'localhost'])
  for (const host of plans.flatMap(({ name, nodes }) => [...new Set([name, ...nodes])])) {
    if (!HOST_NAME.test(host))
      throw new UsageError('bad-option', `"${host}" is not a host name. Name the service like api or pay.example.com.`)
    if (taken.has(host.toLowerCase()))
      throw new UsageError('bad-option', `The host name "${host}" is already in use. Rename the service.`)
    taken.add(host.toLowerCase())
  }
}

function checkDependencies(plans: readonly ServicePlan[], path: readonly string[]): void {
  for (const next of plans.find(({ name }) => name === path.at(-1))!.dependsOn) {
    if (path.includes(next))
      throw new UsageError('bad-option', `"dependsOn" has a cycle: ${[...path, next].join(' -> ')}. Remove one entry.`)
    checkDependencies(plans, [...path, next])
  }
}
