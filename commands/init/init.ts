import { fileURLToPath } from 'node:url'
import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson } from '../../runner/terminal/output.ts'
import { ASYNC_SCENARIO } from './async-templates.ts'
import { chooseWay, isWebApplication, type Way } from './choose-way.ts'
import { devContainerScaffold } from './dev-container.ts'
import type { InitOptions } from './init-options.ts'
import { CONFIG, MODULE_FOLDER, PACKAGE, SYSTEM, TEST } from './machine-templates.ts'
import { pageScaffold } from './page/scaffold.ts'
import { oldVitestNote, scenarioScaffold, vitestScaffold } from './runner.ts'
import { type PackageFile, readPackage } from '../service/package-file.ts'
import { type PackageManager, packageManagerOf, testCommandOf } from '../service/package-manager.ts'
import type { Scaffold } from '../service/scaffold.ts'
import { adviceLines, trialText } from '../service/trial-text.ts'

const REPORTS_ADVICE = ['Add petrel-reports/ to .gitignore: failed tests write their reports there.', '']

/** Adds a starter test and its supporting files to a project. Existing files are never overwritten. */
export async function initCommand(folder: string, options: InitOptions): Promise<number> {
  const root = resolve(folder)
  if (!existsSync(root) || !statSync(root).isDirectory()) {
    throw new UsageError(
      'no-such-folder',
      `There is no folder ${root}. Create it first, or run petrel init inside your project.`,
    )
  }
  const project = readPackage(root)
  const way = options.devContainer === true ? undefined : await wayOf(root, project, options)
  const scaffold =
    way === undefined ? devContainerScaffold(project, root) : await scaffoldOf(way, root, project, options)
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
  const { trial, notes, obstacles } = scaffold
  const tests = testCommandOf(project, manager)
  const [test, record] = ['test', 'record'].map((name) => tests && `${manager.exec} petrel ${name} -- ${tests}`)
  if (options.json === true) {
    const found = trial && { obstacles: trial.obstacles, notes: [...trial.notes], test, record }
    printJson({ schema: 1, command: 'init', written, kept, next: [...setUp, ...commands], notes, obstacles, ...found })
  } else if (trial === undefined) {
    print(words(written, kept, adviceOf(scaffold), [...setUp, ...commands]))
    if (way === 'machine' && isWebApplication(root, project))
      print(`To test your page, run: ${manager.exec} petrel init --page`)
    else if (way !== 'page' && project?.scripts?.['start'] !== undefined)
      print(`To check your own service, run: ${test ?? `${manager.exec} petrel init --service`}`)
  } else {
    print(trialText(trial))
    print(words(written, kept, REPORTS_ADVICE, [...setUp, ...serviceSteps(manager, tests, commands)]))
  }
  return ExitCode.pass
}

function adviceOf({ obstacles = [], notes = [] }: Scaffold): readonly string[] {
  const lines = adviceLines(obstacles, notes)
  return lines.length === 0 ? [] : [...lines, '']
}

async function wayOf(root: string, project: PackageFile | undefined, options: InitOptions): Promise<Way> {
  const given = (['page', 'async', 'machine', 'service'] as const).find((way) => options[way] !== undefined)
  const { stdin: input, stdout: output } = process
  const isInteractive = input.isTTY && output.isTTY && options.json !== true
  return given ?? (await chooseWay(root, project, isInteractive ? { input, output } : undefined))
}

async function scaffoldOf(
  way: Way,
  root: string,
  project: PackageFile | undefined,
  { service = true }: InitOptions,
): Promise<Scaffold> {
  switch (way) {
    case 'page':
      return withSetUpFiles(project, await pageScaffold(root, project))
    case 'async':
      return withSetUpFiles(project, scenarioScaffold(root, project, ASYNC_SCENARIO))
    case 'machine':
      return withSetUpFiles(project, machineScaffold(root, project))
    case 'service':
      return await scaffoldService(root, project ?? {}, service)
  }
}

/** Loads the simulator on demand, because only `--service` tries a program out. */
async function scaffoldService(root: string, project: PackageFile, entry: string | true): Promise<Scaffold> {
  const { serviceScaffold } = await import('../service/scaffold.ts')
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

function machineScaffold(root: string, project: PackageFile | undefined): Scaffold {
  const tooOld = oldVitestNote(root, project)
  const test: Scaffold =
    tooOld === undefined
      ? vitestScaffold(root, ['simulation/register.test.ts', TEST])
      : { files: [], packages: ['petrel'], commands: ['npx petrel run'], notes: [tooOld] }
  const configPath = isCommonJs(project) ? 'petrel.config.mjs' : 'petrel.config.ts'
  return {
    ...test,
    files: [['simulation/register.ts', SYSTEM], ...test.files, [configPath, CONFIG]],
    commands: [...test.commands, 'npx petrel run --bug skips-sync'],
  }
}

function withSetUpFiles(project: PackageFile | undefined, scaffold: Scaffold): Scaffold {
  return { ...scaffold, files: [...setUpFiles(project), ...scaffold.files] }
}

/** The simulation folder has ES modules even in a CommonJS project. */
function setUpFiles(project: PackageFile | undefined): Scaffold['files'] {
  if (project === undefined) return [['package.json', PACKAGE]]
  return isCommonJs(project) ? [['simulation/package.json', MODULE_FOLDER]] : []
}

function isCommonJs(project: PackageFile | undefined): boolean {
  return project !== undefined && project.type !== 'module'
}

function missingPackages(project: PackageFile | undefined, needed: readonly string[]): readonly string[] {
  const present = { ...project?.dependencies, ...project?.devDependencies }
  const missing = needed.filter((name) => present[name.replace(/@\d+$/, '')] === undefined)
  return missing.map((name) => (name === 'petrel' ? ourselves() : name))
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
