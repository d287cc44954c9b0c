/** A test runner's mocks live in the test file's module registry, which nodes do not use. */
import { readFileSync } from 'node:fs'
import { isInPackage } from '../nodejs/modules/resolve-file.ts'
import { tryResolveModule } from '../nodejs/modules/resolve.ts'

export interface Mock {
  /** For example `vi.mock('./api.ts')`. */
  readonly call: string
  readonly specifier: string
  /** Undefined if only the project's bundler can resolve it. */
  readonly path: string | undefined
}

const MOCK_CALL = /^\s*((?:vi|jest)\.(?:mock|doMock|unstable_mockModule))\(\s*(?:import\()?(['"`])([^'"`\n]+)\2/gm

export function listMocks(file: string): readonly Mock[] {
  if (isInPackage(file)) return []
  return [...readText(file).matchAll(MOCK_CALL)].map(([, method, , specifier]) => ({
    call: `${method}('${specifier}')`,
    specifier: specifier!,
    path: tryResolveModule(file, specifier!, true),
  }))
}

/** The mocks of modules that a node has loaded for real. */
export function describeIgnoredMocks(mocks: readonly Mock[], loaded: ReadonlySet<string>): readonly string[] {
  const isLoaded = ({ path, specifier }: Mock): boolean =>
    loaded.has(path!) || [...loaded].some((file) => file.replaceAll('\\', '/').includes(`/node_modules/${specifier}/`))
  return mocks
    .filter(isLoaded)
    .map(({ call }) => `${call} has no effect on nodes, which load the real module. Use the role's "modules" instead.`)
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    // A role may have been defined in evaluated code.
    return ''
  }
}
