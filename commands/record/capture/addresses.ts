import type { DatabaseKind } from '../../../services/journeys/format/journey.ts'
import { percentDecoded } from '../../../services/journeys/format/leaves.ts'
import type { Variables } from '../../../services/journeys/import/secret-table.ts'
import type { DatabaseAddress } from './protocol.ts'

const SCHEMES: ReadonlyMap<string, readonly [DatabaseKind, defaultPort: number]> = new Map([
  ['postgres:', ['postgres', 5432]],
  ['postgresql:', ['postgres', 5432]],
  ['mysql:', ['mysql', 3306]],
  ['mariadb:', ['mysql', 3306]],
  ['mongodb:', ['mongodb', 27_017]],
])
const PASSWORD_VARIABLES: Readonly<Record<DatabaseKind, RegExp>> = {
  postgres: /^(?:TEST_)?(?:PG|POSTGRES|DB|DATABASE|TYPEORM)_?(?:TEST_)?PASS(?:WORD)?(?:_TEST)?$/,
  mysql: /^(?:TEST_)?(?:MYSQL|MARIADB|DB|DATABASE|TYPEORM)_?(?:TEST_)?(?:PASS(?:WORD)?|PWD)(?:_TEST)?$/,
  mongodb: /^(?:TEST_)?(?:MONGO(?:DB)?|DB|DATABASE)_?(?:TEST_)?PASS(?:WORD)?(?:_TEST)?$/,
}

export function isLoopback(host: string): boolean {
  return host.startsWith('/') || /^(?:localhost|::1|(?:::ffff:)?127(?:\.\d{1,3}){3})$/.test(host)
}

/** Undefined unless the URL names one server and a database. Its parameters cannot redirect the connection. */
export function parseDatabaseUrl(text: string): DatabaseAddress | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const scheme = url && SCHEMES.get(url.protocol)
  if (url === undefined || scheme === undefined || url.hostname === '' || url.pathname.length < 2) return undefined
  const { searchParams: parameters } = url
  return {
    kind: scheme[0],
    host: percentDecoded(url.hostname).replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port || scheme[1]),
    database: percentDecoded(url.pathname.slice(1)),
    user: percentDecoded(url.username) || undefined,
    password: percentDecoded(url.password) || undefined,
    authSource: parameters.get('authSource') ?? undefined,
    usesTls: [...parameters].some(
      ([name, value]) => /^(?:ssl|tls|sslmode)$/.test(name) && /^(?:true|require|verify)/.test(value),
    ),
  }
}

/** A password cannot be seen on a connection. This takes it from where the project configures that connection. */
export function withPassword(address: DatabaseAddress, environments: readonly Variables[]): DatabaseAddress {
  const variables = environments.flatMap((environment) => Object.entries(environment))
  const isSameServer = ({ kind, host, port, user }: DatabaseAddress): boolean =>
    kind === address.kind &&
    port === address.port &&
    (host === address.host || (isLoopback(host) && isLoopback(address.host))) &&
    user === (address.user ?? user)
  const url = variables.flatMap(([, value = '']) => parseDatabaseUrl(value) ?? []).find(isSameServer)
  if (url !== undefined) {
    const authSource = url.authSource ?? url.database
    return { ...address, user: url.user, password: url.password, authSource }
  }
  // A variable does not say which server its password is for, so that is never sent to another machine.
  if (!isLoopback(address.host)) return address
  const password = variables.find(([name]) => PASSWORD_VARIABLES[address.kind].test(name))?.[1]
  return address.user === undefined ? address : { ...address, password }
}
