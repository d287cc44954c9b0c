import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { describeLoadFailure } from './load-failure.ts'
import { userFiles } from '../../nodejs/modules/user-files.ts'
import { isIoError, pathExists } from '../../runtime/disk/io-error.ts'
import { petrelExportsFor } from './petrel-exports.ts'

export interface UserModule {
  /** Its default export. */
  readonly exported: unknown
  /** All its exports. */
  readonly namespace: Readonly<Record<string, unknown>>
  /** The source files that it includes. */
  readonly files: readonly string[]
}

/** Loads a user's module, in which `import … from 'petrel'` gives what `loadPetrel` returns for its sources. */
export async function importUserModule(
  given: string,
  loadPetrel: (sources: readonly string[]) => Promise<object>,
): Promise<UserModule> {
  const path = resolve(given)
  if (!pathExists(path)) throw new UsageError('no-such-file', `There is no file ${path}.`)
  const files = userFiles(path)
  const sources = files.map((file) => readFileSync(file, 'utf8'))
  const petrel = await loadPetrel(sources)
  const { createJiti } = await import('jiti')
  // Scenarios of state machines do without `petrel/testing`, which every worker would take long to load.
  const namesTesting = sources.some((source) => source.includes('petrel/testing'))
  const testing = namesTesting ? await import('../testing/index.ts') : undefined
  // The user must get this very copy of Petrel: a second one would have error classes of its own.
  const virtualModules = {
    petrel,
    'petrel/checks': await petrelExportsFor(sources, 'petrel/checks'),
    'petrel/systems': await petrelExportsFor(sources, 'petrel/systems'),
    get 'petrel/testing'(): unknown {
      // `files` lacks packages and computed imports.
      return testing ?? createRequire(import.meta.url)('../testing/index.js')
    },
  }
  try {
    const loaded = await createJiti(path, { virtualModules }).import<{ readonly default?: unknown }>(path)
    return { exported: loaded.default, namespace: loaded, files }
  } catch (error) {
    if (isIoError(error)) throw error
    throw new UsageError('user-code', describeLoadFailure(path, files, error), { cause: error })
  }
}
