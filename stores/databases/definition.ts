/** What Petrel must know about a kind of database. "Adding a store" in contributing/stores.md lists the steps. */
import type { StoreKind } from '../contract/statements.ts'
import type { Side } from '../../sim/protocols/decoder.ts'
import type { StepReader } from '../../sim/protocols/steps.ts'
import type { Fixture, StoreQuery, StoreState } from '../contract/service-provider.ts'
import type { MirroredState } from './data/mirrored-state.ts'
import type { RelayedServer } from './relay.ts'

/** One database of a running server. */
export interface DatabaseAddress {
  readonly kind: StoreKind
  /** A host, or the path of a Unix socket. */
  readonly host: string
  readonly port: number
  readonly database: string
  readonly user?: string | undefined
  readonly password?: string | undefined
  /** The database in which the user is defined, for a server that has users for each. */
  readonly authSource?: string | undefined
  readonly usesTls?: boolean | undefined
  /** The schema that a client has chosen for names without one. */
  readonly schema?: string | undefined
}

export type ServerAddress = Pick<DatabaseAddress, 'host' | 'port'>

/** What a client's own messages tell. Few protocols show the password. */
export type Login = Pick<DatabaseAddress, 'kind' | 'database' | 'user' | 'password'>

/** Is given every write of one client. Returns the database that a write is for, or undefined if it is for none. */
export type LoginReader = (bytes: Buffer) => Login | undefined

export interface Connection {
  /** Takes the same statements as `sim.service(name).query()`. */
  readonly query: StoreQuery
  close(): Promise<void>
}

/** One database of a running server. Its state never includes, and never changes, another database. */
export interface LiveDatabase extends Connection {
  /** Creates the reader for one connection to this database, or to a copy of it. */
  steps(): StepReader
  /** Each state has a baseline of its own. */
  state(): MirroredState & StoreState
  /** Returns a function that brings back the present rows and id counters. */
  save(): Promise<() => Promise<void>>
}

/** Copies all rows of a database into the fixture of a journey, and back. */
export interface FixtureFormat {
  /** Only reads. */
  dump(query: StoreQuery): Promise<Fixture>
  load(query: StoreQuery, fixture: Fixture): Promise<void>
}

export interface ConnectOptions {
  readonly isReadOnly?: boolean
  /** Whole seconds. Default: `TIMEOUT_MS`. */
  readonly lockTimeoutMs?: number
}

export interface StoreClient {
  connect(address: DatabaseAddress, options?: ConnectOptions): Promise<Connection>
  open(address: DatabaseAddress): Promise<LiveDatabase>
  readonly fixtures?: FixtureFormat
  /** For the `schema` of the check that `petrel record` writes: SQL, or the JSON of a list of commands. Only reads. */
  dumpSchema?(address: DatabaseAddress, query: StoreQuery): Promise<string>
  /** The schemas with the same tables as that of the address. They belong to other test workers. */
  copiesOfSchema?(address: DatabaseAddress, query: StoreQuery): Promise<readonly string[]>
}

/** What `petrel record` reads from the traffic of a connection that has a login and a state of its own. */
export interface SessionReader {
  /** False for a client's write that belongs to its login or its goodbye. */
  isStatement(bytes: Buffer): boolean
  /** Undefined unless these bytes of the server tell. */
  isInTransaction(bytes: Buffer): boolean | undefined
  /** The schema that this write of a client chooses for names without one. */
  schemaChosenBy?(bytes: Buffer): string | undefined
}

/** How `petrel init` recognises a server in a project. */
export interface ProjectConventions {
  /** The name of its service in a generated test. */
  readonly host: string
  /** Matches the names of its images, variables and URL schemes. */
  readonly name: RegExp
  /** The npm packages that connect to it. */
  readonly clients: readonly string[]
  readonly usualVariable: string
  readonly usualUrl: string
  /** Set for an SQL server: the user and the database that it has in simulation by default. */
  readonly sqlAccount?: { readonly user: string; readonly database: string }
  /** The version that a development container has, as the name of an image, such as `postgres:15`. */
  readonly containerImage: string
  /** What a development container needs, beyond Debian's servers. */
  readonly container?: { readonly dockerfile: string; readonly runArgs: readonly string[] }
}

/** A definition is loaded into every process of a user's command, so all that is heavy is behind `client`. */
export interface StoreDefinition {
  /** Also the name of its function in `petrel/testing`. */
  readonly kind: StoreKind
  readonly name: string
  readonly port: number
  readonly schemes: readonly string[]
  /** The schemes that imply TLS. */
  readonly tlsSchemes?: readonly string[]
  /** Set if it can be simulated on a server that is already running: the variable for that server's URL. */
  readonly serverVariable?: string
  /** The database of a URL that names none. */
  readonly defaultDatabase?: string
  /** Matches the variables in which projects keep its password. */
  readonly passwordVariable: RegExp
  readonly project: ProjectConventions
  /** Returns a reader if these bytes, which are among a client's first, are in this store's protocol. */
  recognise(bytes: Buffer): LoginReader | undefined
  readonly session?: SessionReader
  /**
   * For `petrel test`: whether these bytes, which are the first from their side, begin this store's protocol. After a
   * `greeting` of the server, the client's answer decides.
   */
  opening?(side: Side, bytes: Buffer): 'plain' | 'encrypted' | 'greeting' | undefined
  /** True if its relay needs `hashedInputs`, because no driver ever sends the password. */
  readonly hashesPassword?: boolean
  /** Required with `opening`. */
  relay?(server: ServerAddress): Promise<RelayedServer>
  client(): Promise<StoreClient>
}

/** How long Petrel's own connections wait for a server or a lock. A blocked test may be holding the lock. */
export const TIMEOUT_MS = 3000

/** Closes the connection if `prepare` fails, so that it does not keep the process alive. */
export async function prepared<Result>(
  connection: Pick<Connection, 'close'>,
  prepare: () => Promise<Result>,
): Promise<Result> {
  try {
    return await prepare()
  } catch (error) {
    await Promise.allSettled([connection.close()])
    throw error
  }
}
