import { spawnSync } from 'node:child_process'
import { createRequire } from 'node:module'
import { join, posix, relative, resolve, sep } from 'node:path'
import { isInPackage } from '../../nodejs/modules/resolve-file.ts'
import { installed, type PackageFile } from './package-file.ts'

export type Runner = 'vitest' | 'jest' | 'node'

/** Where the test goes, and the command that runs it. */
export interface Placement {
  readonly runner: Runner
  /** Relative to the project, with forward slashes. */
  readonly path: string
  readonly command: string
  readonly notes: readonly string[]
}

/** The configuration of a test runner, as the runner itself resolves it. */
interface RunnerConfig {
  /** Whether the runner would find a test at this absolute path. */
  readonly finds: (path: string) => boolean
  /** Folders and patterns that suggest where tests are. */
  readonly hints: readonly string[]
  /** Files that run before each test. They tend to connect to real servers or to mock modules. */
  readonly setupFiles: readonly string[]
}

type JestProject = Record<
  'roots' | 'testMatch' | 'testRegex' | 'testPathIgnorePatterns' | 'setupFilesAfterEnv',
  string[]
> & { readonly globalSetup?: string }

const CONFIG_TIMEOUT_MS = 60_000
/** Older versions cannot resolve the exports of a package. */
const OLDEST = { jest: 29, vitest: 3 }
const FOLDERS = ['test', 'tests', '__tests__', 'src', 'src/__tests__']
const COMMANDS = { vitest: 'npx vitest run', jest: 'npx jest', node: 'node --test' }
/** The resolved options are in `vitestConfig` up to vitest 4, and in `test` from vitest 5. */
const VITEST_CONFIG = `const resolved = await (await import('vitest/node')).resolveConfig({ watch: false })
  const { root, dir, include, exclude, setupFiles, globalSetup } = resolved.vitestConfig ?? resolved.test
  process.stdout.write('\\n' + JSON.stringify({ root: dir ?? root, include, exclude, setup: [setupFiles, globalSetup].flat() }), () => process.exit())`

/** Uses the project's test runner if it would find the test and can run it. Otherwise node:test, which always can. */
export function placeTest(root: string, project: PackageFile, isServiceTyped: boolean): Placement {
  const packages = { ...project.dependencies, ...project.devDependencies }
  const own = (['vitest', 'jest'] as const).find((name) => name in packages)
  const placed = (runner: Runner, path: string, ...notes: string[]): Placement => {
    const shown = /^[\w./-]+$/.test(path) ? path : JSON.stringify(path)
    return { runner, path, command: `${COMMANDS[runner]} ${shown}`, notes }
  }
  if (own === undefined) return placed('node', 'test/simulation.test.mjs')
  const config = own === 'jest' ? jestConfig(root) : vitestConfig(root)
  const withNode = (reason: string): Placement => {
    const path = config?.finds(join(root, 'test/simulation.test.mjs'))
      ? 'test/simulation.mjs'
      : 'test/simulation.test.mjs'
    return placed('node', path, `The test uses node:test, because ${reason}.`)
  }
  if (Number(/\d+/.exec(packages[own]!)?.[0]) < OLDEST[own])
    return withNode(`Petrel needs ${own} ${OLDEST[own]} or later`)
  if (own === 'jest' && project.type === 'module') return withNode('jest needs extra flags for ES modules')
  if (config === undefined) return withNode(`the configuration of ${own} could not be loaded`)
  const ownSetup = config.setupFiles.filter((path) => !isInPackage(path))
  if (ownSetup.length > 0)
    return withNode(`${own} would first run ${ownSetup.map((path) => relative(root, resolve(root, path))).join(', ')}`)
  const isTyped = isServiceTyped && (own === 'vitest' || 'ts-jest' in packages || '@swc/jest' in packages)
  const extensions = own === 'vitest' ? [isTyped ? 'ts' : 'mjs', 'js', 'ts'] : [isTyped ? 'ts' : [], 'js'].flat()
  const path = pathsToTry(root, config, extensions).find((one) => config.finds(join(root, one)))
  return path === undefined
    ? withNode(`the configuration of ${own} matches none of the usual test files`)
    : placed(own, path)
}

function pathsToTry(root: string, { hints }: RunnerConfig, extensions: readonly string[]): readonly string[] {
  const hinted = hints.map((hint) => slashed(relative(root, resolve(root, hint.replace(/[*?{(].*/, '')))))
  const folders = [...FOLDERS.slice(0, 1), ...hinted.filter((folder) => !folder.startsWith('..')), ...FOLDERS]
  return extensions.flatMap((extension) =>
    folders
      .filter(Boolean)
      .flatMap((folder) => ['test', 'spec'].map((kind) => posix.join(folder, `simulation.${kind}.${extension}`))),
  )
}

function jestConfig(root: string): RunnerConfig | undefined {
  const program = installed(root, 'jest/bin/jest.js')
  const shown =
    program && (outputOf(root, [program, '--showConfig']) as { readonly configs: JestProject[] } | undefined)
  if (!shown) return undefined
  const matchesAny = (patterns: readonly string[], path: string): boolean =>
    patterns.some((one) => new RegExp(one).test(path))
  const finds = ({ roots, testMatch, testRegex, testPathIgnorePatterns }: JestProject, path: string): boolean =>
    roots.some((folder) => path.startsWith(folder + sep)) &&
    (matchesAny(testRegex, path) || matchesGlobs(testMatch, slashed(path))) &&
    !matchesAny(testPathIgnorePatterns, path)
  return {
    finds: (path) => shown.configs.some((one) => finds(one, path)),
    hints: shown.configs.flatMap(({ roots, testMatch }) => [...testMatch, ...roots]),
    setupFiles: shown.configs.flatMap(({ setupFilesAfterEnv, globalSetup }) =>
      [setupFilesAfterEnv, globalSetup ?? []].flat(),
    ),
  }
}

function vitestConfig(root: string): RunnerConfig | undefined {
  const config = outputOf(root, ['--input-type=module', '--eval', VITEST_CONFIG]) as
    | (Record<'include' | 'exclude' | 'setup', string[]> & { readonly root: string })
    | undefined
  if (config === undefined) return undefined
  const base = resolve(root, config.root)
  const globs = [...config.include, ...config.exclude.map((glob) => `!${glob}`)]
  return {
    finds: (path) => matchesGlobs(globs, slashed(relative(base, path))),
    hints: config.include.map((glob) => join(base, glob)),
    setupFiles: config.setup,
  }
}

/** Runs Node, and parses the JSON object that ends its output. A configuration file may print before that. */
function outputOf(root: string, items: readonly string[]): unknown {
  const { status, stdout } = spawnSync(process.execPath, items, {
    cwd: root,
    encoding: 'utf8',
    timeout: CONFIG_TIMEOUT_MS,
  })
  return status === 0 ? JSON.parse(stdout.slice(stdout.lastIndexOf('\n{') + 1)) : undefined
}

function matchesGlobs(globs: readonly string[], path: string): boolean {
  const picomatch = createRequire(import.meta.url)('picomatch') as (
    glob: string,
    options: object,
  ) => (path: string) => boolean
  const matches = (glob: string): boolean => picomatch(glob, { dot: true })(path)
  const isNegated = (glob: string): boolean => /^!(?!\()/.test(glob)
  return globs.some((glob) => !isNegated(glob) && matches(glob)) && globs.filter(isNegated).every(matches)
}

function slashed(path: string): string {
  return path.replaceAll(sep, '/')
}
