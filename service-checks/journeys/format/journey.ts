/** The contents of a journey file. docs/reference/journey-files.md describes them for users. */
import type { TestAid } from '../../results/journey-results.ts'
import { type Fixture, MAX_FIXTURE_ROWS } from '../../../stores/contract/service-provider.ts'

/** Format 2 added shared tables, common headers, signatures, and references in the names of fields. */
export const JOURNEY_VERSION = 2

const MIB = 1024 * 1024

export const LIMITS = {
  fileBytes: 32 * MIB,
  /** Of the rows of one table that journeys share. */
  tableFileBytes: 128 * MIB,
  harBytes: 256 * MIB,
  bodyBytes: MIB,
  requestsPerJourney: 10_000,
  rowsPerFixture: MAX_FIXTURE_ROWS,
  files: 5000,
  /** Of JSON values. Real data stays far below it, and recursion over it is safe. */
  depth: 100,
} as const

export const DATABASE_KINDS = ['postgres', 'mysql', 'mongodb'] as const
export type DatabaseKind = (typeof DATABASE_KINDS)[number]

export type Row = Readonly<Record<string, unknown>>

export type { Fixture }

export type Fixtures = Readonly<Partial<Record<DatabaseKind, Fixture>>>

/** A query string or a form. A repeated name has a list. */
export type FormFields = Readonly<Record<string, string | readonly string[]>>

/** A field or a file of a multipart form, with either `text` or `base64`. */
export interface Part {
  readonly name: string
  readonly filename?: string | undefined
  readonly type?: string | undefined
  readonly text?: string | undefined
  readonly base64?: string | undefined
}

export const SIGNATURE_ALGORITHMS = ['sha1', 'sha256', 'sha512'] as const
export const SIGNATURE_ENCODINGS = ['hex', 'base64', 'base64url'] as const
export const KEY_ENCODINGS = ['base64', 'hex'] as const
/** How to turn the text of a key into bytes. Default: UTF-8. */
export type KeyEncoding = (typeof KEY_ENCODINGS)[number]

/** An HMAC that is computed each time the request is sent, as that of a webhook must be. */
export interface Signature {
  /** A reference to a secret. */
  readonly key: string
  readonly keyEncoding?: KeyEncoding | undefined
  readonly algorithm: (typeof SIGNATURE_ALGORITHMS)[number]
  readonly encoding: (typeof SIGNATURE_ENCODINGS)[number]
  /** What is signed, such as `<seconds>.<body>`. It can also have `<milliseconds>` and `<header:NAME>`. */
  readonly content: string
  /** The headers that have `<signature>` or the time. */
  readonly headers: Readonly<Record<string, string>>
  /** How far the signed time lies in the past, if a test chose one that is not the present. */
  readonly ageSeconds?: number | undefined
}

/** What a client sends. It has at most one kind of body. In a journey, its strings may contain references. */
export interface Message {
  readonly method: string
  /** Percent-encoded, without the query. */
  readonly path: string
  readonly query?: FormFields | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
  readonly cookies?: Readonly<Record<string, string>> | undefined
  readonly basicAuth?: { readonly user: string; readonly password: string } | undefined
  readonly json?: unknown
  readonly form?: FormFields | undefined
  readonly multipart?: readonly Part[] | undefined
  readonly text?: string | undefined
  readonly base64?: string | undefined
  readonly signature?: Signature | undefined
}

export interface JourneyRequest extends Message {
  /** The name by which later requests refer to its response. */
  readonly as?: string | undefined
  /** The path with `:id` for each parameter. Default: the path, with `:id` for each segment that has a reference. */
  readonly route?: string | undefined
  readonly status: number
  /** Where the response led, with `*` for the values. Forms report both success and failure with a redirect. */
  readonly redirect?: string | undefined
  /** True if the response reported GraphQL errors. */
  readonly hasErrors?: boolean | undefined
  /** True if the recorder saw rows change during the request. */
  readonly changedRows?: boolean | undefined
  readonly recordedWith?: TestAid | undefined
  /** True if the test sent it while another request was still open. */
  readonly concurrent?: boolean | undefined
}

/** A JSON Web Token that is signed again for each run. */
export interface TokenRecipe {
  readonly header: Row
  readonly claims: Row
  /** The name of the secret that signs it. */
  readonly key: string
  readonly keyEncoding?: KeyEncoding | undefined
}

/** The signature of a cookie: an HMAC-SHA256 in base64, which is computed again for each run. */
export interface CookieRecipe {
  /** What is signed. */
  readonly text: string
  /** The name of the secret that signs it. */
  readonly key: string
  readonly isPadded?: boolean | undefined
}

/** Without any field, the value must come from the environment. */
export interface SecretDeclaration {
  /** The value to use unless the environment has one, or the key with which to sign `jwt`. */
  readonly standIn?: string | undefined
  readonly jwt?: TokenRecipe | undefined
  readonly cookieSignature?: CookieRecipe | undefined
}

export interface Journey {
  readonly version: number
  /** Recording again under this name replaces the file, unless it has been edited. */
  readonly recording?: string | undefined
  /** A hash of the other fields as they were recorded, which shows later edits. */
  readonly checksum?: string | undefined
  /** An ISO time, at which the simulated clocks start. */
  readonly recordedAt?: string | undefined
  readonly secrets?: Readonly<Record<string, SecretDeclaration>> | undefined
  /** Sent with each request that does not have them itself. They describe the client and the address that it used. */
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** The columns of the fixtures in which stand-ins have replaced values, as `table.column`. */
  readonly maskedColumns?: readonly string[] | undefined
  readonly fixtures?: Fixtures | undefined
  readonly requests: readonly JourneyRequest[]
}

export function succeeded({ status, hasErrors }: Pick<JourneyRequest, 'status' | 'hasErrors'>): boolean {
  return status < 400 && hasErrors !== true
}
