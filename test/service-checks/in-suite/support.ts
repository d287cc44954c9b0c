/** Runs `petrel test` on the fixtures, in a project of its own with a database, a provider and a mail server. */
import { once } from 'node:events'
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { join } from 'node:path'
import pg from 'pg'
import { onTestFinished } from 'vitest'
import type { SuiteOutcome } from '../../../service-checks/results/suite-results.ts'
import type { CheckRecord } from '../../../service-checks/reports/documents/check-record.ts'
import { spawn } from '../../support/child-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

export const PASSWORD = 'only-4-these-tests'
export const NODE_TEST = ['node', 'node-test.cjs']
export const VITEST = ['node', 'node_modules/vitest/vitest.mjs', 'run', '--globals', '--no-cache']
export const RACE = 'race: POST /take || POST /take'

const SCHEMA = `CREATE TABLE stock (id serial PRIMARY KEY, n int, note text); INSERT INTO stock (n) VALUES (50);
  CREATE TABLE sales (id serial PRIMARY KEY, note text)`

let databases = 0

export async function sql(url: string, text: string) {
  const client = new pg.Client(url)
  await client.connect()
  return (await client.query(text).finally(() => client.end())).rows
}

async function listen(server: net.Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as net.AddressInfo).port
}

/** Starts `petrel` in a folder. `ended` has its exit code and output. */
export function startPetrel(folder: string, args: readonly string[], variables: Record<string, string>) {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(?:VITEST|NODE_|PETREL_REPORT|DATABASE_URL)/.test(name),
  )
  const env = { ...Object.fromEntries(inherited), ...variables }
  const child = spawn(process.execPath, [join(ROOT, 'bin/petrel.js'), ...args], { cwd: folder, env })
  const ended = Promise.all([once(child, 'exit'), child.stdout.toArray(), child.stderr.toArray()])
  return { child, ended: ended.then(([[code], out, err]) => ({ code, stdout: out.join(''), stderr: err.join('') })) }
}

/** Reads the output of `petrel test --json`. */
export function summaryOf({ code, stdout, stderr }: { code: number; stdout: string; stderr: string }) {
  if (stdout === '') throw new Error(stderr)
  const { suite, checks } = JSON.parse(stdout) as { suite: SuiteOutcome; checks: [CheckRecord] }
  const [record] = checks
  const obstacles = record.routes!.flatMap(({ gaps }) => gaps.flatMap(({ obstacle }) => obstacle?.kind ?? []))
  return {
    code,
    suite: suite.status,
    outcome: suite,
    findings: record.findings.map(({ id }) => id),
    obstacles: [...new Set(obstacles)],
    record,
    stderr,
  }
}

export async function project(serverUrl: string, packages = join(ROOT, 'node_modules')) {
  const folder = temporaryFolder({ 'package.json': '{}', 'calls.log': '' })
  cpSync(join(ROOT, 'test/service-checks/in-suite/fixtures'), folder, { recursive: true })
  mkdirSync(join(folder, 'data'))
  symlinkSync(packages, join(folder, 'node_modules'))
  const url = `${serverUrl}/shop${++databases}`
  await sql(`${serverUrl}/postgres`, `CREATE DATABASE shop${databases}`)
  await sql(url, SCHEMA)

  let calls = 0
  const received: string[] = []
  const partner = http.createServer((request, response) => {
    const id = ++calls
    request.on('data', (body) => received.push(String(body)))
    received.push(request.url!)
    response.end(`{"id":"ch_${id}"}`)
  })
  const mailer = net.createServer((socket) => {
    calls++
    socket
      .on('data', (line) => received.push(String(line)))
      .on('data', (line) => socket.write(String(line) === 'DATA\r\n' ? '354 Go\r\n' : '250 OK\r\n'))
      .write('220 mail\r\n')
  })
  const common = {
    ENCODED_ADDRESS: Buffer.from(url).toString('hex'),
    PARTNER_URL: `http://127.0.0.1:${await listen(partner)}`,
    MAIL_PORT: String(await listen(mailer)),
    LOG_FILE: join(folder, 'calls.log'),
    TIMEOUT_MS: '60000',
  }
  const start = (args: readonly string[], variables: Record<string, string> = {}) =>
    startPetrel(folder, args, { ...common, ...variables })
  return {
    folder,
    url,
    start,
    variables: common,
    /** By the provider and the mail server. */
    received,
    check: async (HAZARD: string, command = NODE_TEST, options: string[] = [], variables = {}) =>
      summaryOf(
        await start(['test', '--json', '--verbose', ...options, '--', ...command], { HAZARD, ...variables }).ended,
      ),
    /** Calls, mails, and lines in the log file. */
    outsideEffects: () => calls + readFileSync(common.LOG_FILE, 'utf8').split('\n').length - 1,
    copies: async () =>
      (await sql(`${serverUrl}/postgres`, "SELECT FROM pg_database WHERE datname LIKE 'petrel%'")).length,
  }
}
