/** How the simulated commands find a user's system, and the fakes of its outside services. */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { Place } from '../../../nodejs/helpers/place.ts'
import type { System } from '../../../nodes/system/system.ts'
import { isSystem } from '../../../nodes/system/system.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { loadUserModule } from '../../project/load-user-code.ts'
import type { Deployment } from '../site/driver.ts'
import { seenPath } from '../site/programs.ts'
import { type EntryName, needsOnlyFirstPart } from '../../project/petrel-exports.ts'

export interface SystemSource {
  /** The module that exports the system, if there is one without tests. */
  readonly systemFile: string | undefined
  /** The entry points of Petrel of which that module needs only a part, with the files of those parts. */
  readonly parts?: Readonly<Record<string, string>>
  /** The configuration that lists the scenario, with its client and its planted bugs. */
  readonly configPath: string | undefined
}

export interface Launch {
  readonly commonWords: readonly string[]
  readonly options: NonNullable<Deployment['options']>
}

const REDIRECT = fileURLToPath(new URL('./redirect-outside.js', import.meta.url))
const LOADER = fileURLToPath(new URL('./simulated-jiti.js', import.meta.url))
const FIRST_PARTS = new Map<EntryName, URL>([
  ['petrel', new URL('../../../api/system.js', import.meta.url)],
  ['petrel/systems', new URL('../../../api/replicated.js', import.meta.url)],
])
/** Any package but these may import other names of Petrel. */
const IMPORT_OF_PACKAGE = /\b(?:from|import|require)[\s(]*['"](?!\.|node:|zod\b|petrel\b)/
const SECRET = 'a-secret-of-the-simulation'

export async function findSource(
  { definition, definedIn }: Scenario,
  configPath: string | undefined,
): Promise<SystemSource> {
  const file = definition?.definedIn
  // Loading a test file would define its tests again.
  if (file === undefined || file === definedIn) return { systemFile: undefined, configPath }
  const { namespace, files } = await loadUserModule(file)
  const isExported = Object.values(namespace).some((value) => isSystem(value) && value.name === definition!.name)
  return isExported
    ? { systemFile: file, parts: await findParts(files), configPath }
    : { systemFile: undefined, configPath }
}

/** A real node loads these parts through `jiti`, and the rest only if a package asks for it. */
async function findParts(files: readonly string[]): Promise<Readonly<Record<string, string>>> {
  const sources = files.map((file) => readFileSync(file, 'utf8'))
  if (sources.some((source) => IMPORT_OF_PACKAGE.test(source))) return {}
  const parts: Record<string, string> = {}
  for (const [entry, url] of FIRST_PARTS)
    if (await needsOnlyFirstPart(sources, entry)) parts[entry] = fileURLToPath(url)
  return parts
}

/** @param needsScenario whether the commands use the scenario's client or one of its planted bugs */
export function launchOf(
  name: string,
  { systemFile, parts, configPath }: SystemSource,
  needsScenario: boolean,
): Launch {
  const file = needsScenario ? configPath : (systemFile ?? configPath)
  if (file === undefined) {
    const remedy = needsScenario
      ? 'List the scenario in petrel.config.ts'
      : 'Export the system from a module of its own'
    throw new UsageError('bad-scenario', `The petrel command cannot load ${name}, so it cannot be deployed. ${remedy}.`)
  }
  const cwd = new Place(join(dirname(file), 'package.json')).root
  return {
    commonWords: ['--config', seenPath(file, cwd)],
    options: { cwd, modules: { jiti: LOADER, ...(file === systemFile && parts) } },
  }
}

/** Gives the nodes a value for each secret, and sends their calls to the fakes. */
export function withFakes({ commonWords, options }: Launch, { outside }: System, parameters: unknown): Launch {
  if (outside === undefined) return { commonWords, options }
  const services = Object.entries(outside).map(([name, describe]) => [name, describe(parameters)] as const)
  const urls = services.map(([name, { url }]) => [name, URL.parse(url)?.href.replace(/\/$/, '')])
  const secrets = services.flatMap(([, service]) => Object.values(service.secrets ?? {}).map((name) => [name, SECRET]))
  const env = { ...Object.fromEntries(secrets), PETREL_FAKES: JSON.stringify(Object.fromEntries(urls)) }
  return { commonWords, options: { ...options, env, preload: [seenPath(REDIRECT, options.cwd!)] } }
}
