/** Words what a recording lacks: the cause, and the way out. */
import { relative } from 'node:path'
import { plural } from '../../reports/text/words.ts'
import { LIMITS } from '../../service-checks/journeys/format/journey.ts'
import { unique } from '../../service-checks/search/data/lists.ts'
import type { DumpFailure, Omission, Problem } from '../../service-checks/agent/recorder/protocol.ts'

type ProblemOf<Kind> = Extract<Problem, { kind: Kind }>

const MAX_LISTED_MOCKS = 4

export const NOTHING_RECORDED =
  "no requests were recorded. Petrel records the Node.js processes that the command starts: their HTTP/1 servers, Fastify's inject, Hono, Next.js route handlers and tRPC callers. It does not see direct calls of a service class, or a server that was already running or is in a container. Record such a server with petrel record -- node server.js."

export const NO_DATABASE =
  'no database was seen, so the journeys have no fixtures. If the tests insert rows into a server, pass --database URL. If they use an imitation such as pg-mem, record them against a real server.'

const OMISSIONS: Readonly<Record<Omission, (count: number) => string>> = {
  'large body': (count) => `${plural(count, 'request')} with a body of more than ${LIMITS.bodyBytes / 2 ** 20} MiB.`,
  'undecodable body': (count) => `${plural(count, 'request')} whose target, input or compression could not be read.`,
  upgrade: (count) =>
    `${plural(count, 'WebSocket connection')}. To check what their messages write, send them in checkOperations.`,
  'sent by the service': (count) => `${plural(count, 'request')} that the service itself sent, as to a fake provider.`,
  'imitated request': (count) =>
    `${plural(count, 'call')} of a route handler with an object that is not a Request. Pass it a new Request(url, options).`,
  'unknown tRPC path': (count) =>
    `${plural(count, 'call')} of a tRPC caller, because the path at which the server has its router was not found. Pass it as in --trpc-path /api/trpc.`,
  'no complete response': (count) =>
    `${plural(count, 'request')} without a complete response, such as a stream of events or an aborted request.`,
}

const REMEDIES: Readonly<Record<DumpFailure, string>> = {
  login: 'Put its URL, with the password, in an environment variable or a .env file.',
  lock: 'A test keeps a table locked while it sends requests. Commit first, or create the rows in "setup".',
  size: 'Record against a smaller database, or pass --no-fixtures and create the rows in "setup".',
  other: 'Pass another address as --database URL, or pass --no-fixtures and create the rows in "setup".',
}

export function omissionTexts(omissions: readonly Omission[]): string[] {
  return Array.from(Map.groupBy(omissions, String).values(), (same) => `left out ${OMISSIONS[same[0]!](same.length)}`)
}

export function remoteText(host: string): string {
  return `the database at ${host} is not on a loopback address, so it is not read. To copy its rows into the journeys, pass --allow-remote-database.`
}

export function problemTexts(problems: readonly Problem[]): string[] {
  const all = <Kind extends Problem['kind']>(kind: Kind): ProblemOf<Kind>[] =>
    problems.filter((problem): problem is ProblemOf<Kind> => problem.kind === kind)
  const [transactions, mocks] = [all('open transaction'), all('mocks')]
  const embedded = Map.groupBy(all('embedded database'), ({ packageName }) => packageName)
  return unique([
    ...all('remote database').map(({ host }) => remoteText(host)),
    ...all('unreadable database').map(
      ({ database, cause, reason }) =>
        `fixtures are missing, because the database ${database} could not be read: ${reason}. ${REMEDIES[cause]}`,
    ),
    ...Array.from(
      embedded,
      ([name, { length }]) =>
        `${plural(length, 'request')} ran in a process that uses ${name}, whose data Petrel cannot read. Those that need rows from the tests will not replay. Record the tests against a PostgreSQL, MySQL or MongoDB server, or create the rows in "setup".`,
    ),
    ...(transactions.length === 0 ? [] : [transactionText(transactions.length)]),
    ...(mocks.length === 0 ? [] : [mockText(mocks)]),
  ])
}

function transactionText(count: number): string {
  return `${plural(count, 'request')} ran inside a transaction that a test had opened. No other connection sees its rows, so those that need them will not replay. While you record, let the tests commit and delete their rows instead of rolling back, or create the rows in "setup".`
}

function mockText(mocks: readonly ProblemOf<'mocks'>[]): string {
  const nameOf = ({ name, caller }: ProblemOf<'mocks'>): string =>
    `${name || 'a mock'}${caller === undefined ? '' : ` at ${relative('.', caller.file)}:${caller.line}`}`
  const groups = [...Map.groupBy(mocks, nameOf)].sort(([, a], [, b]) => b.length - a.length)
  const listed = groups.slice(0, MAX_LISTED_MOCKS).map(([name, { length }]) => `${name} (${plural(length, 'request')})`)
  const rest = groups.length > listed.length ? `, and ${groups.length - listed.length} more` : ''
  return `requests called mocks: ${listed.join(', ')}${rest}. Simulation runs the real code instead. If one replaces the login, those requests will not replay: send a real session or token in the tests, or check them with petrel test, which keeps the mocks. For a provider, add httpFake() or "modules" to the check.`
}
