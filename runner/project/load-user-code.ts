import { resolve } from 'node:path'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { checkScenario } from '../../explore/scenario/checked-scenario.ts'
import type { Lesson } from '../../explore/session/lesson.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { aRecord, listOf, mustPass, record } from '../../sim/validation/checked.ts'
import type { PetrelConfig } from './config.ts'
import { petrelExportsFor } from './petrel-exports.ts'
import { importUserModule, type UserModule } from './user-module.ts'

/** A user's configuration, and where it came from. */
export interface UserCode {
  /** The absolute path of the file that was loaded. */
  readonly path: string
  readonly config: PetrelConfig
  /** The configuration file and the user files that it imports, sorted. The code hash covers these. */
  readonly files: readonly string[]
}

/**
 * Loads a configuration, or a file whose default export is a single scenario or a lesson. TypeScript needs no build, also
 * in worker threads and inside vitest. Throws a UsageError that says where the file is wrong.
 */
export async function loadUserCode(path: string): Promise<UserCode> {
  const absolute = resolve(path)
  const { exported, files } = await loadUserModule(absolute)
  return { path: absolute, config: asConfig(absolute, exported), files }
}

/** Loads a user's module, which can import all of Petrel. */
export async function loadUserModule(path: string): Promise<UserModule> {
  return importUserModule(path, petrelExportsFor)
}

const configuration = record({ required: { scenarios: listOf(aRecord) } })

function asConfig(path: string, exported: unknown): PetrelConfig {
  const single = isLesson(exported) ? exported.scenario : exported
  const config = isScenario(single) ? { scenarios: [single] } : exported
  if (!isConfig(config)) {
    const example = 'export default defineConfig({ scenarios: [counter] })'
    throw new UsageError(
      'bad-config',
      `${path} must have a configuration or a scenario as its default export, for example: ${example}`,
    )
  }
  const invalidIndex = config.scenarios.findIndex((scenario) => !isScenario(scenario))
  if (invalidIndex >= 0) {
    throw new UsageError('bad-config', `${path}: item ${invalidIndex + 1} of \`scenarios\` is not a scenario.`)
  }
  if (config !== exported) checkScenario(config.scenarios[0]!)
  else {
    mustPass(configuration, config, 'bad-config', path)
    config.scenarios.forEach(checkScenario)
  }
  return config
}

function isConfig(value: unknown): value is PetrelConfig {
  return typeof value === 'object' && value !== null && 'scenarios' in value && Array.isArray(value.scenarios)
}

export function isLesson(value: unknown): value is Lesson {
  if (typeof value !== 'object' || value === null) return false
  const { title, scenario, plan, steps } = value as Partial<Lesson>
  return typeof title === 'string' && typeof scenario === 'object' && typeof plan === 'object' && Array.isArray(steps)
}

function isScenario(value: unknown): value is Scenario {
  return (
    typeof value === 'object' &&
    value !== null &&
    'name' in value &&
    typeof value.name === 'string' &&
    'topology' in value &&
    typeof value.topology === 'function' &&
    'workload' in value &&
    typeof value.workload === 'function'
  )
}
