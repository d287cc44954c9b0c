/** Private database servers on loopback, outside any simulation. Each stops when its test ends. */
import { once } from 'node:events'
import { chmodSync, closeSync, existsSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, onTestFinished } from 'vitest'
import { systemTables } from '../../stores/databases/mysql/server.ts'
import { execFileSync, spawn } from './child-process.ts'
import { MONGODB_BIN, MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from './databases.ts'
import { reservePorts } from './ports.ts'

const NOBODY = 65_534
/** PostgreSQL and MySQL refuse to run as root. */
const AS_USER = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {}
/** The interval is short because many tests wait for a server of their own. */
const LOG_POLL_MS = 10

let afterUse: (cleanUp: () => Promise<void>) => void = onTestFinished

/** Starts a server for all tests of the enclosing suite. The returned function gives its URL. */
export function sharedServer(start: () => Promise<string>): () => string {
  const cleanUps: (() => Promise<void>)[] = []
  let url = ''
  beforeAll(async () => {
    afterUse = (cleanUp) => void cleanUps.unshift(cleanUp)
    url = await start().finally(() => (afterUse = onTestFinished))
  })
  afterAll(async () => {
    for (const cleanUp of cleanUps) await cleanUp()
  })
  return () => url
}

/** Like `sharedServer`, for a file that needs the URL to define its tests. */
export function fileServer(start: () => Promise<string>): Promise<string> {
  afterUse = afterAll
  return start().finally(() => (afterUse = onTestFinished))
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-test-'))
  afterUse(() => rm(folder, { recursive: true, force: true, maxRetries: 10 }))
  return folder
}

async function serve(command: string, args: readonly string[], readyLine: RegExp, options: object = {}): Promise<void> {
  // A pipe would fill up and block the server while a test runs a command or a simulation synchronously.
  const logFile = join(temporaryFolder(), 'server.log')
  const log = openSync(logFile, 'a')
  const server = spawn(command, args, { ...options, timeout: 0, stdio: ['ignore', log, log] })
  closeSync(log)
  const exited = once(server, 'exit')
  afterUse(async () => {
    // After SIGTERM, PostgreSQL would wait for its clients.
    server.kill(command.endsWith('postgres') ? 'SIGINT' : 'SIGTERM')
    await exited
  })
  const readLog = (): string => readFileSync(logFile, 'utf8')
  while (!readyLine.test(readLog())) {
    const hasExited = await Promise.race([exited.then(() => true), delay(LOG_POLL_MS, false)])
    if (hasExited) throw new Error(`${command} has exited:\n${readLog()}`)
  }
}

function sharedFolder(): string {
  const folder = temporaryFolder()
  chmodSync(folder, 0o777)
  return folder
}

/** Returns the URL of the server, without a database. Its password is checked. */
export async function startPostgres(password: string, binaries = POSTGRES_BINS[0]!): Promise<string> {
  const [port] = await reservePorts(1)
  const folder = sharedFolder()
  const [data, passwordFile] = [join(folder, 'data'), join(folder, 'password')]
  writeFileSync(passwordFile, password)
  const options = { ...AS_USER, cwd: folder }
  const initdb = [
    '-D',
    data,
    '-U',
    'postgres',
    '-A',
    'scram-sha-256',
    '--pwfile',
    passwordFile,
    '--no-sync',
    '--locale=C',
  ]
  execFileSync(join(binaries, 'initdb'), initdb, options)
  const args = ['-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', folder, '-F']
  await serve(join(binaries, 'postgres'), args, /ready to accept connections/, options)
  return `postgres://postgres:${password}@127.0.0.1:${port}`
}

/** Returns the URL of a hot standby that streams from the server at `primaryUrl`. */
export async function startPostgresStandby(primaryUrl: string): Promise<string> {
  const [port] = await reservePorts(1)
  const folder = sharedFolder()
  const data = join(folder, 'data')
  const options = { ...AS_USER, cwd: folder }
  const backup = ['-d', primaryUrl, '-D', data, '--write-recovery-conf', '--checkpoint=fast', '--no-sync']
  execFileSync(join(POSTGRES_BINS[0]!, 'pg_basebackup'), backup, options)
  const args = ['-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', folder, '-F']
  await serve(join(POSTGRES_BINS[0]!, 'postgres'), args, /ready to accept read-only connections/, options)
  return primaryUrl.replace(/\d+$/, String(port))
}

export async function startMysql(): Promise<string> {
  const [port] = await reservePorts(1)
  const folder = sharedFolder()
  const options = { ...AS_USER, cwd: folder }
  const mariadb = join(MYSQL_BINS[0]!, 'mariadbd')
  const command = existsSync(mariadb) ? mariadb : join(MYSQL_BINS[0]!, 'mysqld')
  const common = ['--no-defaults', `--datadir=${folder}`]
  if (command !== mariadb) execFileSync(command, [...common, '--initialize-insecure'], options)
  else
    execFileSync(command, [...common, '--bootstrap'], {
      ...options,
      stdio: 'pipe',
      input: systemTables({ server: command }),
    })
  const args = [...common, '--bind-address=127.0.0.1', `--port=${port}`, `--socket=${folder}/socket`]
  const own = command === mariadb ? '--skip-grant-tables' : '--mysqlx=off'
  await serve(command, [...args, own], /ready for connections/, options)
  return `mysql://root@127.0.0.1:${port}`
}

export async function startMongodb(...options: string[]): Promise<string> {
  const [port] = await reservePorts(1)
  const args = ['--dbpath', temporaryFolder(), '--bind_ip', '127.0.0.1', '--port', String(port), '--nounixsocket']
  await serve(join(MONGODB_BIN, 'mongod'), [...args, ...options], /Waiting for connections/)
  return `mongodb://127.0.0.1:${port}`
}

export async function startRedis(password: string, binaries = REDIS_BIN, ...options: string[]): Promise<string> {
  const [port] = await reservePorts(1)
  const args = ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--requirepass', password]
  await serve(join(binaries, 'redis-server'), [...args, ...options], /Ready to accept connections/, {
    cwd: temporaryFolder(),
  })
  return `redis://:${password}@127.0.0.1:${port}`
}
