import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, join, posix, relative, resolve, sep } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isInside, Place } from '../../nodejs/helpers/place.ts'
import { resolveFile } from '../../nodejs/modules/resolve-file.ts'
import { type NodeProgramOptions, readEnvFile } from '../../nodejs/program-options.ts'
import { type Container, readCompose } from './compose.ts'
import { withStandaloneBuild } from './next-project.ts'
import { containersOf, type Observed, withObservedSchema } from './observed.ts'
import { dependenciesOf, startablePackages, usedPackages } from './package-file.ts'
import { packageManagerOf } from './package-manager.ts'
import { readPrisma } from './prisma-project.ts'
import { type Command, distinct, generatingScripts, migrationCommands, startCommands } from './scripts.ts'
import { hasSchema, isServer, type Server, wireServers } from './servers.ts'
import type { Variables } from './variables.ts'

/** `run` is absolute. */
export type DetectedProgram = Omit<NodeProgramOptions, 'env'> & { readonly run: string }

/** The services of a first test. */
export interface Detected {
  readonly api: DetectedProgram
  /** The variables of the service and of its migrations, beyond those in their env files. */
  readonly env: Readonly<Variables>
  /** The variables in the env files. */
  readonly fromFiles: Readonly<Variables>
  /** The variables that point the service at its servers. */
  readonly wired: readonly string[]
  readonly servers: readonly (Server & { readonly migrate?: DetectedProgram })[]
  /** Outside hosts, for which the test has a fake. */
  readonly fakes: readonly string[]
  readonly notes: readonly string[]
  /** Edits to the project that may be needed if the service does not come up. */
  readonly advice: readonly string[]
  /** How many candidates the project has for each choice. */
  readonly candidates: Choices
}

/** Which candidate to take, counting from the likeliest. */
export type Choices = Readonly<Record<'entry' | 'envFile' | 'migration', number>>

export interface DetectOptions {
  readonly choices?: Choices
  readonly observed?: Observed | undefined
  /** The schema of an SQL database that has none from Prisma or Compose. It is likelier to work than a migration tool. */
  readonly sqlFiles?: readonly string[] | undefined
}

export class NoEntryFile extends UsageError {
  constructor(message: string) {
    super('no-such-file', message)
  }
}

export const LIKELIEST: Choices = { entry: 0, envFile: 0, migration: 0 }

/** In order of preference. `.env` comes after all examples, because it holds real credentials and is missing in CI. */
const ENV_FILES = ['.env.test', '.env.example', '.env.sample', '.env.template', '.example.env', 'example.env']
const EXAMPLE_MARK = /[.-](?:example|sample|template|dist)(?=\.|$)/
const OTHER_EXAMPLE = /^\.?env[.-].*(?:example|sample|template|dist)|^\.env\.dev(?:elopment)?$/

/** Reads a project's scripts, env files, Prisma schema and Compose file. */
export function detect(top: string, given: string | true, options: DetectOptions = {}): Detected {
  const [root, commands] = entryOf(top, given, options.observed?.entries ?? [])
  return detectFor(root, commands, options)
}

/** Like `detect`, for a service whose commands are known. Their files need not exist. */
export function detectFor(root: string, commands: readonly Command[], options: DetectOptions): Detected {
  const { choices = LIKELIEST, observed, sqlFiles = [] } = options
  const command = commands[choices.entry]!
  const folders = [...new Set([root, workspaceOf(root)])]
  const envCandidates = envCandidatesOf(folders, command, ownContainer(readCompose(folders, {}), root), observed)
  const envFiles = envCandidates[choices.envFile] ?? []
  const fromFiles = Object.assign({}, ...envFiles.map((path) => readEnvFile(path))) as Variables
  // Values from .env must not end up in a file that is committed.
  const isPrivate = envFiles.some(isPrivateFile)
  const shareable = Object.entries(fromFiles).filter(
    ([key]) => !isPrivate || /(?:PORT|HOST|USER|NAME|DB|DATABASE)$/.test(key),
  )
  const containers = observed ? containersOf(observed) : readCompose(folders, Object.fromEntries(shareable))
  const own = ownContainer(containers, root)
  // Compose and the start script describe production, whose rate limits and costly hashes the tests turn off.
  const isForTests = observed !== undefined || envFiles.some((path) => basename(path).includes('test'))
  const production = Object.entries({ ...own?.env, ...command.env }).filter(
    ([key]) => !(isForTests && key in fromFiles),
  )
  const port = Number(fromFiles['PORT']) > 0 ? {} : { PORT: '3000' }
  const settings: Variables = { ...port, ...Object.fromEntries(production), ...observed?.env }
  const wiring = wireServers({
    variables: { ...fromFiles, ...settings },
    containers: containers.filter((container) => container !== own),
    dependencies: dependenciesOf(root),
    prisma: readPrisma(root),
    logins: observed?.stores ?? [],
  })
  const programOf = ({ file, folder = root, arguments: items = [], preload = [] }: Command): DetectedProgram => {
    const from = (path: string): string => relative(new Place(file).root, path).replaceAll(sep, '/')
    return {
      run: file,
      ...(items.length > 0 && { arguments: items }),
      ...(from(folder) !== '' && { cwd: from(folder) }),
      ...(preload.length > 0 && { preload }),
      ...(envFiles.length > 0 && { envFile: envFiles.length === 1 ? from(envFiles[0]!) : envFiles.map(from) }),
    }
  }
  const migrations = migrationCommands([...new Set([...folders, ...usedPackages(root)])]).map(programOf)
  const schemas = [...withSqlFiles(wiring.servers, sqlFiles), ...schemaCandidates(wiring.servers, migrations, observed)]
  const servers = schemas[choices.migration] ?? wiring.servers
  const isDumped = observed?.schemas.some((schema) => 'file' in schema) === true && choices.migration === 0
  return {
    api: programOf(command),
    env: { ...settings, ...wiring.env },
    fromFiles,
    wired: Object.keys(wiring.env),
    servers,
    fakes: [],
    notes: [
      ...composeNotes(containers, own, servers),
      ...wiring.notes,
      ...(isDumped ? [] : wiring.schemaNotes),
      ...(wiring.schemaNotes.length > 0 ? [] : emptySchemaNotes(servers)),
      ...(isPrivate
        ? ['The test loads your local env file, which CI will not have. Copy what it needs to .env.test.']
        : []),
    ],
    advice: [
      ...copiesToMake(root),
      ...generatingScripts(root).map(
        (name) => `If a generated file is missing, run: ${packageManagerOf(root).name} run ${name}`,
      ),
      ...wiring.advice,
    ],
    candidates: { entry: commands.length, envFile: envCandidates.length, migration: schemas.length },
  }
}

function workspaceOf(root: string): string {
  return new Place(join(root, 'package.json')).workspace
}

function withSqlFiles(servers: readonly Server[], sqlFiles: readonly string[]): readonly Detected['servers'][] {
  const database = servers.find(hasSchema)
  if (database === undefined || sqlFiles.length === 0) return []
  const schemaFiles = database.schemaFiles.length > 0 ? database.schemaFiles : sqlFiles
  return [servers.map((server) => (server === database ? { ...server, schemaFiles } : server))]
}

/** The servers with each way to create their tables, likeliest first. */
function schemaCandidates(
  servers: readonly Server[],
  migrations: readonly DetectedProgram[],
  observed: Observed | undefined,
): readonly Detected['servers'][] {
  const migrated = servers.find(hasSchema)
  const dumped = servers.map((server) => observed && withObservedSchema(server, observed))
  const withMigration = (migrate: DetectedProgram): Detected['servers'] =>
    servers.map((server) => (server === migrated ? { ...server, migrate } : server))
  return [
    ...(dumped.some(Boolean) ? [servers.map((server, at) => dumped[at] ?? server)] : []),
    ...(migrated === undefined ? [] : migrations.map(withMigration)),
  ]
}

function emptySchemaNotes(servers: Detected['servers']): readonly string[] {
  return servers
    .filter((server) => hasSchema(server) && server.schemaFiles.length === 0 && server.migrate === undefined)
    .map(
      ({ host }) =>
        `The database "${host}" starts without tables. Unless the service creates them itself, give it a "schema" or a "migrate".`,
    )
}

function isPrivateFile(path: string): boolean {
  return /(?<!example)\.(?:env|local)$/.test(path)
}

/** The Compose service that is built from the project, or else from a folder around it. */
function ownContainer(containers: readonly Container[], root: string): Container | undefined {
  const built = containers.filter((one) => one.context !== undefined && isInside(one.context, root) && !isServer(one))
  const inRoot = built.filter(({ context }) => context === root)
  const candidates = inRoot.length > 0 ? inRoot : built
  return (
    built.find(({ name }) => name === basename(root)) ??
    candidates.find((one) => one.hasMainDockerfile) ??
    candidates[0]
  )
}

/** The sets of env files that the service may need. */
function envCandidatesOf(
  folders: readonly string[],
  command: Command,
  own: Container | undefined,
  observed: Observed | undefined,
): readonly (readonly string[])[] {
  const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile()
  const named = [command.envFiles ?? [], own?.envFiles ?? []].map((paths) =>
    paths.filter((path) => isFile(path) && basename(path) !== '.env'),
  )
  const usual = folders.flatMap((folder) => {
    const others = readdirSync(folder)
      .filter((name) => OTHER_EXAMPLE.test(name))
      .sort()
    return [...ENV_FILES, ...others, '.env'].map((name) => [join(folder, name)].filter(isFile))
  })
  const found = [...named, ...usual, command.envFiles ?? []].filter((paths) => paths.length > 0)
  // The tests may not load the modules that need the other variables.
  const sets = observed ? [[], ...found].map((paths) => [...new Set([...paths, ...observed.envFiles])]) : found
  return [...new Map(sets.map((paths) => [JSON.stringify(paths), paths])).values()]
}

/** Projects ship a configuration module as an example, and have Git ignore the copy. */
function copiesToMake(root: string): readonly string[] {
  const folders = ['.', 'src', 'config', 'src/config'].filter((folder) =>
    statSync(join(root, folder), { throwIfNoEntry: false })?.isDirectory(),
  )
  return folders.flatMap((folder) =>
    readdirSync(join(root, folder)).flatMap((name) => {
      const [example, copy] = [posix.join(folder, name), posix.join(folder, name.replace(EXAMPLE_MARK, ''))]
      const isMissing = /\.(?:[cm]?[jt]s|json)$/.test(copy) && !existsSync(join(root, copy))
      return isMissing ? `${copy} does not exist. Copy ${example} to it.` : []
    }),
  )
}

function composeNotes(
  containers: readonly Container[],
  own: Container | undefined,
  servers: readonly Server[],
): readonly string[] {
  return containers.flatMap((container) => {
    const name = JSON.stringify(container.name)
    if (container !== own && !servers.some(({ host }) => host === container.name))
      return `The Compose service ${name} is not in the test. If it is needed, add it, or a fake, to "services".`
    const { unread } = container
    return unread.length === 0
      ? []
      : `The test does not follow these settings of the Compose service ${name}: ${unread.join(', ')}.`
  })
}

function entryOf(
  root: string,
  given: string | true,
  observed: readonly Command[],
): readonly [root: string, commands: readonly Command[]] {
  const file = given === true ? undefined : resolveFile(resolve(root, given))
  const scripted = given === true || file ? startCommands(root, file) : []
  // A start script knows what to preload.
  const seen = observed.map((entry) => scripted.find((one) => one.file === entry.file) ?? entry)
  const commands =
    given === true ? withStandaloneBuild(root, workspaceOf(root), distinct([...seen, ...scripted])) : scripted
  if (commands.length > 0) return [root, commands]
  const packages = given === true ? startablePackages(root).filter((folder) => folder !== root) : []
  if (packages.length === 1) return entryOf(packages[0]!, true, observed)
  const choices = packages.map((folder) => `\n  petrel init ${relative(process.cwd(), folder)} --service`).join('')
  const problem = given === true ? `Found no entry file in ${root}` : `There is no file ${resolve(root, given)}`
  throw new NoEntryFile(
    choices
      ? `This workspace has several services. Choose one:${choices}`
      : `${problem}. Name the file that starts your service: petrel init --service src/server.ts`,
  )
}
