import { UsageError } from '../../sim/validation/usage-error.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { listenForInterruption } from '../../runner/terminal/interruption.ts'
import { warn, print, printJson } from '../../runner/terminal/output.ts'
import { ProgressLine } from '../../runner/terminal/progress.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { runSession, type SessionRequest } from '../../systems/pipeline/client/run-session.ts'
import { defaultDirectory, layoutOf } from '../../systems/cluster/layout.ts'
import { DEFAULT_GATEWAY, readDeployment, settingsOf, tlsOf } from '../../systems/pipeline/deployment.ts'
import { parseAddress } from '../../runtime/net/addresses/address-text.ts'
import type { PipelineEntry } from '../../systems/pipeline/pipeline-system.ts'
import { findSources } from '../../systems/pipeline/tables/find-tables.ts'
import { type InputOptions, readingOf } from '../pipeline-flags.ts'
import { makeResultsFolder, report } from './report.ts'
import { fileWarnings, withoutResults } from '../../systems/pipeline/tables/file-warnings.ts'
import { fetchStatus } from '../../systems/pipeline/client/status.ts'
import { noGateway, scheduleGatewayNotice } from '../../systems/pipeline/client/patience.ts'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'
import type { PipelineStatus } from '../../nodes/pipeline/gateway/messages.ts'
import { knownClusterOf } from '../../systems/cluster/other-cluster.ts'
import { counted } from './counted.ts'
import { readPublished } from '../../systems/compose/published.ts'

/** Each session gets a folder of its own in it, so no file of the user's is replaced. */
const DEFAULT_RESULTS = 'results'

export interface PipelineClientOptions extends InputOptions {
  readonly data?: string
  readonly results?: string
  readonly address?: string
  readonly directory?: string
  readonly top?: number
  readonly timeout?: number
  readonly json?: boolean
}

/** Sends the files in a folder to a running pipeline and writes the results. */
export async function pipelineClientCommand(
  entry: PipelineEntry,
  words: readonly string[],
  options: PipelineClientOptions,
): Promise<number> {
  const { data, results = DEFAULT_RESULTS, top = 1, json = false, timeout } = options
  if (words.join(' ') === 'status') return statusCommand(entry.name, options)
  if (data === undefined || words.length > 0)
    throw new UsageError(
      'bad-request',
      `Usage: petrel client ${entry.name} --data FOLDER [--results FOLDER], or petrel client ${entry.name} status.`,
    )
  const system = await entry.load()
  const connection = gatewayFor(entry.name, options)
  const found = withoutResults(findSources(data, system.pipeline(1).sources), data, results)
  makeResultsFolder(results)
  const warnings = fileWarnings(found)
  for (const warning of warnings) warn(warning)
  const cancelled = listenForInterruption(['SIGINT']).signal
  const terminated = listenForInterruption(['SIGTERM']).signal
  const deadline = timeout === undefined ? undefined : AbortSignal.timeout(Math.ceil(timeout))
  const stopped = deadline === undefined ? terminated : AbortSignal.any([terminated, deadline])
  const progress = new ProgressLine()
  const say = (sentence: string): void => {
    progress.clear()
    warn(sentence)
  }
  const onProgress = (rows: number, table: string): void =>
    progress.draw(() => `sent ${rows.toLocaleString('en')} rows; reading ${table}`)
  let waitingFor = ''
  const onStatus = ({ problems }: PipelineStatus): void => {
    const now = problems.join('; ')
    if (now !== waitingFor) say(now === '' ? 'The pipeline is available again.' : `Waiting: ${now}.`)
    waitingFor = now
  }
  const reading = readingOf(entry, options)
  try {
    const from = {
      system,
      ...connection,
      onStatus,
      timeoutMs: timeout,
      configure: (version: string) => entry.load(settingsOf(version)),
      data,
      files: found.files,
    }
    const result = await runSession({ ...from, results, reading, top, cancelled, stopped, onProgress, say })
    progress.clear()
    if (result === undefined) {
      const resume = 'Run the same command within a minute to resume.'
      if (deadline?.aborted === true)
        throw new UnavailableError(`Timed out after ${timeout! / 1000} s${waitingFor && `: ${waitingFor}`}. ${resume}`)
      warn(`Interrupted. ${stopped.aborted ? resume : 'Partial output was removed.'}`)
      return ExitCode.interrupted
    }
    const { session, folder, read, written } = result
    for (const warning of result.warnings) warn(warning)
    report('client', { results: folder, read, ...found, warnings: [...warnings, ...result.warnings], written }, json, {
      session,
    })
    return ExitCode.pass
  } finally {
    progress.clear()
  }
}

async function statusCommand(system: string, options: PipelineClientOptions): Promise<number> {
  const { gateway, ...access } = gatewayFor(system, options)
  const notice = scheduleGatewayNotice(gateway, warn, options.timeout)
  const status = await fetchStatus(gateway, access, options.timeout ?? 5_000).finally(() => clearTimeout(notice))
  if (status === undefined) throw new UnavailableError(noGateway(system, gateway))
  const { sessions, maxSessions, problems, queues, version } = status
  if (options.json === true)
    printJson({ schema: 1, command: 'client', sessions, maxSessions, problems, queues, settings: settingsOf(version) })
  else
    print(
      [
        `Status: ${problems.join('; ') || 'ok'}`,
        `Sessions: ${sessions} of ${maxSessions}`,
        ...queues
          .filter(({ messages }) => messages > 0)
          .map(({ queue, messages }) => counted('queued', messages, queue)),
      ].join('\n'),
    )
  return problems.length === 0 ? ExitCode.pass : ExitCode.unavailable
}

function gatewayFor(
  system: string,
  { address, directory }: PipelineClientOptions,
): Pick<SessionRequest, 'gateway' | 'cluster' | 'tls'> {
  const layout = layoutOf(directory ?? defaultDirectory(system))
  const deployment = readDeployment(layout, system)
  const configured = readPublished(layout)?.[0] ?? deployment?.gateway ?? DEFAULT_GATEWAY
  return {
    gateway: address === undefined ? configured : addressIn(address),
    // An address without a directory may be that of any cluster, whatever is in the default directory.
    cluster: address === undefined || directory !== undefined ? knownClusterOf(layout) : undefined,
    ...tlsOf(layout, deployment),
  }
}

function addressIn(text: string): Address {
  try {
    return parseAddress(text)
  } catch (error) {
    throw new UsageError('bad-address', `--address: ${(error as Error).message}.`)
  }
}
