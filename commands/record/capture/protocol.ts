/** What passes between `petrel record` and the processes that it records. */
import type { DatabaseKind } from '../../../services/journeys/format/journey.ts'
import type { Exchange } from '../../../services/journeys/import/exchange.ts'
import type { Variables } from '../../../services/journeys/import/secret-table.ts'

/** Holds the path of a private folder. It has the settings, and each thread appends its events to a file there. */
export const FOLDER_VARIABLE = 'PETREL_RECORD_FOLDER'
export const SETTINGS_FILE = 'settings.json'

export interface DatabaseAddress {
  readonly kind: DatabaseKind
  /** A host, or the path of a Unix socket. */
  readonly host: string
  readonly port: number
  readonly database: string
  readonly user?: string | undefined
  readonly password?: string | undefined
  /** MongoDB's database of users. */
  readonly authSource?: string | undefined
  readonly usesTls?: boolean | undefined
}

export interface Settings {
  /** Undefined to read the databases that each process connects to. */
  readonly databases: readonly DatabaseAddress[] | undefined
  readonly allowsRemote: boolean
  /** The contents of the project's `.env` files. */
  readonly environments: readonly Variables[]
}

export interface CapturedExchange extends Omit<Exchange, 'body'> {
  readonly bodyBase64: string
  /** The order in which the requests of a thread arrived. */
  readonly sequence: number
}

export type Problem =
  | { readonly kind: 'large body' | 'undecodable body' }
  | { readonly kind: 'remote database'; readonly host: string }
  | { readonly kind: 'unreadable database'; readonly database: string; readonly reason: string }

export type CaptureEvent =
  | { readonly type: 'exchange'; readonly exchange: CapturedExchange }
  | { readonly type: 'environment'; readonly variables: Variables }
  | { readonly type: 'problem'; readonly problem: Problem }
