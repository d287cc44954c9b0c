import { existsSync } from 'node:fs'
import { basename, join, relative, resolve, sep } from 'node:path'
import { unescape } from 'node:querystring'
import { UsageError } from '../../explore/usage-error.ts'
import { Place } from '../../programs/modules/place.ts'
import { resolveFile } from '../../programs/modules/resolve-file.ts'
import { type NodeProgramOptions, readEnvFile } from '../../programs/program-options.ts'
import { type Container, readCompose, sqlFilesAt } from './compose.ts'
import { dependenciesOf, startablePackages } from './package-file.ts'
import { type Command, migrationCommand, startCommand } from './scripts.ts'

type Variables = Record<string, string>

/** `run` is absolute. */
export type DetectedProgram = NodeProgramOptions & { readonly run: string }

export interface DetectedServer {
  readonly host: string
  /** An export of `petrel/testing`. */
  readonly factory: string
  readonly options: Readonly<Record<string, string | undefined>>
  readonly schemaFiles: readonly string[]
  migrate?: DetectedProgram
}

/** The services of a first test. */
export interface Detected {
  readonly api: DetectedProgram
  readonly servers: readonly DetectedServer[]
  readonly notes: readonly string[]
}

/** `.env` comes last, because it holds real credentials and is missing in CI. */
const ENV_FILES = ['.env.test', '.env.example', '.env.sample', '.env.template', '.example.env', 'example.env', '.env']
const LOCAL = /^(?:localhost|127\.0\.0\.1|\[?::1\]?|host\.docker\.internal)$/
const KINDS = [
  {
    factory: 'postgres',
    host: 'db',
    port: '5432',
    name: /^(?:postg|pg(?!admin|bouncer|web)|timescale)/i,
    clients: ['pg', 'postgres', 'pg-promise'],
    usual: 'DATABASE_URL=postgres://postgres@localhost/postgres',
  },
  {
    factory: 'mysql',
    host: 'mysql',
    port: '3306',
    name: /^(?:mysql|mariadb)/i,
    clients: ['mysql', 'mysql2', 'mariadb'],
    usual: 'DATABASE_URL=mysql://root@localhost/test',
  },
  {
    factory: 'mongodb',
    host: 'mongo',
    port: '27017',
    name: /^mongo(?!-express)/i,
    clients: ['mongodb', 'mongoose'],
    usual: 'MONGODB_URI=mongodb://localhost/test',
  },
  {
    factory: 'redis',
    host: 'redis',
    port: '6379',
    name: /^(?:redis(?!insight|-commander)|valkey)/i,
    clients: ['ioredis', 'redis', 'bullmq', 'bull'],
    usual: 'REDIS_URL=redis://localhost',
  },
  {
    factory: 'rabbitmq',
    host: 'rabbitmq',
    port: '5672',
    name: /^(?:rabbit|amqp)/i,
    clients: ['amqplib', 'rabbitmq-client'],
    usual: 'AMQP_URL=amqp://localhost',
  },
] as const

type Kind = (typeof KINDS)[number]

/** Reads a project's scripts, env files and Compose file. */
export function detect(top: string, given: string | true): Detected {
  const [root, command] = entryOf(top, given)
  const folders = [root, new Place(join(root, 'package.json')).workspace]
  const usual = folders
    .flatMap((folder) => ENV_FILES.map((name) => join(folder, name)))
    .find((path) => existsSync(path))
  const named = (command.envFiles ?? []).filter((path) => basename(path) !== '.env')
  const envFiles = named.length > 0 ? named : [usual ?? command.envFiles ?? []].flat()
  const fromFiles = Object.assign({}, ...envFiles.map((path) => readEnvFile(path))) as Variables
  // Values from .env must not end up in a file that is committed.
  const isPrivate = envFiles.some((path) => /(?<!example)\.(?:env|local)$/.test(path))
  const shareable = Object.entries(fromFiles).filter(
    ([key]) => !isPrivate || /(?:PORT|HOST|USER|NAME|DB|DATABASE)$/.test(key),
  )
  const containers = readCompose(folders, Object.fromEntries(shareable))
  const built = containers.filter(({ image }) => image === '')
  const own = built.find(({ name }) => name === basename(root)) ?? built[0]
  const env: Variables = { ...('PORT' in fromFiles ? {} : { PORT: '3000' }), ...own?.env, ...command.env }
  const variables = { ...fromFiles, ...env }
  const dependencies = dependenciesOf(root)
  const containerOf = (kind: Kind): Container | undefined =>
    containers.find(({ image }) => kind.name.test(basename(image)))
  const isConfigured = (kind: Kind): boolean =>
    containerOf(kind) !== undefined ||
    Object.values(variables).some((value) => urlOf(kind, value) || kind.clients.some((name) => name === value))
  const kinds = KINDS.filter((kind) => isConfigured(kind) || kind.clients.some((name) => dependencies.has(name)))
  // A project that supports several SQL databases installs all their drivers, and uses one.
  const sql = kinds.filter(hasSchema).find(isConfigured) ?? kinds.find(hasSchema)
  const unused = kinds.filter((kind) => hasSchema(kind) && kind !== sql && !isConfigured(kind))
  const servers = kinds
    .filter((kind) => !unused.includes(kind))
    .map((kind) => serverOf(kind, containerOf(kind), variables, env, root))
  const programOf = ({ file, arguments: items = [], preload = [] }: Command): DetectedProgram => {
    const from = (path: string): string => relative(new Place(file).root, path).replaceAll(sep, '/')
    return {
      run: file,
      ...(items.length > 0 && { arguments: items }),
      ...(from(root) !== '' && { cwd: from(root) }),
      ...(preload.length > 0 && { preload }),
      ...(envFiles.length > 0 && { envFile: envFiles.length === 1 ? from(envFiles[0]!) : envFiles.map(from) }),
      env,
    }
  }
  const migration = migrationCommand(root)
  if (migration && servers[0] && hasSchema(servers[0])) servers[0].migrate = programOf(migration)
  const notes = containers
    .filter((container) => container !== own && !servers.some(({ host }) => host === container.name))
    .map(
      ({ name }) =>
        `The Compose service ${JSON.stringify(name)} is not in the test. If it is needed, add it, or a fake, to "services".`,
    )
  if (unused.length > 0)
    notes.push(`The project has several SQL drivers. The test uses ${sql!.factory}(): check that "env" selects it.`)
  if (isPrivate)
    notes.push('The test loads your local env file, which CI will not have. Copy what it needs to .env.test.')
  return { api: programOf(command), servers, notes }
}

function entryOf(root: string, given: string | true): readonly [root: string, command: Command] {
  const file = given === true ? undefined : resolveFile(resolve(root, given))
  const command = given === true || file ? startCommand(root, file) : undefined
  if (command) return [root, command]
  const packages = given === true ? startablePackages(root).filter((folder) => folder !== root) : []
  if (packages.length === 1) return entryOf(packages[0]!, true)
  const choices = packages.map((folder) => `\n  petrel init ${relative(process.cwd(), folder)} --service`).join('')
  const problem = given === true ? `Found no entry file in ${root}` : `There is no file ${resolve(root, given)}`
  throw new UsageError(
    'no-such-file',
    choices
      ? `This workspace has several services. Choose one:${choices}`
      : `${problem}. Name the file that starts your service: petrel init --service src/server.ts`,
  )
}

function hasSchema({ factory }: Pick<DetectedServer, 'factory'>): boolean {
  return factory === 'postgres' || factory === 'mysql'
}

function urlOf(kind: Kind, value: string): URL | undefined {
  return value.includes('://') && kind.name.test(value) && URL.canParse(value) ? new URL(value) : undefined
}

/** Adds to `env` the variables that point the service at the simulated server. */
function serverOf(
  kind: Kind,
  container: Container | undefined,
  variables: Variables,
  env: Variables,
  root: string,
): DetectedServer {
  const host = container?.name ?? kind.host
  const options: Record<string, string | undefined> = {}
  const redirect = ([key, value]: readonly [string, string]): boolean => {
    const url = urlOf(kind, value)
    if (url !== undefined) {
      // Without a password of their own, the simulated SQL servers accept any.
      const user = hasSchema(kind) && url.username ? `${url.username}@` : ''
      env[key] = `${url.protocol.replace('+srv', '')}//${user}${host}${url.pathname}`
      options['user'] ||= unescape(url.username)
      options['database'] ||= unescape(url.pathname.slice(1))
      return true
    }
    const prefix = /^(.*)HOST(?:NAME)?$/.exec(key)?.[1]
    if (prefix === undefined) return false
    const setting = (...names: string[]): string | undefined =>
      names.map((name) => variables[prefix + name]).find(Boolean)
    const hasPort = [kind.port, ...(container?.ports ?? [])].includes(setting('PORT') ?? '')
    const isNamed = kind.name.test(prefix) || (hasSchema(kind) && /^(?:DB|DATABASE)_$/.test(prefix))
    if (!isNamed && value !== host && !(hasPort && LOCAL.test(value))) return false
    Object.assign(env, { [key]: host }, setting('PORT') && { [`${prefix}PORT`]: kind.port })
    options['user'] ||= setting('USER', 'USERNAME')
    options['database'] ||= setting('DATABASE', 'NAME', 'DB')
    return true
  }
  if (Object.entries(variables).filter(redirect).length === 0) redirect(kind.usual.split('=') as [string, string])
  const custom = Object.entries(options).filter(([, value]) => value && hasSchema(kind))
  const isDefault = custom.every(([, value]) => value === 'postgres')
  const schemaFiles = hasSchema(kind)
    ? [...(container?.schemaFiles ?? []), ...sqlFilesAt(join(root, 'prisma/migrations'))]
    : []
  return { host, factory: kind.factory, options: isDefault ? {} : Object.fromEntries(custom), schemaFiles }
}
