import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { mysql } from '../../../runner/testing/index.ts'
import { spawn, spawnSync } from '../../support/child-process.ts'
import { MYSQL_BINS } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { type MysqlSession, mysqlSession } from './support/mysql.ts'
import { runOnce } from './support/run.ts'

const LEVELS = ['READ UNCOMMITTED', 'READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE']
/** The anomalies that Martin Kleppmann's Hermitage tests. Each step is an action, a transaction and perhaps a key. */
const ANOMALIES = {
  G0: 'w0x w1x w0y c0 w1y c1',
  G1a: 'w0x r1x a0 r1x c1',
  G1b: 'w0x r1x w0x c0 r1x c1',
  G1c: 'w0x w1y r0y r1x c0 c1',
  OTV: 'w0x w0y w1x c0 r2x r2y w1y c1 r2y c2',
  PMP: 'p0 i1u c1 p0 c0',
  'PMP with a write': 'w0x r1x d1 c0 r1x c1',
  P4: 'r0x r1x w0x w1x c0 c1',
  'G-single': 'r0x w1x w1y c1 r0y c0',
  'G-single with a write': 'r0x w1x w1y c1 d0 r0y c0',
  'G2-item': 'r0x r0y r1x r1y w0x w1y c0 c1',
  G2: 'p0 p1 i0u i1v c0 c1',
}
const ACTIONS: Record<string, (key: string, value: number) => string> = {
  r: (key) => `SELECT v FROM t WHERE k = '${key}'`,
  w: (key, value) => `UPDATE t SET v = ${value} WHERE k = '${key}'`,
  i: (key, value) => `INSERT INTO t VALUES ('${key}', ${value})`,
  p: () => 'SELECT k FROM t WHERE v > 0',
  d: () => 'DELETE FROM t WHERE v = 0',
  c: () => 'COMMIT',
  a: () => 'ROLLBACK',
}

async function play(history: string, admin: MysqlSession, sessions: readonly MysqlSession[]): Promise<string[]> {
  const pending = sessions.map(() => 0)
  const outcomes: Promise<string>[] = []
  const isSettled = async (): Promise<boolean> => {
    const busy = pending.filter(Boolean).length
    // Two waiting transactions are a deadlock that the server is about to resolve.
    return (
      busy === 0 ||
      (/^LOCK WAIT/m.test((await admin('SHOW ENGINE INNODB STATUS')).split('LIST OF TRANSACTIONS')[1]!) && busy === 1)
    )
  }
  for (const [index, [action, who, key = '']] of history.split(' ').entries()) {
    const at = Number(who)
    pending[at]!++
    const outcome = sessions[at]!(ACTIONS[action!]!(key, index + 1)).finally(() => pending[at]!--)
    while (!(await isSettled())) await new Promise((resolve) => setTimeout(resolve, 5))
    outcomes.push(pending[at] === 0 ? outcome : outcome.then((result) => `waits, ${result}`))
  }
  return [...(await Promise.all(outcomes)), await admin('SELECT * FROM t')]
}

async function outcomesOf(connect: () => Promise<MysqlSession>): Promise<Record<string, string[]>> {
  const [admin, ...sessions] = [await connect(), await connect(), await connect(), await connect()]
  const outcomes: Record<string, string[]> = {}
  for (const sql of [
    'CREATE DATABASE h',
    'USE h',
    'CREATE TABLE t (k char PRIMARY KEY, v int)',
    'CREATE TABLE other (a int)',
  ])
    await admin(sql)
  for (const level of LEVELS)
    for (const [name, history] of Object.entries(ANOMALIES)) {
      for (const sql of ['TRUNCATE t', "INSERT INTO t VALUES ('x', 0), ('y', 0)"]) await admin(sql)
      // MySQL's status shows the wait of a transaction only if it has written something.
      for (const sql of [
        'USE h',
        `SET SESSION TRANSACTION ISOLATION LEVEL ${level}`,
        'BEGIN',
        'INSERT INTO other VALUES (1)',
      ])
        for (const query of sessions) await query(sql)
      outcomes[`${name}, ${level}`] = await play(history, admin, sessions)
    }
  return outcomes
}

/** Starts the same program without Petrel, on a private socket. */
async function startPlainServer(binaries: string): Promise<() => Promise<MysqlSession>> {
  const data = temporaryFolder()
  const socketPath = join(data, 'socket')
  const isMariadb = existsSync(join(binaries, 'mariadbd'))
  const program = join(binaries, isMariadb ? 'mariadbd' : 'mysqld')
  const options = [
    '--no-defaults',
    `--user=${userInfo().username}`,
    `--datadir=${data}`,
    `--socket=${socketPath}`,
    '--skip-networking',
    '--loose-mysqlx=0',
  ]
  if (!isMariadb) spawnSync(program, [...options, '--initialize-insecure'], {})
  const server = spawn(program, [...options, '--skip-grant-tables'], { stdio: 'ignore' })
  onTestFinished(async () => {
    if (server.kill('SIGKILL')) await once(server, 'exit')
  })
  const connect = (): Promise<MysqlSession> => mysqlSession({ socketPath, database: '' })
  await vi.waitFor(connect, { timeout: 120_000, interval: 250 })
  return connect
}

describe.skipIf(MYSQL_BINS.length === 0)('isolation levels', { timeout: 600_000 }, () => {
  test.each(MYSQL_BINS)('allow the same anomalies as on a plain server in %s', async (binaries) => {
    let simulated: Record<string, string[]> = {}
    const { violations } = await runOnce(mysql({ binaries }), async () => (simulated = await outcomesOf(mysqlSession)))
    expect(violations).toEqual([])
    expect(simulated['P4, REPEATABLE READ']).toContain('waits, affected 1')
    expect(simulated['P4, SERIALIZABLE']).toContain('ER_LOCK_DEADLOCK')
    expect(JSON.stringify(simulated)).not.toContain('TIMEOUT')
    expect(simulated).toEqual(await outcomesOf(await startPlainServer(binaries)))
  })
})
