import type { OperationsSetup } from '../../search/types.ts'

/** A request of a journey as it is about to be sent. */
export interface RequestToSign {
  readonly method: string
  /** With the query. */
  readonly path: string
  /** Their names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  readonly body: Uint8Array
  /** The time of the service's clock, as `Date.now()` gives it there. */
  readonly now: number
}

type AddedHeaders = Readonly<Record<string, string>> | undefined

/** Returns the headers to add or replace, or undefined to leave the request as it is. */
export type RequestSigner = (request: RequestToSign) => AddedHeaders | Promise<AddedHeaders>

/** What `checkJourneys` checks. Paths are relative to the test file or to the project root. */
export interface JourneysSetup<Context> extends Omit<OperationsSetup<Context>, 'operations' | 'setup'> {
  /** A folder of journey files, or one such file. */
  readonly journeys: string
  /** Where the requests go, such as `http://api:3000`. Default: the only program that listens and is not a fake. */
  readonly baseUrl?: string
  /** Runs before the first request of each journey, after its fixture has been loaded. */
  readonly setup?: NonNullable<OperationsSetup<Context>['setup']>
  /** Values for the secrets that journeys name. Default: the service's variable of that name, or else the test's. */
  readonly secrets?: Readonly<Record<string, string>>
  /** Signs each request just before it is sent, for a scheme that `petrel record` does not recognise. */
  readonly signRequest?: RequestSigner
  /** The routes that clients retry until they get a response. A request with an `Idempotency-Key` header always counts. */
  readonly retryable?: readonly string[]
  /** Routes that are not checked, such as `'POST /admin/*'`. Their requests are still sent to reach later states. */
  readonly exclude?: readonly string[]
  /** Checks only these routes, such as `'POST /orders/*'`, and their races with other routes. Default: all. */
  readonly routes?: readonly string[]
  /** An OpenAPI document in JSON or YAML. The result lists its routes that no journey reaches. */
  readonly openapi?: string
}
