/** What passes between `petrel record` and the processes that it records. */
import type { DatabaseAddress as StoreAddress } from '../../../stores/databases/definition.ts'
import { DATABASE_KINDS, type DatabaseKind } from '../../journeys/format/journey.ts'
import type { Exchange } from '../../journeys/import/exchange.ts'
import type { Variables } from '../../../sim/process/secret-variables.ts'
import type { Frame } from '../protocol.ts'

/** The address of a database whose rows journeys can hold. */
export type DatabaseAddress = StoreAddress & { readonly kind: DatabaseKind }

export function hasFixtures(address: StoreAddress): address is DatabaseAddress {
  return DATABASE_KINDS.some((kind) => kind === address.kind)
}

export interface RecordOrder {
  /** Undefined to read the databases that each process connects to. */
  readonly databases: readonly DatabaseAddress[] | undefined
  readonly allowsRemote: boolean
  /** The contents of the project's `.env` files. */
  readonly environments: readonly Variables[]
  /** True if a check will be written. */
  readonly needsSchema: boolean
}

export interface Settings extends RecordOrder {
  /** Only its owner can open it. Each thread appends its events to a file there. */
  readonly folder: string
  readonly preloadOption: string
  readonly dumpWorkerFile: string
}

/** The endings of the files in the folder. */
export const SUFFIXES = { events: '.events', rows: '.rows', schema: '.schema' } as const

/** The id of each database's fixture in the files of rows. */
export type FixtureIds = Readonly<Partial<Record<DatabaseKind, string>>>

export interface CapturedExchange extends Omit<Exchange, 'body' | 'fixtures' | 'rowsBefore' | 'mails'> {
  /** The order in which the requests of a thread arrived. */
  readonly sequence: number
  readonly bodyBase64: string
  readonly rowsBefore: FixtureIds | undefined
  /** True if something other than the previous requests has written those rows. */
  readonly hasNewRows: boolean
  /** True for the call of a tRPC procedure, whose target lacks the path at which the server has its router. */
  readonly isProcedure: boolean
  readonly isFromOtherProcess: boolean
}

/** Why a request is not in the journeys. */
export type Omission =
  | 'large body'
  | 'undecodable body'
  | 'upgrade'
  | 'sent by the service'
  | 'imitated request'
  | 'unknown tRPC path'
  | 'no complete response'

export type DumpFailure = 'login' | 'lock' | 'size' | 'other'

/** Why requests that are in the journeys may not replay. */
export type Problem =
  | { readonly kind: 'remote database'; readonly host: string }
  | {
      readonly kind: 'unreadable database'
      readonly database: string
      readonly cause: DumpFailure
      readonly reason: string
    }
  | RequestProblem

/** It is reported for each request that has it. */
export type RequestProblem =
  | { readonly kind: 'embedded database'; readonly packageName: string }
  | { readonly kind: 'open transaction' }
  | { readonly kind: 'mocks'; readonly name: string; readonly caller: Frame | undefined }

/** A process that has served requests. */
export interface Program {
  readonly variables: Variables
  /** What they were when it started, where that differs. A service that has read one then still uses that value. */
  readonly firstVariables: Variables
  readonly cwd: string
  /** Its main file and its arguments. */
  readonly command: readonly string[]
  readonly stores: readonly UsedStore[]
}

export type UsedStore = Pick<StoreAddress, 'kind' | 'port' | 'database' | 'user' | 'schema'>

export type DumpedSchema = { readonly kind: DatabaseKind; readonly schema: string | undefined } & (
  | { readonly text: string; readonly tables: readonly string[] }
  | { readonly failure: string }
)

export type CaptureEvent =
  /** Each is followed by an exchange or an omission, unless its response never ends. */
  | { readonly type: 'began' }
  | { readonly type: 'exchange'; readonly exchange: CapturedExchange }
  | { readonly type: 'omission'; readonly omission: Omission }
  /** It holds for the exchanges after it. */
  | { readonly type: 'program'; readonly program: Program }
  | { readonly type: 'mail'; readonly sequence: number; readonly text: string }
  /** `rows` is undefined if they could not be read. */
  | { readonly type: 'initial rows'; readonly rows: FixtureIds | undefined }
  | { readonly type: 'problem'; readonly problem: Problem }
