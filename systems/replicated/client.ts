import { createInterface } from 'node:readline'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { aborted, exitingOnSignals, listenForInterruption } from '../../runner/terminal/interruption.ts'
import { print, printJson, warn } from '../../runner/terminal/output.ts'
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { apiFetch } from '../cluster/api-token.ts'
import { isSetUp, readClient } from '../cluster/configuration.ts'
import { type DeadlineOptions, describeSilent, fetchUntil, runWithDeadline } from '../cluster/deadline.ts'
import type { Layout } from '../cluster/layout.ts'
import { checkedFetch, knownClusterOf, refusalOf, withForeign } from '../cluster/other-cluster.ts'
import { DEFAULT_CLIENT } from '../cluster/shared-options.ts'
import { splitWords } from '../cluster/split-words.ts'
import type { ClientCall } from '../cluster/system/membership.ts'
import type { Shown } from '../cluster/system/shown.ts'
import { isOffline } from '../compose/backup-requests.ts'
import { readPublished, refuseContainers, runsInContainers } from '../compose/published.ts'
import { fetchMembers } from './backup-over-http.ts'
import { backupWork } from './backup-requests.ts'
import { clientPage } from './client-page.ts'
import { ClientSession, type SessionOptions } from './client-session.ts'
import { MEMBER_HELP, memberWork } from './members/member-words.ts'
import { Operator } from './members/operator.ts'
import type { Members, ReplicatedSystem } from './system.ts'
import { raftMembers } from './members/requests.ts'
import { helpOf, parseRequest } from './requests.ts'

type Work = (session: ClientSession, deadline: AbortSignal) => Promise<Shown>

/** The default time that a newly added server may take to start. */
const DEFAULT_TIMEOUT_MS = 30_000

/** Sends one request or, without arguments, reads requests from standard input. */
export async function replicatedClient(
  layout: Layout,
  system: ReplicatedSystem,
  { words, options, address }: ClientCall,
): Promise<number> {
  const { name } = system
  const cluster = isOffline(words) ? undefined : knownClusterOf(layout)
  const place = { layout, system, client: options.name, timeoutMs: options.timeout, cluster }
  if (address !== undefined && !isOffline(words) && !addsServer(words)) refuseOtherServer(place, address)
  const backup = backupWork(place, words)
  if (backup === undefined) refuseContainers(layout, ['exec', 'n1', 'petrel', 'client', name, ...words])
  if (options.http !== undefined) {
    if (words.length > 0)
      throw new UsageError('bad-request', `--http cannot be combined with a request ("${words.join(' ')}").`)
    return clientPage(place, options.http, options)
  }
  const work = words.length === 0 ? undefined : workOf(place, words, address)
  if (typeof work === 'string') throw new UsageError('bad-request', work)
  if (work === undefined && options.json === true) {
    throw new UsageError('no-request', `--json requires a request, such as petrel client ${name} status --json.`)
  }
  // These need no session, and `verify` and `recover` must work without a configuration.
  if (typeof backup === 'function') {
    if (options.name !== DEFAULT_CLIENT && !isOffline(words) && runsInContainers(layout))
      warn('--name has no effect on a backup from containers, which a client inside them takes. Remove it.')
    const diagnose: DeadlineOptions['diagnose'] = async (withinMs, ended) => {
      if (isOffline(words)) return undefined
      return runsInContainers(layout) ? diagnoseContainers(place, withinMs, ended) : diagnoseInNewSession(place)
    }
    const shown = await exitingOnSignals(() =>
      runWithDeadline({ timeoutMs: place.timeoutMs, diagnose, say: warn }, backup),
    )
    return report(withForeign(shown, place.cluster), words, options.json === true)
  }
  const { signal } = listenForInterruption(['SIGINT', 'SIGTERM', 'SIGHUP'])
  const session = await ClientSession.open(place)
  const done =
    work === undefined
      ? runInteractively(place, session, signal)
      : runOnce(place, session, work, words).then((shown) => report(shown, words, options.json === true))
  try {
    return await Promise.race([done, interrupted(session, signal)])
  } finally {
    await session.close()
  }
}

/** `add KEY VALUE` is a write. */
function addsServer([action, ...names]: readonly string[]): boolean {
  return action === 'replace' || (action === 'add' && names.length === 1)
}

/**
 * One address is not enough to reach a cluster: a server redirects to its leader by name, and the client needs the
 * cluster's parameters and key. So the address must be one of the directory's.
 */
function refuseOtherServer({ layout, system, client }: SessionOptions, address: Address): void {
  const servers = isSetUp(layout)
    ? (readPublished(layout) ?? Object.values(readClient(layout, system, client).servers))
    : []
  const given = formatAddress(address)
  const spellings = new Set([given, given.replace(/^localhost:/, '127.0.0.1:')])
  if (servers.some((server) => spellings.has(formatAddress(server)))) return
  throw new UsageError(
    'other-cluster',
    `--address ${given} is not a server in ${layout.directory}. A ${system.name} client needs the addresses of all servers, so pass --directory with a copy of that cluster's configuration.`,
  )
}

/** Gives up at once if all servers are another cluster's. The session then closes, so the request is never sent. */
async function runOnce(
  place: SessionOptions,
  session: ClientSession,
  work: Work,
  words: readonly string[],
): Promise<Shown> {
  const { layout, system, client, cluster } = place
  const refusal = refusalOf(cluster, Object.keys(readClient(layout, system, client).servers))
  return Promise.race([
    refusal,
    runWork(place, session, work).then((shown) => withForeign(shown, cluster, words[0] === 'status')),
  ])
}

function runWork(place: SessionOptions, session: ClientSession, work: Work): Promise<Shown> {
  const diagnose = (): Promise<string | undefined> => diagnoseCluster(session)
  return runWithDeadline({ timeoutMs: place.timeoutMs, diagnose, say: warn }, (deadline) => work(session, deadline))
}

async function diagnoseCluster(session: ClientSession): Promise<string | undefined> {
  return describeProblem(await session.ask(raftMembers.look))
}

function describeProblem({ leader, servers, answering }: Members): string | undefined {
  const silent = describeSilent(servers.filter((server) => !answering.includes(server)))
  if (leader !== null) return silent
  return silent === undefined ? `${servers.join(', ')} have not elected a leader` : `${silent}, and there is no leader`
}

async function diagnoseInNewSession(place: SessionOptions): Promise<string | undefined> {
  const session = await ClientSession.open(place)
  return diagnoseCluster(session).finally(() => session.close())
}

/** The host reaches only the HTTP API of the containers. */
async function diagnoseContainers(
  { layout, cluster }: SessionOptions,
  withinMs: number,
  ended: AbortSignal,
): Promise<string | undefined> {
  const url = nodeUrl(readPublished(layout)![0]!, 'http')
  const members = await fetchMembers(fetchUntil(checkedFetch(apiFetch(layout), cluster), ended), url, withinMs)
  return members === undefined
    ? `the service http has not reported the servers' status at ${url}`
    : describeProblem(members)
}

/** Parses the arguments into an action on a session, or returns an error message. */
function workOf(place: SessionOptions, words: readonly string[], address?: Address): Work | string {
  const { layout, system, timeoutMs: patienceMs = DEFAULT_TIMEOUT_MS } = place
  const backup = backupWork(place, words)
  if (typeof backup === 'string') return backup
  if (backup !== undefined) return (_session, deadline) => backup(deadline)
  const work = memberWork(words, address)
  if (typeof work === 'string') return work
  if (work !== undefined)
    return (session, deadline) => work(new Operator({ layout, system, session, deadline, patienceMs, say: warn }))
  const request = parseRequest(system.replication, words)
  return typeof request === 'string' ? request : (session) => session.ask(request)
}

function report(shown: Shown, words: readonly string[], json: boolean): number {
  show(shown, words, json)
  return exitCodeOf(shown)
}

async function interrupted(session: ClientSession, signal: AbortSignal): Promise<number> {
  await aborted(signal)
  if (session.isAsked) warn('interrupted before a response arrived: the request may still take effect.')
  return ExitCode.interrupted
}

/** Errors go to standard error, so that scripts read only values from standard output. */
function show({ outcome, text, warning, document }: Shown, words: readonly string[], json: boolean): void {
  if (warning !== undefined && !json) warn(warning)
  if (json) printJson({ schema: 1, command: 'client', request: words, outcome, ...document })
  else if (outcome === 'yes' || words[0] === 'status') print(text)
  else process.stderr.write(`${text}\n`)
}

function exitCodeOf({ outcome }: Shown): number {
  const codes = { yes: ExitCode.pass, no: ExitCode.violated, unknown: ExitCode.unknown, failed: ExitCode.unavailable }
  return codes[outcome]
}

/** Runs requests until the input ends or the user types `quit`. */
async function runInteractively(place: SessionOptions, session: ClientSession, signal: AbortSignal): Promise<number> {
  const { system } = place
  const isInteractive = process.stdin.isTTY === true
  const asked: string[] = []
  const codes: number[] = []
  const lines = createInterface({
    input: process.stdin,
    signal,
    ...(isInteractive ? { output: process.stdout } : {}),
    prompt: `${system.name}> `,
  })
  if (isInteractive) print('Type help for the commands, or quit to exit.')
  const prompt = (): void => {
    if (isInteractive) lines.prompt()
  }
  prompt()
  for await (const line of lines) {
    const words = splitWords(line)
    if (words[0] === 'quit' || words[0] === 'exit') break
    if (words[0] === 'help') print([...helpOf(system.replication), ...MEMBER_HELP, ...OWN_HELP].join('\n'))
    else if (words[0] === 'history') print(asked.map((text, index) => `${index + 1}  ${text}`).join('\n'))
    else if (words.length > 0) {
      asked.push(line.trim())
      codes.push(await runRequest(place, session, words))
    }
    prompt()
  }
  lines.close()
  return isInteractive ? ExitCode.pass : (WORST_FIRST.find((code) => codes.includes(code)) ?? ExitCode.pass)
}

/** Exit code priority for several requests: invalid request, unknown outcome, failure, negative result. */
const WORST_FIRST = [ExitCode.usage, ExitCode.unknown, ExitCode.unavailable, ExitCode.violated]

const OWN_HELP = [
  'backup FILE      write a verified backup',
  'verify FILE      check a backup',
  'history          show earlier requests',
  'help             show this list',
  'quit             exit',
]

async function runRequest(
  place: SessionOptions,
  session: ClientSession,
  words: ReturnType<typeof splitWords>,
): Promise<number> {
  const work = typeof words === 'string' ? words : workOf(place, words)
  if (typeof work === 'string') {
    print(work)
    return ExitCode.usage
  }
  const shown = withForeign(await runWork(place, session, work), place.cluster, words[0] === 'status')
  print(shown.text)
  return exitCodeOf(shown)
}
