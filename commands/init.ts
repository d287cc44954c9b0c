import { fileURLToPath } from 'node:url'
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { UsageError } from '../explore/usage-error.ts'
import { ExitCode } from '../runner/terminal/exit-code.ts'
import { print, printJson } from '../runner/terminal/output.ts'
import { devContainerScaffold } from './init-dev-container.ts'
import { CONFIG, MODULE_FOLDER, PACKAGE, SYSTEM, TEST } from './init-templates.ts'
import { type PackageFile, readPackage } from './service/package-file.ts'
import { type PackageManager, packageManagerOf, testCommandOf } from './service/package-manager.ts'
import type { Scaffold } from './service/scaffold.ts'
import { trialText } from './service/trial-text.ts'

const REPORTS_ADVICE = ['Add petrel-reports/ to .gitignore: failed tests write their reports there.', '']

/** Adds a starter test and its supporting files to a project. Existing files are never overwritten. */
export async function initCommand(
  folder: string,
  options: { readonly json?: boolean; readonly service?: string | true; readonly devContainer?: boolean },
): Promise<number> {
  const root = resolve(folder)
  if (!existsSync(root) || !statSync(root).isDirectory()) {
    throw new UsageError(
      'no-such-folder',
      `There is no folder ${root}. Create it first, or run petrel init inside your project.`,
    )
  }
  const project = readPackage(root)
  const starter = options.devContainer === true ? devContainerScaffold : exampleScaffold
  const scaffold =
    options.service === undefined ? starter(project, root) : await scaffoldService(root, project ?? {}, options.service)
  const written: string[] = []
  const kept: string[] = []
  for (const [path, text] of scaffold.files) (write(join(root, path), text) ? written : kept).push(path)
  const install = missingPackages(project, scaffold.packages)
  const manager = packageManagerOf(root)
  const inside = relative(process.cwd(), root)
  const setUp = [
    ...(inside === '' ? [] : [`cd ${inside}`]),
    ...(install.length === 0 ? [] : [`${manager.add} ${install.join(' ')}`]),
  ]
  const commands = scaffold.commands.map((command) => command.replace(/^npx\b/, manager.exec))
  const { trial, notes } = scaffold
  const tests = testCommandOf(project, manager)
  const [test, record] = ['test', 'record'].map((name) => tests && `${manager.exec} petrel ${name} -- ${tests}`)
  if (options.json === true) {
    const found = trial && { obstacles: trial.obstacles, notes: [...trial.notes], test, record }
    printJson({ schema: 1, command: 'init', written, kept, next: [...setUp, ...commands], notes, ...found })
  } else if (trial === undefined) {
    print(words(written, kept, notes ?? [], [...setUp, ...commands]))
    if (project?.scripts?.['start'] !== undefined)
      print(`To check your own service, run: ${test ?? `${manager.exec} petrel init --service`}`)
  } else {
    print(trialText(trial))
    print(words(written, kept, REPORTS_ADVICE, [...setUp, ...serviceSteps(manager, tests, commands)]))
  }
  return ExitCode.pass
}

/** Loads the simulator on demand, because only `--service` tries a program out. */
async function scaffoldService(root: string, project: PackageFile, entry: string | true): Promise<Scaffold> {
  const { serviceScaffold } = await import('./service/scaffold.ts')
  return await serviceScaffold(root, project, entry)
}

/** The steps from the least work to the most. Comments keep the lines fit for a shell. */
function serviceSteps({ exec }: PackageManager, tests: string | undefined, commands: readonly string[]): string[] {
  const own = 'Edit the request and the last assertion in the test, or list your own operations there.'
  if (tests === undefined) return [`# ${own}`, ...commands]
  return [
    '# 1. Look for races and half-done writes in the requests that your tests send.',
    `${exec} petrel test -- ${tests}`,
    '# 2. For kills, background jobs and exact replay, record those requests and run the check that this writes.',
    `${exec} petrel record -- ${tests}`,
    'node journeys/check.mjs',
    `# 3. ${own}`,
    ...commands,
  ]
}

function exampleScaffold(project: PackageFile | undefined): Scaffold {
  const commands = ['npx vitest run simulation', 'npx petrel run --bug skips-sync']
  return { files: filesFor(project), packages: ['petrel', 'vitest'], commands }
}

/** The configuration and the simulation folder are ES modules even in a CommonJS project. */
function filesFor(project: PackageFile | undefined): readonly (readonly [path: string, text: string])[] {
  const commonJs = project !== undefined && project.type !== 'module'
  return [
    ...(project === undefined ? [['package.json', PACKAGE] as const] : []),
    ...(commonJs ? [['simulation/package.json', MODULE_FOLDER] as const] : []),
    ['simulation/register.ts', SYSTEM],
    ['simulation/register.test.ts', TEST],
    [commonJs ? 'petrel.config.mjs' : 'petrel.config.ts', CONFIG],
  ]
}

function missingPackages(project: PackageFile | undefined, needed: readonly string[]): readonly string[] {
  const present = { ...project?.dependencies, ...project?.devDependencies }
  return needed.filter((name) => present[name] === undefined).map((name) => (name === 'petrel' ? ourselves() : name))
}

/** Petrel is not published under this name yet, so it is installed from this package's folder. */
function ourselves(): string {
  return dirname(fileURLToPath(import.meta.resolve('petrel/package.json')))
}

/** Returns false if the file already exists. */
function write(path: string, text: string): boolean {
  mkdirSync(dirname(path), { recursive: true })
  try {
    writeFileSync(path, text, { flag: 'wx' })
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw new UsageError('not-writable', `${path} can't be written (${(error as Error).message}).`)
  }
}

function words(
  written: readonly string[],
  kept: readonly string[],
  advice: readonly string[],
  next: readonly string[],
): string {
  return [
    ...written.map((path) => `wrote  ${path}`),
    ...kept.map((path) => `kept   ${path} (already exists)`),
    '',
    ...advice,
    'Coding agents should read node_modules/petrel/docs/agents.md before they work on a finding.',
    '',
    'Next:',
    ...next.map((command) => `  ${command}`),
    '',
  ].join('\n')
}
