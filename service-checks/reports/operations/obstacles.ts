/** Words why `petrel test` could not check a route, and the way out. */
import { MAX_DATABASE_MIB, type Obstacle } from '../../../stores/contract/obstacle.ts'

const SIMULATE = 'Simulation can check it'

/** Each continues "because". */
const TEXTS: Readonly<Record<Obstacle['kind'], (subject: string | undefined) => string>> = {
  'no database': () => 'its process uses no database server that Petrel can see. Run the tests against a real one',
  'embedded database': (name) => `its process uses ${name}, whose writes cannot be sent to a copy`,
  'remote database': (server) =>
    `${server} is not on a loopback address. If it is a test server, pass --allow-remote-database`,
  'encrypted database': (server) => `its connection to ${server} asks for TLS. Turn that off for the tests`,
  'open transaction': () =>
    'a transaction stays open, as in tests that are rolled back. One session cannot race, so let the tests commit',
  'other client': (session) => `another program is connected to the database ${session}. Close it`,
  'session state': (what = 'a lock') => `a session of the tests holds ${what}, which it would lose`,
  'shared object': (name) => `it changes ${name}, which belongs to the whole server and has no copy. ${SIMULATE}`,
  'uncopied state': (name) => `it uses ${name}, which Petrel cannot copy or compare`,
  'other values': (path) =>
    `it writes another value to ${path} when it is repeated on the same rows, so it depends on something that the copy lacks. If that value does not matter, add it to "ignore"`,
  'list order': (path) =>
    `it reorders the items of a list. Add "${path}.(order)" to "strict" if their order matters, or else to "ignore"`,
  'old server': (oldest) => `its server is older than ${oldest}, the oldest that Petrel supports`,
  'changed by trial': (name) => `${name} changed on the server during a trial. Undo that, and exclude the route`,
  pooler: (server) =>
    `${server} is a connection pooler, such as PgBouncer. Let the tests connect to PostgreSQL directly`,
  standby: (server) =>
    `${server} is a read-only standby, which cannot hold a copy. Let the tests read from the primary`,
  'row security': (role) =>
    `row-level security hides rows from ${role}. Let the tests connect once as a superuser, or run: ALTER ROLE ${role} BYPASSRLS`,
  'memory limit': () => 'a copy might not fit into the maxmemory of Redis, and could evict your keys. Raise that limit',
  'server-wide': (what) => `it may reach beyond the copy of its database, through ${what}`,
  'schema change': () => 'the schema changes while it runs',
  'database error': (message) => `the database refuses: ${message?.replace(/\.$/, '')}`,
  process: (name) => `it hands work to another process or thread (${name}), which cannot be undone`,
  file: (name) => `it writes a file (${name}), which cannot be undone. ${SIMULATE}`,
  'unknown protocol': (server) => `it talks to ${server} in a protocol that cannot be replayed`,
  'unrecorded call': (call) => `a trial needs a reply that no test has received (${call})`,
  'unknown version': (name) => `it needs ${name}, a version that Petrel does not know`,
  stream: () => 'its response is streamed, aborted or returned synchronously, so it cannot be held',
  'large body': () => 'its body is over the limit of 1 MiB. Add a test with a smaller one',
  'large database': () => `its database is over the limit of ${MAX_DATABASE_MIB} MiB. Run the tests on less data`,
  nested: () => 'only other routes call it. Add a test that calls it directly',
  busy: (step) =>
    `its process was busy with other work for a minute${step ? ` (${step})` : ''}. Let the tests wait for that work, or turn it off`,
  'server clock': (response) =>
    `it gets ${response} when it is repeated later. Its statements use the time of the database, which cannot be set back, so give what expires a longer lifetime in the tests. ${SIMULATE}`,
  'other steps': (step) =>
    `it ${step ? `leaves out ${step}` : 'does something else'} when it is repeated at the end of its test. Remove stubs and close connections in a hook such as afterEach`,
  'not repeatable': (response) =>
    `it gets ${response} when it is repeated on the same rows. It depends on memory, such as a rate limit or a used-up mock. ${SIMULATE}`,
  memory: (path) => `it keeps state in memory${path ? ` (${path})` : ''}, which cannot be restored. ${SIMULATE}`,
  'unawaited write': (step) =>
    `its effect varies between runs on the same rows, and ${step} overlaps another of its statements. Await each before the next`,
  'late write': (step) => `it writes late, on a timer or thread that Petrel cannot follow (${step}). ${SIMULATE}`,
  callback: (step) =>
    `it continues in a callback after a synchronous statement (${step}), and only a promise can be held there. ${SIMULATE}`,
  timer: (line) => `a timer${line ? ` (${line})` : ''} may repair the damage of a fault later`,
  lease: (response) => `its retry after a fault gets ${response}, perhaps only until a lease expires. ${SIMULATE}`,
  hang: () => `a repeated request gets no response. ${SIMULATE}`,
  'hang after fault': () =>
    `it hangs after a failed statement or call, as when an error is not handled or a connection is not released. ${SIMULATE}`,
  'process ended': () => 'its process ended during the check',
}

/** One scheduled job concerns every route of a service, so this advice is not repeated for each. */
const TIMER_ADVICE = `If no timer does, set "timersRepair": false in petrel-test.json to fail on these findings. ${SIMULATE} too`

function describeCause({ kind, subject, dumpFailure, skippedStep }: Obstacle): string {
  if (skippedStep !== undefined)
    return `it keeps state in memory, and skips ${skippedStep} when it is repeated. If a cache answers instead, turn that off in the tests. ${SIMULATE}`
  const text = TEXTS[kind](subject)
  return dumpFailure === undefined ? text : `${text}. A copy by pg_dump would avoid that, but failed: ${dumpFailure}`
}

/** For the row of one route. */
export function obstacleText(obstacle: Obstacle): string {
  const { finding } = obstacle
  return `${finding === undefined ? '' : `"${finding}" is not certain: `}${describeCause(obstacle)}`
}

/** For all routes with this obstacle, whichever of their findings it concerns. */
export function sharedObstacleText(obstacle: Obstacle): string {
  const text = describeCause(obstacle)
  return obstacle.kind === 'timer' ? `${text}. ${TIMER_ADVICE}` : text
}
