import type { StoreKind } from '../contract/statements.ts'
import { addressOf, isLoopback } from './addresses.ts'
import type { DatabaseAddress, LoginReader, StoreDefinition } from './definition.ts'
import { MONGODB } from './mongodb/definition.ts'
import { MYSQL } from './mysql/definition.ts'
import { POSTGRES } from './postgres/definition.ts'
import { REDIS } from './redis/definition.ts'

export { isLoopback }

export const STORES: Readonly<Record<StoreKind, StoreDefinition>> = {
  postgres: POSTGRES,
  mysql: MYSQL,
  mongodb: MONGODB,
  redis: REDIS,
}

type Variables = Readonly<Record<string, string | undefined>>

/** A login is among the first messages, after the negotiation of TLS. */
const MAX_HANDSHAKE_WRITES = 2

/** Recognises a database client by the bytes that it sends, so that it does not matter which library it is. */
export function loginReader(stores: readonly StoreDefinition[] = Object.values(STORES)): LoginReader {
  let reader: LoginReader | undefined
  let writes = 0
  return (bytes) => {
    if (writes++ < MAX_HANDSHAKE_WRITES) for (const store of stores) reader ??= store.recognise(bytes)
    return reader?.(bytes)
  }
}

/** Undefined unless the URL names one server and a database. */
export function parseDatabaseUrl(text: string): DatabaseAddress | undefined {
  return Object.values(STORES)
    .flatMap((store) => addressOf(store, text) ?? [])
    .find(({ database }) => database !== '')
}

/** A password can seldom be seen on a connection. This takes it from where the project configures that connection. */
export function withPassword<Address extends DatabaseAddress>(
  address: Address,
  environments: readonly Variables[],
): Address {
  if (address.password !== undefined) return address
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
  const password = variables.find(([name]) => STORES[address.kind].passwordVariable.test(name))?.[1]
  return address.user === undefined ? address : { ...address, password }
}
