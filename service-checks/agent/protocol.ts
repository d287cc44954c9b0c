/** What `petrel test` (the hub) and the agent in each process of a suite send each other, as lines of JSON. */
import type { DataLibrary } from '../results/finding-cause.ts'
import type { StoreKind } from '../../stores/contract/statements.ts'
import type { UnsupportedPackage } from '../results/suite-results.ts'
import type { Obstacle } from '../../stores/contract/obstacle.ts'
import type { SqliteDump } from '../../stores/databases/sqlite/dump.ts'
import type { HttpHeaders } from '../../sim/protocols/http.ts'
import type { StepRequest } from '../../sim/protocols/steps.ts'

/** The name of the application in reports. */
export const API = 'api'

export type Base64 = string

export interface AgentSettings {
  /** The Unix socket or named pipe of the hub. */
  readonly hubPath: string
  /** The part of NODE_OPTIONS that loads the agent. */
  readonly preloadOption: string
  /** The files in this folder name the programs that are not part of the tests, one on each line. */
  readonly programsFolder: string
  readonly allowsRemoteDatabase: boolean
  /** The test files that this run does not need, as absolute paths. */
  readonly skippedFiles?: readonly string[]
  /** The only test files to run, if all others are to be skipped. */
  readonly onlyFiles?: readonly string[] | undefined
  /** True if the runner may run several test files at once. */
  readonly isParallel?: boolean | undefined
  /** Set with `--cache`: the folder to which the paths of inputs are relative. */
  readonly cacheRoot?: string | undefined
}

export interface HttpRequest {
  readonly method: string
  /** With its query. */
  readonly path: string
  readonly headers: HttpHeaders
  readonly body: Base64
}

export interface HttpResponse {
  readonly status: number
  readonly headers: HttpHeaders
  readonly body: Base64
}

/** A route that the application declares. `path` is in the syntax of its framework. */
export interface DeclaredRoute {
  readonly method: string
  readonly path: string
}

/** A request of the tests, once the application has answered it. */
export interface CapturedRequest {
  readonly id: number
  /** Equal for the requests to one application object. */
  readonly app: number
  /** Identifies the tRPC caller through which the call was made. */
  readonly context?: number | undefined
  readonly request: HttpRequest
  readonly response: HttpResponse
  /** The pattern that the framework has matched, in its own syntax. */
  readonly pattern: string | undefined
  /** The end of `pattern` that Express has declared. The router's prefix before it comes from the request's path. */
  readonly routerPattern?: string | undefined
  /** The application's routes. Set on its first request, if its framework lists them. */
  readonly declaredRoutes?: readonly DeclaredRoute[] | undefined
  readonly clientPort: number | undefined
  readonly usesLastingPool?: boolean | undefined
  /** Set if it cannot be repeated. */
  readonly obstacle: Obstacle | undefined
}

/** The request that has led to some work: one of the tests, or a copy that a trial has sent. */
export interface OriginId {
  readonly id: number
  readonly isTrial: boolean
}

export interface Frame {
  /** An absolute path. */
  readonly file: string
  readonly line: number
  /** The library that the line calls, directly or not. */
  readonly library?: DataLibrary | undefined
}

/** The server of an outgoing connection. `host` is a path if `port` is 0. */
export interface Peer {
  readonly host: string
  readonly port: number
  /** The address that the host has resolved to. */
  readonly address: string
  readonly protocol: StoreKind | 'sqlite' | 'http' | 'smtp' | 'other'
  /** True for a store whose connections all go through the hub. */
  readonly isRelayed: boolean
  /** What a store has sent before the client's first bytes. */
  readonly greeting?: Base64 | undefined
  /** Why a store is not relayed. */
  readonly obstacle?: Obstacle | undefined
  /** Set if the connection repeats a failed attempt of a trial that has ended. It identifies the call of that trial. */
  readonly reconnectOriginId?: number | undefined
}

export interface AgentStatus {
  readonly cpuMs: number
  /** True while a current request opens a connection. */
  readonly isConnecting: boolean
  /** The delay of the next timer that the application's own code has set for a current request. */
  readonly nextTimerMs: number | undefined
  /** The delay of the next timer that the application has set for any request of the tests, even an answered one. */
  readonly leftTimerMs: number | undefined
  /** True once a trial of the current check has called a mock. */
  readonly hasCalledMocks: boolean
}

export interface TrialClock {
  /** The offset that is added to the real time. */
  readonly offsetMs: number
  readonly stopsAtMs: number | undefined
}

/** The part of a test that is running. `none` covers the teardown, and the whole run under an unknown runner. */
export type TestPhase = 'set-up' | 'body' | 'none'

export interface MockCalls {
  readonly id: number
  readonly name: string
  readonly caller: Frame | undefined
  readonly calls: number
}

/** A leaf of some data, with the name of its field. */
export interface NamedValue {
  readonly name: string
  readonly value: string | number | boolean
}

/** One call that a trial has made to a mock. */
export interface MockCall {
  /** The id of the step. */
  readonly step: string
  readonly name: string
  readonly origin: OriginId | undefined
  readonly frames: readonly Frame[] | undefined
  readonly parameters: readonly NamedValue[]
  readonly outcome: 'returned' | 'resolved' | 'rejected' | 'failed by trial'
  readonly result: readonly NamedValue[]
}

export interface WaitingJob {
  /** The line that has scheduled the job. */
  readonly frame: Frame | undefined
  readonly canRun: boolean
}

export interface CopyOrder {
  /** The id of its origin. */
  readonly id: number
  readonly original: number
  /** Set if the request is from another test, and `original` only lends its application and its context. */
  readonly borrowed?: { readonly pattern: string | undefined; readonly original: number | undefined } | undefined
  readonly request: HttpRequest
  /** Replaces the client's address, so that a rate limit does not count the trials against the tests. */
  readonly clientAddress: string | undefined
}

export type SqliteReading = { readonly dump: SqliteDump } | { readonly obstacle: Obstacle }

/** A statement of a synchronous SQLite driver, without its parameters. */
export interface ExecutedStatement {
  readonly sql: string
  readonly step: StepRequest
  /** The rows before it, if it is the first write since a request of the tests has begun. */
  readonly before: SqliteReading | undefined
  /** Afterwards. */
  readonly isInTransaction: boolean
  /** True if the trial's `Aim` has failed it, or holds its request after it. */
  readonly isHit: boolean
  readonly error?: { readonly message: string; readonly code: string | undefined }
  readonly rows?: number
  readonly changedRows?: number
}

/** What a trial does to a step, if that is an `ExecutedStatement`. */
export interface Aim {
  readonly action: 'hold' | 'fail'
  /** The id of the step. Undefined for the first. */
  readonly step: string | undefined
  readonly occurrence: number
  /** The names that step ids have for the SQLite databases, by their number. */
  readonly services: Readonly<Record<number, string>>
}

/** The names of what a result depends on within its process. */
export interface Inputs {
  readonly code: readonly string[]
  readonly files: readonly string[]
  readonly variables: readonly string[]
}

export interface UsedInputs extends Inputs {
  /** The code that each repetition of a request runs again, and on which other routes therefore do not depend. */
  readonly repeatedCode: readonly string[]
}

export interface InputValues {
  readonly codeHash: string
  /** For each variable, its values at the start of the process and now. */
  readonly variables: readonly (readonly (string | undefined)[])[]
  /** A file or variable that the suite has used, and that is not among the inputs. */
  readonly newInput: string | undefined
}

/** What the hub can ask an agent to do. */
export interface AgentMethods {
  /** Answers once the process has handled everything that it has received. */
  status(): AgentStatus
  /** Starts a check, during which nothing leaves the process. */
  beginCheck(): { readonly obstacle?: Obstacle | undefined }
  /** The values of the secret variables, each with its name. */
  secrets(): readonly (readonly [value: string, name: string])[]
  endCheck(): void
  /** Returns the inputs of the trials since the previous call. This and the next two need `cacheRoot`. */
  takeInputs(): UsedInputs
  readInputs(inputs: Inputs): InputValues
  noteRepeatedCode(units: readonly string[]): void
  endTrial(): void
  /** Returns the response, or the message of an error. */
  sendCopy(order: CopyOrder): HttpResponse | string
  /** Returns the calls to mocks, and cancels `failMockAt`. */
  mockCalls(): readonly MockCalls[]
  failMockAt(step: string): void
  /** Fires the timer of `nextTimerMs` now. */
  runNextTimer(): void
  /** Runs each interval of the application's own code once. */
  runIntervals(origin: { readonly id: number }): void
  listJobs(): readonly WaitingJob[]
  /** Runs the job at `index` in the latest list. `id` identifies the origin of its steps. */
  runJob(order: { readonly id: number; readonly index: number }): void
  readSqlite(source: { readonly database: number; readonly isCopy: boolean }): SqliteReading
  /** Creates an empty copy if there is none. */
  writeSqliteCopy(order: { readonly database: number; readonly script: string }): Obstacle | undefined
  dropSqliteCopy(database: number): void
  /** Rolls back what the connection has open on the copy. Returns whether it still has a transaction. */
  leaveSqliteCopy(connection: number): boolean
}

export interface AgentCaller {
  call<Name extends keyof AgentMethods>(
    method: Name,
    ...argument: Parameters<AgentMethods[Name]>
  ): Promise<ReturnType<AgentMethods[Name]>>
}

export type HubMessage =
  /** A process of the suite listens on this port. */
  | { readonly type: 'port of suite'; readonly port: number }
  | { readonly type: 'call'; readonly id: number; readonly method: keyof AgentMethods; readonly argument: unknown }
  | { readonly type: 'data'; readonly socket: number; readonly bytes: Base64 }
  | { readonly type: 'end' | 'reset'; readonly socket: number }
  | { readonly type: 'release'; readonly request: number }
  | { readonly type: 'continue test'; readonly test: number }
  /** A statement of another process, which delays the suite as one of this process does. */
  | { readonly type: 'relaying' | 'relayed'; readonly statement: number }
  | { readonly type: 'begin trial'; readonly tracesLines: boolean; readonly clock: TrialClock }
  | { readonly type: 'aim'; readonly aim: Aim | undefined }
  | { readonly type: 'pause' | 'resume' | 'goodbye' | 'end hold' }

export interface Written {
  readonly socket: number
  readonly bytes: Base64
  readonly origin: OriginId | undefined
  readonly frames?: readonly Frame[] | undefined
}

export type AgentMessage =
  | { readonly type: 'hashed'; readonly socket: number; readonly inputs: readonly Base64[] }
  | { readonly type: 'result'; readonly id: number; readonly value: unknown; readonly error?: string }
  | { readonly type: 'listening'; readonly port: number }
  /** Sent once, at the first call to a server that no current request has made. */
  | { readonly type: 'calls in background' }
  /** A request has begun. `atMs` is undefined if the test fakes the date. */
  | { readonly type: 'began'; readonly request: number; readonly atMs: number | undefined }
  | { readonly type: 'test phase'; readonly phase: TestPhase; readonly file: string | undefined }
  /** The body of a test has ended. The runner waits for `continue test`. */
  | { readonly type: 'body ended'; readonly test: number }
  | { readonly type: 'file ended'; readonly file: string; readonly hasPassed: boolean }
  | { readonly type: 'test failed'; readonly name: string }
  | { readonly type: 'unsupported package'; readonly unsupported: UnsupportedPackage }
  /** A call outside any request, after this thread has had trials. `requestLine` is empty unless it is HTTP. */
  | {
      readonly type: 'later call'
      readonly socket: number
      readonly peer: Peer
      readonly requestLine: string
      readonly isWithheld: boolean
    }
  | { readonly type: 'answered'; readonly captured: CapturedRequest }
  | { readonly type: 'mock call'; readonly call: MockCall }
  | { readonly type: 'upgrade'; readonly path: string }
  /** `localPort` is undefined if no real connection was made. */
  | { readonly type: 'open'; readonly socket: number; readonly peer: Peer; readonly localPort: number | undefined }
  /** Bytes that the hub gets instead of the server. */
  | ({ readonly type: 'diverted' } & Written)
  /** A copy of bytes that a request of the tests has really exchanged. */
  | ({ readonly type: 'observed'; readonly side: 'client' | 'server' } & Written)
  /** Its bytes are an `ExecutedStatement`, and its `socket` is the negated number of the connection. */
  | ({ readonly type: 'executed'; readonly database: number } & Written)
  | { readonly type: 'close'; readonly socket: number }
  | { readonly type: 'obstacle'; readonly obstacle: Obstacle; readonly origin: OriginId | undefined }
  | { readonly type: 'crash'; readonly message: string; readonly frame: Frame | undefined }

export function stepIdOf(kind: 'request' | 'response', service: string, key: string): string {
  return `${API}${kind === 'request' ? '>' : '<'}${service} ${key}`
}

export function toBase64(bytes: Uint8Array | string): Base64 {
  return Buffer.from(bytes).toString('base64')
}

export function fromBase64(text: Base64): Buffer<ArrayBuffer> {
  return Buffer.from(text, 'base64')
}

/** Returns a listener for the text of a stream. */
export function messageReader<Message>(receive: (message: Message) => void): (text: string) => void {
  let rest = ''
  return (text) => {
    const lines = text.split('\n')
    lines[0] = rest + lines[0]!
    rest = lines.pop()!
    for (const line of lines) receive(JSON.parse(line) as Message)
  }
}
