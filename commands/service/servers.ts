import { basename } from 'node:path'
import { unescape } from 'node:querystring'
import type { ProjectConventions } from '../../stores/databases/definition.ts'
import { STORES } from '../../stores/databases/stores.ts'
import type { Container } from './compose.ts'
import type { PrismaProject } from './prisma-project.ts'
import { expand, type Variables } from './variables.ts'

/** A database or broker that the service needs. */
export interface Server {
  readonly host: string
  /** An export of `petrel/testing`. */
  readonly factory: string
  readonly options: Readonly<Record<string, unknown>>
  /** SQL that runs before the schema files. */
  readonly preamble?: string | undefined
  readonly schemaFiles: readonly string[]
}

/** What a project says about its servers. */
export interface Clues {
  readonly variables: Readonly<Variables>
  readonly containers: readonly Container[]
  readonly dependencies: ReadonlySet<string>
  readonly prisma: PrismaProject | undefined
  /** The logins that a recording has seen. A project may have them in its source. */
  readonly logins: readonly { readonly kind: string; readonly database: string; readonly user?: string | undefined }[]
}

/** The servers, and the variables that point the service at them. */
export interface Wiring {
  readonly servers: Server[]
  readonly env: Variables
  readonly notes: string[]
  /** What the schema from the project's files lacks. */
  readonly schemaNotes: string[]
  /** What to do if the service does not come up. */
  readonly advice: string[]
}

const LOCAL = /^(?:localhost|127\.0\.0\.1|\[?::1\]?|host\.docker\.internal)$/
/** The URL parameters that change how a client behaves. Any other may hold a secret, or ask for TLS or another host. */
const HARMLESS_PARAMETER =
  /timeout|pool|^(?:(?:current_?)?schema|search_path|connection_?limit|pgbouncer|charset|time_?zone|app(?:lication_)?name|multipleStatements|retry(?:Reads|Writes)|readPreference|w|db)$/i

type Kind = Omit<ProjectConventions, 'containerImage'> & { readonly factory: string; readonly port: string }

const KINDS: readonly Kind[] = [
  ...Object.values(STORES).map(({ kind, port, project }) => ({ ...project, factory: kind, port: String(port) })),
  {
    factory: 'rabbitmq',
    host: 'rabbitmq',
    port: '5672',
    name: /^(?:rabbit|amqp)/i,
    clients: ['amqplib', 'rabbitmq-client'],
    usualVariable: 'AMQP_URL',
    usualUrl: 'amqp://localhost',
  },
]

export function hasSchema({ factory }: Pick<Server, 'factory'>): boolean {
  return KINDS.some((kind) => kind.factory === factory && kind.sqlAccount !== undefined)
}

/** Whether a Compose service is a database or broker. One whose Dockerfile cannot be read has only its variables. */
export function isServer(container: Container): boolean {
  return KINDS.some((kind) => isOfKind(container, kind))
}

export function wireServers(clues: Clues): Wiring {
  const { containers, variables, dependencies, prisma } = clues
  const isConfigured = (kind: Kind): boolean =>
    containers.some((container) => isOfKind(container, kind)) ||
    Object.values(variables).some(
      (value) => urlOf(kind, expand(value, variables)) || kind.clients.some((name) => name === value),
    )
  const isPrismas = (kind: Kind): boolean => kind.name.test(prisma?.provider ?? '')
  const kinds = KINDS.filter(
    (kind) => isPrismas(kind) || isConfigured(kind) || kind.clients.some((name) => dependencies.has(name)),
  )
  // A project that supports several SQL databases installs all their drivers, and uses one.
  const sqlKinds = kinds.filter(hasSchema)
  const sql = sqlKinds.find(isPrismas) ?? sqlKinds.find(isConfigured) ?? sqlKinds[0]
  const unused = sqlKinds.filter((kind) => kind !== sql && !isConfigured(kind))
  const wiring: Wiring = { servers: [], env: {}, notes: [], schemaNotes: [], advice: [] }
  if (unused.length > 0)
    wiring.notes.push(
      `The project has several SQL drivers. The test uses ${sql!.factory}(): check that "env" selects it.`,
    )
  for (const kind of kinds.filter((one) => !unused.includes(one)))
    wiring.servers.push(
      new Redirection(kind, { ...clues, prisma: isPrismas(kind) ? prisma : undefined }, wiring).server(),
    )
  return wiring
}

function isOfKind({ image, env }: Container, kind: Kind): boolean {
  if (image !== '') return kind.name.test(basename(image))
  const names = Object.keys(env)
  return (
    names.length > 0 && names.every((name) => kind.name.test(name)) && !names.some((name) => /HOST|UR[LI]/.test(name))
  )
}

function urlOf(kind: Kind, value: string): URL | undefined {
  if (!kind.name.test(value) || !/^[\w+]+:\/\//.test(value)) return undefined
  // The host and the port are replaced anyway, and examples often have words there.
  const text = value.replace(/^([\w+]+:\/\/(?:[^/?]*@)?)[^/?]*/, '$1host')
  return URL.canParse(text) ? new URL(text) : undefined
}

/** Adds to the wiring the variables that point the service at one simulated server. */
class Redirection {
  private readonly kind: Kind
  private readonly clues: Clues
  private readonly wiring: Wiring
  private readonly container: Container | undefined
  private readonly host: string
  private user = ''
  private database = ''
  /** Prisma's `schema` parameter. */
  private namespace: string | undefined

  constructor(kind: Kind, clues: Clues, wiring: Wiring) {
    this.kind = kind
    this.clues = clues
    this.wiring = wiring
    this.container = clues.containers.find((container) => isOfKind(container, kind))
    this.host = this.container?.name ?? kind.host
  }

  server(): Server {
    const { kind, host, clues, wiring } = this
    const urls = Object.entries(clues.variables).filter(([key, value]) => this.redirectUrl(key, value))
    const hosts = Object.entries(clues.variables).filter(([key, value]) => this.redirectHost(key, value))
    const { usualVariable: usualKey, usualUrl } = kind
    const seen = hasSchema(kind) ? clues.logins.find((login) => login.kind === kind.factory) : undefined
    this.user ||= seen?.user ?? ''
    this.database ||= seen?.database ?? ''
    if (clues.prisma !== undefined) {
      const { urlVariable = usualKey, directUrlVariable = urlVariable } = clues.prisma
      if (!(urlVariable in wiring.env)) this.redirectUrl(urlVariable, this.withLogin(usualUrl))
      wiring.env[directUrlVariable] ??= wiring.env[urlVariable]!
    } else if (urls.length + hosts.length === 0) {
      const blank = Object.keys(clues.variables).find(
        (key) => /UR[LI]$/.test(key) && this.isNamed(key.replace(/UR[LI]$/, '')),
      )
      this.redirectUrl(blank ?? usualKey, this.withLogin(usualUrl))
      const login = hasSchema(kind) ? `, user ${this.user} and database ${this.database}` : ''
      if (blank === undefined)
        wiring.advice.push(
          `The test guesses that the service reads ${usualKey}. If the address is in its source, use host ${host}, port ${kind.port}${login}.`,
        )
    }
    if (!hasSchema(kind)) return { host, factory: kind.factory, options: {}, schemaFiles: [] }
    const custom = Object.entries({ user: this.user, database: this.database }).filter(([, value]) => value)
    const isDefault = custom.every(([key, value]) => value === Reflect.get(kind.sqlAccount!, key))
    const namespace = this.namespace === 'public' ? undefined : this.namespace?.replaceAll('"', '""')
    return {
      host,
      factory: kind.factory,
      options: isDefault ? {} : Object.fromEntries(custom),
      preamble: namespace && `CREATE SCHEMA IF NOT EXISTS "${namespace}"; SET search_path = "${namespace}";`,
      schemaFiles: this.schemaFiles(),
    }
  }

  private schemaFiles(): readonly string[] {
    const { container, clues, wiring } = this
    const initFiles = container?.initFiles ?? []
    const skipped = initFiles.filter((path) => !path.endsWith('.sql')).map((path) => basename(path))
    if (skipped.length > 0)
      wiring.schemaNotes.push(
        `The test does not run these initialization files of "${this.host}": ${skipped.join(', ')}.`,
      )
    if (clues.prisma?.migrations.length === 0)
      wiring.schemaNotes.push(
        'Prisma has no migrations. For "schema", print the SQL with: npx prisma migrate diff --from-empty --script …',
      )
    return [...initFiles.filter((path) => path.endsWith('.sql')), ...(clues.prisma?.migrations ?? [])]
  }

  /** Gives a URL the user and the database that other variables have named. */
  private withLogin(usualUrl: string): string {
    const url = new URL(usualUrl)
    return Object.assign(url, { username: this.user || url.username, pathname: this.database || url.pathname }).href
  }

  private redirectUrl(key: string, value: string): boolean {
    const { kind, host, clues, wiring } = this
    const missing: string[] = []
    const url = urlOf(
      kind,
      expand(value, clues.variables, (name) => missing.push(name)),
    )
    if (url === undefined) return false
    // A password may contain a dollar sign, and is not needed.
    const unset = missing.filter((name) => value.includes(`\${${name}}`))
    if (unset.length > 0) wiring.notes.push(`${key} refers to ${unset.join(', ')}, which no env file sets.`)
    const parameters = url.search.slice(1).split('&').filter(Boolean)
    const nameOf = (parameter: string): string => parameter.split('=')[0]!
    const dropped = parameters.map(nameOf).filter((name) => !HARMLESS_PARAMETER.test(name))
    const kept = parameters.filter((parameter) => !dropped.includes(nameOf(parameter)))
    if (dropped.length > 0)
      wiring.notes.push(
        `The test leaves these parameters out of ${key}: ${dropped.join(', ')}. Its server has no TLS or password. Add back any other that the service needs.`,
      )
    // Without a password of their own, the simulated SQL servers accept any.
    const defaults = kind.sqlAccount
    const database = unescape(url.pathname.slice(1))
    this.user ||= unescape(url.username) || (defaults?.user ?? '')
    this.database ||= database || (defaults?.database ?? '')
    if (defaults && database !== '' && database !== this.database)
      wiring.notes.push(
        `${key} names the database ${database}, but the test has only one on "${host}": ${this.database}.`,
      )
    const login = defaults ? `${encodeURIComponent(this.user)}@` : ''
    const path = defaults ? `/${encodeURIComponent(this.database)}` : url.pathname
    const query = kept.length > 0 ? `?${kept.join('&')}` : ''
    wiring.env[key] = `${url.protocol.replace('+srv', '')}//${login}${host}${path}${query}`
    if (clues.prisma !== undefined) this.namespace ??= url.searchParams.get('schema') ?? undefined
    return true
  }

  private redirectHost(key: string, value: string): boolean {
    const { kind, host, container, clues, wiring } = this
    const prefix = /^(.*)HOST(?:NAME)?$/.exec(key)?.[1]
    if (prefix === undefined) return false
    const keyOf = (...names: string[]): string | undefined =>
      names.map((name) => prefix + name).find((name) => name in clues.variables)
    const portKey = keyOf('PORT')
    const hasPort = [kind.port, ...(container?.ports ?? [])].includes(clues.variables[portKey!] ?? '')
    if (!this.isNamed(prefix) && value !== host && !(hasPort && LOCAL.test(value))) return false
    Object.assign(wiring.env, { [key]: host }, portKey && { [portKey]: kind.port })
    if (!hasSchema(kind)) return true
    const settings = { user: keyOf('USER', 'USERNAME'), database: keyOf('DATABASE', 'NAME', 'DB') }
    for (const setting of ['user', 'database'] as const) {
      const name = settings[setting]
      if (name === undefined) continue
      this[setting] ||= expand(clues.variables[name]!, clues.variables) || kind.sqlAccount![setting]
      if (clues.variables[name] !== this[setting]) wiring.env[name] = this[setting]
    }
    return true
  }

  private isNamed(prefix: string): boolean {
    return this.kind.name.test(prefix) || (hasSchema(this.kind) && /^(?:DB|DATABASE)_$/.test(prefix))
  }
}
