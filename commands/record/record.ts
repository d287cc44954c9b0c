import { basename } from 'node:path'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { safe } from '../../reports/text/text.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { warn } from '../../runner/terminal/output.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { DATABASE_KINDS } from '../../service-checks/journeys/format/journey.ts'
import { readHar } from '../../service-checks/journeys/import/har-file.ts'
import { slugOf } from '../../service-checks/journeys/import/identity.ts'
import { unique } from '../../service-checks/search/data/lists.ts'
import { isLoopback, parseDatabaseUrl, STORES } from '../../stores/databases/stores.ts'
import type { Variables } from '../../sim/process/secret-variables.ts'
import { type DatabaseAddress, hasFixtures } from '../../service-checks/agent/recorder/protocol.ts'
import { checkPlanOf, findCheck } from './check/check-plan.ts'
import { NO_DATABASE, NOTHING_RECORDED, omissionTexts, problemTexts, remoteText } from './gaps.ts'
import { environmentFiles } from './project.ts'
import type { RecordOptions } from './record-options.ts'
import { type Capture, captureCommand } from './run-command.ts'
import { saveRecording } from './save.ts'
import { withTrpcPath } from './trpc-path.ts'

/** Later arguments vary, and may be secret. */
const WORDS_IN_NAME = 3
const RECORD_THE_SERVER = 'To record everything, use the browser with petrel record -- node server.js.'

/** All messages go to standard error, so that standard output is that of the command alone. */
function say(...lines: readonly string[]): void {
  warn(lines.map((line) => safe(line, styleFor({}))).join('\n'))
}

export async function recordCommand(command: readonly string[], options: RecordOptions): Promise<number> {
  const { from, database } = options
  if ((from === undefined) === (command.length === 0))
    throw new UsageError('bad-option', 'Give either a command, as in petrel record -- npm test, or --from FILE.har.')
  if (database !== undefined && !options.fixtures)
    throw new UsageError('bad-option', '--database cannot be combined with --no-fixtures.')
  return from === undefined ? await recordProcesses(command, options) : await importHar(from, options)
}

export function databasesOf({ database, allowRemoteDatabase, fixtures }: RecordOptions): DatabaseAddress[] | undefined {
  if (!fixtures) return []
  const schemes = DATABASE_KINDS.map((kind) => `${STORES[kind].schemes[0]}://`)
  return database?.map((url) => {
    const address = parseDatabaseUrl(url)
    if (address === undefined || !hasFixtures(address))
      throw new UsageError(
        'bad-option',
        `--database needs a ${schemes.slice(0, -1).join(', ')} or ${schemes.at(-1)} URL with one host and the name of a database.`,
      )
    if (address.password !== undefined)
      throw new UsageError(
        'bad-option',
        '--database has a password, which other users can see in the process list. Leave it out here, and put the whole URL in an environment variable or a .env file.',
      )
    if (!isLoopback(address.host) && allowRemoteDatabase !== true)
      throw new UsageError('bad-option', remoteText(address.host))
    return address
  })
}

async function recordProcesses(command: readonly string[], options: RecordOptions): Promise<number> {
  const files = environmentFiles('.')
  const existingCheck = options.check === false ? undefined : findCheck('.', options.output)
  const plan = checkPlanOf(options, existingCheck)
  const order = {
    databases: databasesOf(options),
    allowsRemote: options.allowRemoteDatabase === true,
    environments: files,
    needsSchema: plan !== undefined,
  }
  const name = options.name ?? nameOf(command)
  const { capture, isStopping } = await captureCommand(command, order, (seen) => save(seen, name, files, options))
  if (capture.streams.flat().length === 0) return capture.exitCode === 0 ? ExitCode.unknown : capture.exitCode
  if (plan !== undefined && !isStopping) {
    // This loads the simulator.
    const { writeCheck } = await import('./check/write-check.ts')
    await writeCheck(plan, capture, options, say)
  }
  if (existingCheck !== undefined) say(`the project already has a check, in ${existingCheck}.`)
  return capture.exitCode
}

/** Returns the capture without what has been left out. */
async function save(
  seen: Capture,
  name: string,
  files: readonly Variables[],
  options: RecordOptions,
): Promise<Capture> {
  const capture = { ...seen, ...withTrpcPath(seen, options.trpcPath) }
  const { exitCode, wasInterrupted, streams, initialRows, omissions, problems } = capture
  const exchanges = streams.flat()
  for (const message of [...omissionTexts(omissions), ...problemTexts(problems)]) say(message)
  if (exchanges.length === 0) {
    say(NOTHING_RECORDED)
    return capture
  }
  const hasDatabase = exchanges.some(({ rowsBefore }) => rowsBefore !== undefined)
  if (options.fixtures && !hasDatabase && problems.every(({ kind }) => kind === 'mocks')) say(NO_DATABASE)
  const served = unique(exchanges.map(({ program }) => program)).flatMap((one) => [one.variables, one.firstVariables])
  const environments = [...served, process.env, ...files]
  // Ctrl+C is how the recording of a server ends. A suite that failed or was interrupted may not have reached all tests.
  const isComplete = wasInterrupted ? !exchanges.some(({ isFromSuite }) => isFromSuite) : exitCode === 0
  await saveRecording({ name, streams, environments, initialRows }, options, isComplete, say)
  return capture
}

function nameOf(command: readonly string[]): string {
  const words = command.slice(0, WORDS_IN_NAME).map((word) => basename(word))
  const firstOption = words.findIndex((word) => !/^\w[\w:.-]*$/.test(word))
  return slugOf(words.slice(0, firstOption < 0 ? undefined : firstOption).join(' ')) || 'command'
}

async function importHar(path: string, options: RecordOptions): Promise<number> {
  const har = readHar(path, options.host)
  const counts = Array.from(Map.groupBy(har.skipped, String), ([reason, { length }]) => `${reason} (${length})`)
  if (counts.length > 0) say(`kept the requests to ${har.host}. Left out: ${counts.join(', ')}.`)
  if (har.lacksCredentials)
    say(
      `${path} has no cookies or Authorization headers, so requests that need a login will not replay. Chrome and Edge omit them unless you export the HAR with sensitive data.`,
    )
  if (har.lacksResponseBodies)
    say(
      `${path} has no response bodies for its writes, so new ids cannot become references. Export the HAR with content.`,
    )
  else if (har.lacksPages)
    say(
      `${path} lacks the content of some pages, so CSRF tokens and ids from them will not replay. Browsers discard it when they leave a page. ${RECORD_THE_SERVER}`,
    )
  if (har.skipped.includes('missing body'))
    say(`browsers omit the body of an upload from a HAR file. ${RECORD_THE_SERVER}`)
  const name = options.name ?? (slugOf(basename(path)) || 'har')
  await saveRecording(
    { name, streams: [har.exchanges], environments: [process.env, ...environmentFiles('.')] },
    options,
    true,
    say,
  )
  return ExitCode.pass
}
