import { hash } from 'node:crypto'
import { setTimeout as passes } from 'node:timers/promises'
import { isWorthRetrying, MAX_SESSIONS_PER_UPLOAD } from '../../../nodes/pipeline/client/retries.ts'
import { pipelineUploader, type UploaderState } from '../../../nodes/pipeline/client/uploader.ts'
import { LOST, EXPIRED } from '../../../nodes/pipeline/gateway/messages.ts'
import { pipelineProtocol } from '../../../nodes/pipeline/gateway/protocol.ts'
import { aborted } from '../../../runner/terminal/interruption.ts'
import { UnavailableError } from '../../../runner/terminal/unavailable-error.ts'
import type { Address, Millis, Tagged } from '../../../sim/machine/machine.ts'
import { DataDirectoryInUse } from '../../../runtime/host/data/data-lock.ts'
import { hostMachine, type HostedMachine, type HostOptions } from '../../../runtime/host/host-machine.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import type { KnownCluster } from '../../../runtime/net/known-cluster.ts'
import { InputReader, type Reading } from '../tables/input-reader.ts'
import type { ReadCount } from '../tables/rejected-rows.ts'
import type { PipelineSystem } from '../pipeline-system.ts'
import { GATEWAY } from '../deployment.ts'
import { AnswerFiles } from './answer-files.ts'
import { foreignGateway, Patience } from './patience.ts'
import { TableSource, type TableSourceOptions } from './table-source.ts'
import { giveUp, openUnfinished, publish, type Unfinished } from './unfinished.ts'

export interface SessionRequest extends Pick<HostOptions, 'tls'>, Pick<TableSourceOptions, 'configure' | 'onStatus'> {
  readonly system: PipelineSystem
  readonly gateway: Address
  /** The gateway of any other cluster is refused. */
  readonly cluster?: KnownCluster | undefined
  /** The input folder. */
  readonly data: string
  readonly files: ReadonlyMap<string, readonly string[]>
  readonly results: string
  readonly reading: Reading
  /** The number of rows per group in ranked results. */
  readonly top: number
  /** Cancels the session permanently. */
  readonly cancelled: AbortSignal
  /** Stops this client, leaving the session to be resumed. */
  readonly stopped: AbortSignal
  /** The time after which `stopped` aborts, if the command has a deadline. */
  readonly timeoutMs?: Millis | undefined
  readonly onProgress: (rows: number, table: string) => void
  /** Receives status messages for the user. */
  readonly say: (message: string) => void
}

export interface SessionResult {
  readonly warnings: readonly string[]
  readonly session: string
  /** The folder with the results. */
  readonly folder: string
  readonly read: ReadonlyMap<string, ReadCount>
  readonly written: ReadonlyMap<string, number>
}

const SOURCE = 'files'
/** How long to wait for the gateway to confirm that the client has left. */
const LEAVE_TIMEOUT_MS: Millis = 2_000

/**
 * Uploads files to a pipeline's gateway and writes the results. Resumes an interrupted session with the same input.
 * Returns undefined if it is cancelled or stopped.
 */
export async function runSession(request: SessionRequest, attempt = 1): Promise<SessionResult | undefined> {
  const { system, results, data, top } = request
  const unfinished = openUnfinished(results, data)
  const { session, folder, isResumed } = unfinished
  if (isResumed) request.say(`Resuming session ${session}.`)
  const answers = new AnswerFiles(unfinished.answers, system, top)
  const reader = new InputReader(data, request.reading, system.inputRules)
  const source = new TableSource({
    ...request,
    reader,
    session,
    tables: system.pipeline(1).sources,
    rowsPerBatch: unfinished.rowsPerBatch,
    answers,
    publish: () => publish(unfinished),
  })
  const ended = await runUploader(request, unfinished, source)
  if (ended === 'taken') return runSession(request)
  if (source.written !== undefined) {
    const warnings = [...(source.check?.warnings() ?? []), ...answers.warnings]
    return { session, folder, read: reader.counts, written: source.written, warnings }
  }
  if (ended === undefined) return undefined
  const { other, ending } = ended
  if (ending!.kind === 'refused')
    throw new UnavailableError(`The gateway is busy: ${ending!.reason}. Try again later, or raise --max-clients.`)
  const { reason } = ending!
  const transient =
    reason === LOST
      ? 'a node lost its data or was reconfigured'
      : reason.startsWith(EXPIRED)
        ? 'it expired while this client was unreachable'
        : undefined
  if (!isWorthRetrying(reason, isResumed) || attempt === MAX_SESSIONS_PER_UPLOAD)
    throw new UnavailableError(`The session failed: ${transient ?? reason}.`)
  const cause = other === null ? (transient ?? reason) : `${other} has changed`
  request.say(`Session ${session} cannot continue (${cause}). Starting a new session.`)
  return runSession(request, attempt + 1)
}

/**
 * Runs the uploader and returns its final state, or undefined if it was stopped from here (on success or by a signal).
 * Returns `taken` if another client resumed the session first.
 */
async function runUploader(
  { system, gateway, cluster, say, cancelled, stopped, timeoutMs, tls }: SessionRequest,
  unfinished: Unfinished,
  source: TableSource,
): Promise<UploaderState | 'taken' | undefined> {
  const { session, working, isResumed } = unfinished
  const patience = new Patience(system.name, gateway, say, timeoutMs)
  let node: HostedMachine | undefined
  try {
    node = await hostMachine({
      self: `client-${session}`,
      machine: () =>
        pipelineUploader({ gateway: GATEWAY, source: SOURCE, session, digest: (rows) => hash('sha1', rows) }),
      protocol: pipelineProtocol,
      peers: { [GATEWAY]: gateway },
      log: silentLog,
      clientOf: cluster,
      dataDirectory: working,
      ...(tls === undefined ? {} : { tls }),
      services: { [SOURCE]: source },
      onNote: (event) => patience.noted(event),
    })
    const end = await Promise.race([
      node.ended,
      source.done,
      patience.over,
      foreignGateway(cluster),
      aborted(cancelled),
      aborted(stopped),
    ])
    if (end !== undefined && end.how !== 'exit') throw end.error ?? new Error(end.reason)
    if (end === undefined && source.written === undefined && stopped.aborted) return undefined
    if (end === undefined) await leaveSession(node, session, source.written !== undefined)
    const state = node.state() as UploaderState
    await node.stop()
    giveUp(unfinished)
    return end === undefined ? undefined : state
  } catch (error) {
    if (error instanceof DataDirectoryInUse) return 'taken'
    const isLost = error instanceof UnavailableError
    if (!isLost && node !== undefined) await leaveSession(node, session, false)
    await node?.stop()
    // If the gateway is merely unreachable, keep the session so that the same command can resume it.
    if (!isLost || (!isResumed && !patience.hasConnected)) giveUp(unfinished)
    throw error
  } finally {
    patience.end()
    await node?.stop()
  }
}

/** Tells the gateway that the client is leaving, which frees its session slot. */
async function leaveSession(node: HostedMachine, session: string, hasAnswers: boolean): Promise<void> {
  node.deliver(SOURCE, { type: 'session.leave', session, hasAnswers } as Tagged)
  await Promise.race([node.ended, passes(LEAVE_TIMEOUT_MS, undefined, { ref: false })])
}
