import { Client } from 'pg'
import { LEVELS, SCHEDULES, type Outcome, type Step } from './schedules.ts'

interface Session {
  readonly client: Client
  readonly pid: number
}

/** Plays every schedule at every level. The same code runs against the plain server and the simulated one. */
export async function playAll(host: string): Promise<Record<string, Outcome>> {
  const monitor = await connect(host)
  const sessions = [await connect(host), await connect(host), await connect(host)]
  await monitor.client.query('CREATE TABLE cells (key text PRIMARY KEY, n int)')
  const outcomes: Record<string, Outcome> = {}
  for (const level of LEVELS) {
    for (const { name, steps } of SCHEDULES) {
      await monitor.client.query("TRUNCATE cells; INSERT INTO cells VALUES ('x', 1), ('y', 2)")
      for (const index of new Set(steps.map(({ session }) => session)))
        await sessions[index]!.client.query(`BEGIN ISOLATION LEVEL ${level}`)
      outcomes[`${name} at ${level}`] = await play(steps, sessions, monitor.client)
    }
  }
  for (const { client } of [monitor, ...sessions]) await client.end()
  return outcomes
}

async function connect(host: string): Promise<Session> {
  const client = new Client({ host, port: 5432, user: 'postgres', database: 'postgres', ssl: false })
  await client.connect()
  return { client, pid: (await client.query('SELECT pg_backend_pid() AS pid')).rows[0].pid }
}

async function play(steps: readonly Step[], sessions: readonly Session[], monitor: Client): Promise<Outcome> {
  const results: string[] = []
  const blocked: number[] = []
  const running = new Set<number>()
  for (const [index, { session, sql }] of steps.entries()) {
    const { client, pid } = sessions[session]!
    running.add(pid)
    void execute(client, sql).then((result) => {
      results[index] = result
      return running.delete(pid)
    })
    await untilDoneOrBlocked(running, monitor)
    if (running.has(pid)) blocked.push(index)
  }
  return { results, blocked, finalRows: await execute(monitor, 'SELECT * FROM cells ORDER BY key') }
}

/** Asks the server instead of using a timeout, so the outcome does not depend on the speed of the host. */
async function untilDoneOrBlocked(running: ReadonlySet<number>, monitor: Client): Promise<void> {
  // Newest first: a COMMIT must finish before the statement that it unblocks is examined.
  for (const pid of [...running].reverse()) {
    while (running.has(pid)) {
      const { rows } = await monitor.query('SELECT pg_blocking_pids($1) AS holders', [pid])
      if (rows[0].holders.length > 0) break
    }
  }
}

async function execute(client: Client, sql: string): Promise<string> {
  try {
    const { command, rows, rowCount } = await client.query(sql)
    return command === 'SELECT'
      ? rows.map(({ key, n }) => `${key}=${n}`).join(' ')
      : `${command} ${rowCount ?? ''}`.trim()
  } catch (error) {
    return `error ${(error as { code?: string }).code}: ${(error as Error).message}`
  }
}
