/** Chooses how the first test is run, so that the printed command works whatever the project's own tests use. */
import { existsSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { installed, majorVersionOf, type PackageFile, readPackage } from '../service/package-file.ts'
import type { Scaffold } from '../service/scaffold.ts'

/** The oldest version that `petrel/vitest` accepts. */
const OLDEST_VITEST = 3
/** The newest version with which Petrel is tested. */
const NEWEST_VITEST = 5
/** The files that vitest would load, and that may select other tests, a browser or plugins. */
const CONFIG_FILE = /^(?:vite\.config|vitest\.(?:config|workspace|projects)|postcss\.config|\.postcssrc)(?:\.|$)/
const OWN_CONFIG_PATH = 'simulation/vitest.config.mjs'
const OWN_CONFIG = `// Keeps the plugins, set-up files and browser mode of your other tests away from the simulation.
export default {
  css: { postcss: {} },
  test: { include: ['simulation/**/*.test.ts'] },
}
`

/** A scenario, as the parts of a module. */
export interface ScenarioText {
  /** The name of its file, without an extension. */
  readonly name: string
  readonly imports: readonly string[]
  /** Declares `scenario`. */
  readonly body: string
  readonly title: string
}

/** A test of vitest. If the project's vitest is too old, a module that `petrel run` takes as its configuration. */
export function scenarioScaffold(root: string, project: PackageFile | undefined, text: ScenarioText): Scaffold {
  const { name, imports, body, title } = text
  const tooOld = oldVitestNote(root, project)
  if (tooOld !== undefined) {
    const path = `simulation/${name}.ts`
    const module = `${imports.join('\n')}\n\n${body}\nexport default scenario\n`
    const command = `npx petrel run --config ${path}`
    return { files: [[path, module]], packages: ['petrel'], commands: [command], notes: [tooOld] }
  }
  const allImports = [...imports, "import { simulationTest } from 'petrel/vitest'"]
  const test = `${allImports.join('\n')}\n\n${body}\nsimulationTest('${title}', scenario)\n`
  return vitestScaffold(root, [`simulation/${name}.test.ts`, test])
}

export function vitestScaffold(root: string, test: Scaffold['files'][number]): Scaffold {
  const packages = ['petrel', `vitest@${chooseVitest(root)}`]
  if (!hasConfig(root)) return { files: [test], packages, commands: ['npx vitest run simulation'] }
  const commands = [`npx vitest run --config ${OWN_CONFIG_PATH}`]
  return { files: [test, [OWN_CONFIG_PATH, OWN_CONFIG]], packages, commands }
}

/** The major version with which a range such as `^3.1.1 || ^4.0.0` ends. */
const LAST_MAJOR = /(?:^|\|\| *)[\^~]?(\d+)[.\dx]*$/

/** npm refuses a version that a peer range of an installed package excludes, as that of Angular 20's builder does. */
function chooseVitest(root: string): number {
  const project = readPackage(root)
  const names = Object.keys({ ...project?.dependencies, ...project?.devDependencies })
  const folders = names.flatMap((name) => installed(root, name) ?? [])
  const ranges = folders.flatMap((folder) => readPackage(folder)?.peerDependencies?.['vitest'] ?? [])
  const lastMajors = ranges.map((range) => Number(LAST_MAJOR.exec(range)?.[1] ?? NEWEST_VITEST))
  return Math.max(OLDEST_VITEST, Math.min(NEWEST_VITEST, ...lastMajors))
}

/** Undefined if Petrel can use the project's vitest, or if it has none. */
export function oldVitestNote(root: string, project: PackageFile | undefined): string | undefined {
  const major = majorVersionOf(root, project, 'vitest')
  if (major === undefined || major >= OLDEST_VITEST) return undefined
  return `The simulation runs with petrel run, because Petrel needs vitest ${OLDEST_VITEST} or later and the project has version ${major}.`
}

/** Vitest also looks in the folders above. */
function hasConfig(folder: string): boolean {
  if (readdirSync(folder).some((name) => CONFIG_FILE.test(name))) return true
  const isTop = folder === dirname(folder) || existsSync(join(folder, '.git'))
  return !isTop && hasConfig(dirname(folder))
}
