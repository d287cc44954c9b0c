import type { Property } from '../../checks/property.ts'
import type { FaultNow } from '../../sim/faults/faults.ts'
import type { FileUrl, NodeProgramOptions } from '../../nodejs/program-options.ts'
import type { ServiceProvider } from '../../stores/contract/service-provider.ts'

/** Milliseconds, or a number with a unit such as `'30s'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`

/**
 * What `withFaults` may inject.
 * - `network`: a request or response is lost with its connection or delayed, or two hosts are partitioned.
 * - `crash`: `kill` (SIGKILL) and `power-loss` (unsynced writes are lost too), each followed by a restart.
 * - `deploy`: SIGTERM, a kill after ten seconds, and a restart.
 * - `pause`: a process freezes for a while.
 * - `disk`: file operations fail with EIO or ENOSPC.
 * - `clock`: a wall clock is wrong for a while.
 * - `http-error`: a service's HTTP call gets status 429 or 5xx, before or after the other service has done the work.
 * - `replica-lag`: a read replica falls behind for a while. `network` includes it.
 * - `failover`: a standby of PostgreSQL or Redis takes over, without the last acknowledged writes.
 */
export type FaultGroup =
  | 'network'
  | 'crash'
  | 'kill'
  | 'power-loss'
  | 'deploy'
  | 'pause'
  | 'disk'
  | 'clock'
  | 'http-error'
  | 'replica-lag'
  | 'failover'

/** Selects steps: requests, statements, commands and file writes. All given fields must match. */
export interface StepFilter {
  /** The first words of the step, such as `'POST /charges'`, `'INSERT INTO orders'` or `'COMMIT'`, or a pattern. */
  readonly request?: string | RegExp
  /** The service or replica that makes the request. The body is `test`. */
  readonly from?: string
  /** The service or replica that answers it. */
  readonly to?: string
  /** True selects the response, and false the request. */
  readonly response?: boolean
  /** Selects only the nth match, counted from 1. */
  readonly nth?: number
}

/** A filter, or just its `request`. */
export type StepSelector = string | RegExp | StepFilter

/** The options of `sim.withFaults`. */
export interface FaultOptions {
  /** The largest number of faults in one run. */
  readonly maxFaults?: number
  /** Injects faults only at these steps. */
  readonly only?: StepSelector | readonly StepSelector[]
  /** Says that every request of the work is meant to fail, as with 404. Otherwise that makes the verdict UNKNOWN. */
  readonly expectsErrors?: boolean
  /** Injects no faults at these steps. */
  readonly except?: StepSelector | readonly StepSelector[]
}

/** A Node.js program that runs as a service. */
export interface ServiceOptions extends NodeProgramOptions {
  /** The entry file, relative to the test file or to the project root. */
  readonly run: string | FileUrl
  /** Replicas of `api` are named `api-1`, `api-2` and so on. Each connection to `api` reaches one that is listening. */
  readonly replicas?: number
  /** Set to false to spare the service's process and disk. Its connections can still fail. */
  readonly faults?: boolean
  /**
   * The port to wait for, a line of output to wait for, or `'exit'` for a job that must finish. By default a service is
   * ready when it listens on any port, exits with code 0, or has run for three seconds without doing either.
   */
  readonly ready?: number | RegExp | 'exit'
  /** Services that must be ready before this one first starts. Databases always start first. */
  readonly dependsOn?: readonly string[]
  /** Restarts the service instead of failing the test, after an uncaught error or an exit that no fault explains. */
  readonly restartOnCrash?: boolean
  /** The version that a deploy starts. Its options replace the service's own, except that `env` is merged. */
  readonly next?: NodeProgramOptions & { readonly run?: string | FileUrl }
}

/** The result of `smtp()` or `httpFake()`. It is never killed, and checks compare what it receives. */
export interface FakeService {
  readonly isFake: true
  readonly faults?: undefined
}

/** The system that a script test runs against. */
export interface SimulationSetup {
  /** The name in reports and tokens. Default: derived from the name of the test. */
  readonly name?: string
  /** The services, by host name. */
  readonly services?: Readonly<Record<string, ServiceOptions | ServiceProvider | FakeService>>
  /** Checks of the operations passed to `sim.record`, such as `linearizable(register)`. */
  readonly properties?: readonly Property[]
  /** The virtual time after which an unfinished body fails. `sim.sleep` extends it. Default: 10 minutes. */
  readonly timeLimit?: Duration
  /** Failures that do not fail the test: a fingerprint, or part of the message or of the `file:line`. */
  readonly known?: readonly (string | RegExp)[]
}

/** The body of a script test. It runs once for every seed, so it must keep its state in its own variables. */
export type SimulationBody = (sim: Simulation) => unknown

/** Controls one run of a script test. */
export interface Simulation {
  /**
   * Runs `work` while faults hit the requests and file writes in flight, at most `maxFaults` of them. Then it ends these
   * faults, waits until the services are ready again, and returns the result of `work`.
   */
  withFaults<Result>(
    faults: readonly FaultGroup[],
    work: () => Result,
    options?: FaultOptions,
  ): Promise<Awaited<Result>>
  /** Like the other overload, with the fault groups `network`, `crash`, `deploy`, `pause` and `http-error`. */
  withFaults<Result>(work: () => Result, options?: FaultOptions): Promise<Awaited<Result>>
  /** Like `Promise.allSettled`, but tolerates only network errors and timeouts. It rejects with any other error. */
  allSettled<Value>(values: Iterable<Value>): Promise<PromiseSettledResult<Awaited<Value>>[]>
  /**
   * Ends all faults, restarts stopped services, and waits until no TCP data was sent and no file written for `quiet`
   * (default: 10 s). Services that poll are never quiet, so it waits no longer than `max` (default: 3 times `quiet`).
   * Unless `max` is given, it then waits for the timeouts of up to 15 minutes that were set since `withFaults` began.
   */
  settle(options?: { readonly quiet?: Duration; readonly max?: Duration }): Promise<void>
  /** Advances virtual time. */
  sleep(duration: Duration): Promise<void>
  /** Retries `check` until it neither throws nor returns false. Fails after `timeout` (default: 60 s). */
  eventually<Result>(check: () => Result, options?: { readonly timeout?: Duration }): Promise<Awaited<Result>>
  /** Retries `check` until it returns a truthy value, and returns that. Fails after `timeout` (default: 60 s). */
  waitFor<Result>(
    check: () => Result,
    options?: { readonly timeout?: Duration },
  ): Promise<Exclude<Awaited<Result>, false | null | undefined>>
  /** The first 10,000 requests and file writes since the body began, without their values. */
  steps(): { from: string; to: string; request: string; isWrite: boolean }[]
  /** A service with all its replicas, or one replica such as `api-2`. */
  service(name: string): ServiceHandle
  /** Resets the connection just before the next matching request, such as `'POST /charges'`, arrives. */
  loseRequest(request: StepSelector): void
  /** Resets the connection just before the response to the next matching request arrives. */
  loseResponse(request: StepSelector): void
  /** Answers the next matching HTTP request with an error status (default: 503). The service does not receive it. */
  failRequest(request: StepSelector, status?: number): void
  /** Replaces the response to the next matching HTTP request by an error status (default: 502). */
  failResponse(request: StepSelector, status?: number): void
  /** Holds the next matching message, and those behind it on its connection, until `release` or `settle`. */
  hold(step: StepSelector): { reached(): Promise<void>; release(): void }
  /** Kills and restarts a service just before the next matching message arrives. Default: the caller, unless that is the test. */
  killAt(step: StepSelector, service?: string): void
  /** Cuts the link between two services for `duration`, or until `settle`. The body's host is named `test`. */
  partition(one: string, other: string, duration?: Duration): Promise<void>
  /** Injects any other fault now. Its nodes are replicas, or services without replicas. */
  inject(fault: FaultNow): Promise<void>
  /**
   * Records an operation for the `properties` and returns its result. If `work` throws, the outcome is unknown and the
   * error is rethrown. Call `refuse` instead if the operation certainly had no effect.
   */
  record<Result>(input: unknown, work: (refuse: (reason?: string) => never) => Result): Promise<Awaited<Result>>
}

/** Inspects and controls a service. */
export interface ServiceHandle {
  /** The first port that it is listening on. Throws if there is none. */
  port(): number
  /** The lines that it has printed, across restarts, replica by replica. */
  output(): string[]
  /** The HTTP requests that have reached it, in order. */
  requests(): ServiceRequest[]
  /** The mails that it has accepted over SMTP, in order. */
  mails(): Promise<ReceivedMail[]>
  /** Reads a file from its disk as UTF-8. A relative path starts at `/app`. Throws if there is no such file. */
  readFile(path: string): string
  /** Like `readFile`, but returns the bytes. */
  readBytes(path: string): Uint8Array
  /** The sorted paths of the files on its disk below a folder (default: `/app`), relative to that folder. */
  files(folder?: string): string[]
  /** Sends SIGKILL. The service stays down until `start` or `sim.settle`. */
  kill(): Promise<void>
  /** Like `kill`, but unsynced writes may be lost. */
  powerOff(): Promise<void>
  /** Sends SIGTERM and waits for the exit, with a kill after ten seconds. The service stays down as after `kill`. */
  terminate(): Promise<void>
  /** Restarts the replicas gracefully, one after another, with the service's `next` version if it has one. */
  deploy(): Promise<void>
  /** Makes a read replica stop applying its primary's writes, for `duration` or until `sim.settle`. */
  lag(duration?: Duration): Promise<void>
  /** Runs `work`, and then replaces PostgreSQL or Redis by a standby that lacks everything written since this call. */
  failover<Result>(work: () => Result): Promise<Awaited<Result>>
  /** Starts a stopped service and waits until it is ready. */
  start(): Promise<void>
  // oxlint-disable typescript/no-explicit-any -- as in pg, rows are usable without a cast
  /** Queries a database service: SQL for PostgreSQL and MySQL, a command for MongoDB and Redis. */
  query<Result = any[]>(statement: string, parameters?: readonly unknown[]): Promise<Result>
}

/** A mail that a service accepted, even if its reply was lost. */
export interface ReceivedMail {
  /** The sender in the envelope. */
  readonly from: string
  /** The recipients in the envelope, which include Cc and Bcc. */
  readonly to: readonly string[]
  readonly subject: string
  readonly text: string | undefined
  readonly html: string | undefined
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  readonly attachments: readonly { filename: string | undefined; contentType: string; content: Uint8Array }[]
}

/** An HTTP request that a service received. */
export interface ServiceRequest {
  /** The host that sent it. */
  readonly from: string
  /** The replica that received it. */
  readonly to: string
  readonly method: string
  /** Includes the query string. */
  readonly path: string
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
  /** The status that the service responded with, even if the response was lost. */
  readonly status: number | undefined
}
